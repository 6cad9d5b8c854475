package storage

import (
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// nonceWindow is the time in which a second message with the same nonce in the same room
// counts as a repeat (I7).
const nonceWindow = engine.Time(24 * time.Hour / time.Millisecond)

// shown returns the claims of one nonce, in order of ID, whose messages are visible. A claim
// is hidden if an earlier visible one of the same room is less than a day older.
func shown(claims []idPair) []idPair {
	var out []idPair
	last := make(map[engine.ID]engine.Time, 1) // the newest visible message of each room
	for _, c := range claims {
		if at, ok := last[c.b]; !ok || c.a.Time()-at >= nonceWindow {
			out = append(out, c)
			last[c.b] = c.a.Time()
		}
	}
	return out
}

// claimNonce adds a post to the claims of its nonce, and hides or shows the messages for which
// that makes a difference. It reports whether the post itself is hidden.
func (t *Tx) claimNonce(e *engine.Event, nonce string) (hidden bool, err error) {
	if nonce == "" {
		return false, nil
	}
	k := textKey(kindNonce, nonce, e.User)
	claims, err := t.claimsToExtend(e, k)
	if err != nil {
		return false, err
	}
	mine := idPair{e.ID(), e.Room}
	i, ok := slices.BinarySearchFunc(claims, mine, comparePair)
	if ok {
		return false, nil
	}
	before := shown(claims)
	claims = slices.Insert(claims, i, mine)
	if err := t.set(k, appendPairs(make([]byte, 0, len(claims)*2*idSize), claims)); err != nil {
		return false, err
	}
	if len(claims) == 1 {
		return false, nil
	}
	after := shown(claims)
	hidden = !slices.Contains(after, mine)
	if hidden {
		// The post's other indexes are not written yet, so there is nothing to remove.
		ref := engine.MessageRef{Room: e.Room, Message: e.ID()}
		t.effects.Hidden = append(t.effects.Hidden, ref)
		err = t.writeHidden(ref, true)
	}
	if err != nil {
		return hidden, err
	}
	return hidden, t.rehide(mine, before, after)
}

// rehide hides and shows the messages of the other claims.
func (t *Tx) rehide(mine idPair, before, after []idPair) error {
	for _, c := range before {
		if slices.Contains(after, c) {
			continue
		}
		ref := engine.MessageRef{Room: c.b, Message: c.a}
		t.effects.Hidden = append(t.effects.Hidden, ref)
		if err := t.setHidden(ref, true); err != nil {
			return err
		}
	}
	for _, c := range after {
		if c == mine || slices.Contains(before, c) {
			continue
		}
		ref := engine.MessageRef{Room: c.b, Message: c.a}
		t.effects.Shown = append(t.effects.Shown, ref)
		if err := t.setHidden(ref, false); err != nil {
			return err
		}
	}
	return nil
}

func readClaims(g getter, key []byte) ([]idPair, error) {
	v, err := g.get(key)
	if err != nil {
		return nil, err
	}
	return parsePairs(v)
}

func readNonce(g getter, user engine.ID, nonce string) (visible, hidden []engine.MessageRef, err error) {
	claims, err := readClaims(g, textKey(kindNonce, nonce, user))
	if err != nil {
		return nil, nil, err
	}
	seen := shown(claims)
	for _, c := range claims {
		ref := engine.MessageRef{Room: c.b, Message: c.a}
		if slices.Contains(seen, c) {
			visible = append(visible, ref)
		} else {
			hidden = append(hidden, ref)
		}
	}
	return visible, hidden, nil
}

// Nonce implements engine.Reader.
func (s *Store) Nonce(user engine.ID, nonce string) (visible, hidden []engine.MessageRef, err error) {
	return readNonce(s, user, nonce)
}

// Posted implements engine.Reader.
func (t *Tx) Posted(room, id engine.ID) (*engine.Posted, error) {
	m, err := t.message(room, id)
	if err == nil && m.posted == nil {
		err = engine.ErrNotFound
	}
	return m.posted, err
}

// Nonce implements engine.Reader.
func (t *Tx) Nonce(user engine.ID, nonce string) (visible, hidden []engine.MessageRef, err error) {
	return readNonce(t, user, nonce)
}
