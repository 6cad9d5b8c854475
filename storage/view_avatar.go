package storage

import "github.com/klatch-chat/klatch/engine"

// The picture of a user or room is a register of its record. Its content has an entry in the table
// of what messages name, under the owner's ID twice, so that it is kept, copied and backed up alike.

func (r *userRecord) avatar() engine.StoredFile {
	if r.deleted() {
		return engine.StoredFile{}
	}
	return r.Avatar.get()
}

func (r *roomRecord) avatar() engine.StoredFile {
	if !r.Deleted.IsZero() {
		return engine.StoredFile{}
	}
	return r.Avatar.get()
}

func (t *Tx) setAvatar(e *engine.Event, p *engine.AvatarSet) error {
	picture := engine.StoredFile{Hash: p.Hash, Size: p.Size}
	if !e.Room.IsZero() {
		return t.changeRoom(e.Room, func(r *roomRecord) { r.Avatar = r.Avatar.with(e.ID(), picture) })
	}
	return t.changeUser(e.User, func(r *userRecord) { r.Avatar = r.Avatar.with(e.ID(), picture) })
}

// keepAvatar replaces the entry of an owner whose picture has changed.
func (t *Tx) keepAvatar(owner engine.ID, before, now engine.StoredFile) error {
	if before == now {
		return nil
	}
	k := idKey(kindFiles, owner, owner)
	v, err := t.get(k)
	if err == nil {
		err = t.release(k, v)
	}
	if err != nil || now.Hash.IsZero() {
		return err
	}
	r := fileRecord{files: []engine.StoredFile{now}} // it counts for nobody's quota
	if err := t.set(k, r.append(nil)); err != nil {
		return err
	}
	return t.addCount(idKey(kindFileBytes, r.user), r.bytes())
}

// AvatarOf implements engine.Store.
func (s *Store) AvatarOf(owner engine.ID) (h engine.FileHash, err error) {
	v, err := s.get(idKey(kindFiles, owner, owner))
	if err == nil && v == nil {
		err = engine.ErrNotFound
	}
	if err != nil {
		return h, err
	}
	r, err := parseFiles(v)
	if err == nil && len(r.files) > 0 {
		h = r.files[0].Hash
	}
	return h, err
}
