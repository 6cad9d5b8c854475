package storage

import (
	"github.com/klatch-chat/klatch/engine"
)

// invitationRecord is the content of an invitation. Keys of kinds I and T say whether it was used
// or revoked.
type invitationRecord struct {
	Version engine.ID   `cbor:"1,keyasint"`
	Expires engine.Time `cbor:"2,keyasint"`
	Admin   bool        `cbor:"3,keyasint,omitempty"`
	Note    string      `cbor:"4,keyasint,omitempty"`
	By      engine.ID   `cbor:"5,keyasint,omitzero"`
	Uses    int         `cbor:"6,keyasint,omitempty"` // 0: one
}

// invitation stores a record, unless a later event has set it.
func (t *Tx) invitation(invite engine.ID, r invitationRecord) error {
	k := idKey(kindInvitation, invite)
	v, err := t.get(k)
	if err != nil {
		return err
	}
	if v != nil {
		var old invitationRecord
		if err := decodeRecord(v, &old); err != nil || r.Version.Compare(old.Version) <= 0 {
			return err
		}
	}
	b, err := encMode.Marshal(r)
	if err != nil {
		return err
	}
	return t.set(k, b)
}

// InviteUses implements engine.Reader.
func (s *Store) InviteUses(invite engine.ID) (int, error) {
	return readCount(s, idKey(kindInviteUses, invite))
}

// InviteUses implements engine.Reader.
func (t *Tx) InviteUses(invite engine.ID) (int, error) {
	return readCount(t, idKey(kindInviteUses, invite))
}

// Invitation implements engine.Store.
func (s *Store) Invitation(id engine.ID) (engine.Invitation, error) {
	v, err := orNotFound(s.get(idKey(kindInvitation, id)))
	if err != nil {
		return engine.Invitation{}, err
	}
	return s.invitation(id, v)
}

func (s *Store) invitation(id engine.ID, v []byte) (engine.Invitation, error) {
	var r invitationRecord
	if err := decodeRecord(v, &r); err != nil {
		return engine.Invitation{}, err
	}
	i := engine.Invitation{ID: id, Admin: r.Admin, Note: r.Note, CreatedAt: id.Time(), ExpiresAt: r.Expires, By: r.By}
	var err error
	if i.Used, err = s.InviteUsed(id); err != nil {
		return i, err
	}
	if r.Uses > 1 {
		if i.Taken, err = s.InviteUses(id); err != nil {
			return i, err
		}
		if i.Used {
			i.Taken++
		}
		i.Uses, i.Used = r.Uses, i.Taken >= r.Uses
	}
	i.Revoked, err = s.TokenRevoked(id)
	return i, err
}

// Invitations implements engine.Store. It returns the newest first, because IDs sort by time.
func (s *Store) Invitations(limit int) (list []engine.Invitation, err error) {
	it, err := s.iter([]byte{kindInvitation})
	if err != nil {
		return nil, err
	}
	for ok := it.Last(); ok && len(list) < limit && err == nil; ok = it.Prev() {
		var k key
		var i engine.Invitation
		if k, err = parseKey(it.Key()); err == nil {
			i, err = s.invitation(k.ids[0], it.Value())
		}
		list = append(list, i)
	}
	if err = done(it, err); err != nil {
		return nil, err
	}
	return list, nil
}
