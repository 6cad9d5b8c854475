package storage

import (
	"bytes"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/klatch-chat/klatch/engine"
)

// Earlier versions counted a nonce for all rooms of its user together. So nodes that had accepted
// the same nonce in two rooms before they met hid the later message. The format is the same: only
// the marks of hidden messages differ. A store compares these with the claims after another version
// has written to it, and after each snapshot, which may come from an older node (view_repair.go).

// localNonces names the local value that says how far the comparison has come: the key to
// continue from, or noncesCompared.
const localNonces = "nonces"

var noncesCompared = []byte{0}

const (
	nonceKeys    = 1 << 20 // compared between two notes of how far it has come
	nonceChanges = 512     // messages hidden or shown in one batch
)

// compareNonces hides and shows messages as their nonces require, unless that has been done.
func (s *Store) compareNonces(h *heads) (err error) {
	at, err := s.get(localKey(localNonces))
	if err != nil || bytes.Equal(at, noncesCompared) {
		return err
	}
	if at == nil {
		at, _ = bounds([]byte{kindNonce})
	}
	defer func() {
		if pebble.IsCorruptionError(err) {
			s.log.Error("a damaged part of the store cannot be compared with its nonces: run klatch admin check", "err", err)
			err = nil // the rest of the store can serve, and the next start tries again
		}
	}()
	total := 0
	for !bytes.Equal(at, noncesCompared) {
		var changed int
		if changed, at, err = s.compareSome(h, at, nonceChanges); err != nil {
			return err
		}
		if total += changed; !bytes.Equal(at, noncesCompared) {
			s.reportBuild("nonces", []byte{kindNonce}, at)
		}
	}
	if total > 0 {
		s.log.Info("a nonce counts in one room only: messages that another room's nonce had hidden are shown", "changed", total)
	}
	return nil
}

// compareSome compares the nonces from a key on, until enough messages have changed for a batch,
// and commits that. It returns how many it has hidden or shown, and the key to continue from.
func (s *Store) compareSome(h *heads, from []byte, enough int) (changed int, next []byte, err error) {
	t := newTx(s, *h)
	defer t.close()
	if changed, next, err = t.compareNonces(from, enough); err != nil {
		return 0, nil, err
	}
	t.note(t.set(localKey(localNonces), next))
	return changed, next, s.commitInstall(t, h)
}

func (t *Tx) compareNonces(from []byte, enough int) (changed int, next []byte, err error) {
	_, upper := bounds([]byte{kindNonce})
	it, err := t.s.within(from, upper)
	if err != nil {
		return 0, nil, err
	}
	keys := 0
	for ok := it.First(); ok && err == nil; ok = it.Next() {
		if keys > nonceKeys || changed >= enough {
			next = bytes.Clone(it.Key())
			return changed, next, done(it, nil)
		}
		if keys++; len(it.Value()) > 2*idSize {
			var n int
			n, err = t.compareClaims(it.Value())
			changed += n
		}
	}
	return changed, noncesCompared, done(it, err)
}

// compareClaims compares the messages of one nonce, if they are in several rooms.
func (t *Tx) compareClaims(value []byte) (changed int, err error) {
	claims, err := parsePairs(value)
	if err != nil {
		return 0, err
	}
	rooms := map[engine.ID]bool{}
	for _, c := range claims {
		rooms[c.b] = true
	}
	if len(rooms) < 2 {
		return 0, nil
	}
	visible := map[idPair]bool{}
	for _, c := range shown(claims) {
		visible[c] = true
	}
	for _, c := range claims {
		hidden, err := isPresent(t.get(messageKey(c.b, c.a, subHidden)))
		if err != nil {
			return changed, fmt.Errorf("message %s: %w", c.a, err)
		}
		if hidden != visible[c] {
			continue
		}
		if there, err := t.posted(c.b, c.a); err != nil || !there {
			return changed, err // damage, which a check reports
		}
		changed++
		if err := t.setHidden(engine.MessageRef{Room: c.b, Message: c.a}, !visible[c]); err != nil {
			return changed, fmt.Errorf("message %s: %w", c.a, err)
		}
	}
	return changed, nil
}
