package storage

import (
	"cmp"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// released reports whether a message, or the owner of an avatar, has been deleted.
func (o *oracle) released(room, message engine.ID) bool {
	return o.room(room).deleted || !o.user(room).ended.IsZero() || slices.ContainsFunc(o.events, func(e *engine.Event) bool {
		p, ok := e.Payload.(*engine.Deleted)
		return ok && e.Room == room && p.Message == message
	})
}

// avatar returns the image of a user or room.
func (o *oracle) avatar(owner engine.ID) (f engine.StoredFile) {
	for _, e := range o.events {
		if p, ok := e.Payload.(*engine.AvatarSet); ok && (e.Room == owner || e.Room.IsZero() && e.User == owner) {
			f = engine.StoredFile{Hash: p.Hash, Size: p.Size}
		}
	}
	if owner.IsZero() || o.released(owner, owner) {
		return engine.StoredFile{}
	}
	return f
}

// files returns the contents that each message and avatar needs, and the bytes of each author.
func (o *oracle) files() (uses map[idPair][]engine.StoredFile, bytes map[engine.ID]int64) {
	uses, bytes = map[idPair][]engine.StoredFile{}, map[engine.ID]int64{}
	for _, e := range o.events {
		if p, ok := e.Payload.(*engine.Attached); ok && uses[idPair{e.Room, p.Message}] == nil && !o.released(e.Room, p.Message) {
			uses[idPair{e.Room, p.Message}] = p.Files
			for _, f := range p.Files {
				bytes[e.User] += f.Size
			}
		}
	}
	for _, owner := range append(o.userIDs(), o.roomIDs()...) {
		if f := o.avatar(owner); !f.Hash.IsZero() {
			uses[idPair{owner, owner}] = []engine.StoredFile{f}
		}
	}
	return uses, bytes
}

// files checks what a sweep and a backup must keep, the quotas and the avatars.
func (c *check) files() {
	want, bytes := c.o.files()
	got := map[idPair][]engine.StoredFile{}
	err := c.s.FileUses(func(room, message engine.ID, f engine.StoredFile) error {
		got[idPair{room, message}] = append(got[idPair{room, message}], f)
		return nil
	})
	c.same("files", got, want, err)
	snapshot := NewInspection() // fed directly, because a store whose disk has failed makes no snapshots
	noError(c.t, c.s.scan(nil, func(k key, v []byte) error { return snapshot.files.add(k.build(), v) }))
	clear(got)
	for _, f := range snapshot.Files() {
		at := idPair{f.Room, cmp.Or(f.Message, f.Room)}
		got[at] = append(got[at], f.StoredFile)
	}
	c.same("files of a backup", got, want, nil)
	for _, owner := range slices.Concat(c.w.users, c.w.rooms) {
		n, err := c.s.FileBytes(owner)
		c.same("bytes of files", n, bytes[owner], err)
		h, err := c.s.AvatarOf(owner)
		if want := c.o.avatar(owner).Hash; c.found("avatar", !want.IsZero(), err) {
			c.same("avatar", h, want, nil)
		}
	}
}
