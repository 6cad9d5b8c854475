package storage

import (
	"encoding/binary"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

func (t *Tx) nodeKey(e *engine.Event, p *engine.NodeKey) error {
	k := originKey(kindNodeKey, e.Origin)
	v, err := t.get(k)
	if err != nil {
		return err
	}
	if v != nil {
		version, _, err := versioned(v)
		if err != nil || e.ID().Compare(version) <= 0 {
			return err
		}
	}
	t.invalidate(engine.AboutKeyOf(e.Origin))
	id := e.ID()
	return t.set(k, append(append([]byte(nil), id[:]...), p.Public...))
}

func (t *Tx) revoke(e *engine.Event, p *engine.TokenRevoked) error {
	k := idKey(kindToken, p.Token)
	v, err := t.get(k)
	if err != nil {
		return err
	}
	expires := uint64(p.Expires)
	if len(v) == 8 {
		expires = max(expires, binary.BigEndian.Uint64(v))
	}
	t.invalidate(engine.About(engine.AboutToken, p.Token, engine.ID{}))
	t.note(t.set(k, binary.BigEndian.AppendUint64(nil, expires)))
	return t.endSignIn(e.User, p.Token)
}

func isPresent(value []byte, err error) (bool, error) { return value != nil, err }

// TokenRevoked implements engine.Reader.
func (s *Store) TokenRevoked(token engine.ID) (bool, error) {
	a := engine.About(engine.AboutToken, token, engine.ID{})
	return cached(s.cache, a, a, a, 0, func() (bool, error) { return isPresent(s.probe(idKey(kindToken, token))) })
}

// TokenRevoked implements engine.Reader.
func (t *Tx) TokenRevoked(token engine.ID) (bool, error) {
	return isPresent(t.get(idKey(kindToken, token)))
}

func readNodeKey(g getter, o engine.Origin) ([]byte, error) {
	v, err := orNotFound(g.get(originKey(kindNodeKey, o)))
	if err != nil {
		return nil, err
	}
	_, public, err := versioned(v)
	return append([]byte(nil), public...), err
}

// NodeKey implements engine.Reader.
func (s *Store) NodeKey(o engine.Origin) ([]byte, error) {
	a := engine.AboutKeyOf(o)
	public, err := cached(s.cache, a, a, a, 32, func() ([]byte, error) { return readNodeKey(s, o) })
	return slices.Clone(public), err
}

// NodeKey implements engine.Reader.
func (t *Tx) NodeKey(o engine.Origin) ([]byte, error) { return readNodeKey(t, o) }

// InviteUsed implements engine.Reader.
func (s *Store) InviteUsed(invite engine.ID) (bool, error) {
	return isPresent(s.probe(idKey(kindInvite, invite)))
}

// InviteUsed implements engine.Reader.
func (t *Tx) InviteUsed(invite engine.ID) (bool, error) {
	return isPresent(t.get(idKey(kindInvite, invite)))
}

// HasAdmin implements engine.Reader.
func (s *Store) HasAdmin() (bool, error) { return isPresent(s.get(adminsKey())) }

// Admins implements engine.Reader.
func (s *Store) Admins() (int, error) { return readAdmins(s) }

// Admins implements engine.Reader.
func (t *Tx) Admins() (int, error) { return readAdmins(t) }

func readAdmins(g getter) (int, error) {
	all, err := readCount(g, adminsKey())
	if err != nil {
		return 0, err
	}
	idle, err := readCount(g, disabledAdminsKey())
	return all - idle, err
}

func readCount(g getter, k []byte) (int, error) {
	v, err := g.get(k)
	if err != nil {
		return 0, err
	}
	return parseCount(v)
}

// HasAdmin implements engine.Reader.
func (t *Tx) HasAdmin() (bool, error) { return isPresent(t.get(adminsKey())) }
