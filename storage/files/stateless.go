package files

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// A stateless node may live for minutes, so what must last longer is in Options.State:
//
//	owned/HASH, unused/HASH   the markers, which the nodes share
//	uploads/ID                the record of a complete upload, so that any node can post it

// Objects is a folder in an object store. Package bucket implements it.
type Objects interface {
	Put(ctx context.Context, name string, content []byte) error
	// Get returns an error that matches engine.ErrNotFound if there is no such object.
	Get(ctx context.Context, name string) ([]byte, error)
	// List returns the objects whose names begin with a prefix, without the prefix, and when they were written.
	List(ctx context.Context, prefix string) (map[string]time.Time, error)
	// Remove succeeds also if there is no such object.
	Remove(ctx context.Context, name string) error
}

// objectMarkers is a markerSet of empty objects. Only a loaded one knows its members.
type objectMarkers struct {
	ctx     context.Context
	objects Objects
	dir     string
	listed  map[engine.FileHash]time.Time
}

func (m *objectMarkers) name(h engine.FileHash) string { return m.dir + hex.EncodeToString(h[:]) }

func (m *objectMarkers) load() (markerSet, error) {
	names, err := m.objects.List(m.ctx, m.dir)
	loaded := &objectMarkers{m.ctx, m.objects, m.dir, make(map[engine.FileHash]time.Time, len(names))}
	for name, at := range names {
		if h, ok := parseHash(name); ok {
			loaded.listed[h] = at
		}
	}
	return loaded, err
}

func (m *objectMarkers) added(h engine.FileHash) (at time.Time, ok bool) {
	at, ok = m.listed[h]
	return at, ok
}

func (m *objectMarkers) add(h engine.FileHash, _ time.Time) error {
	if _, ok := m.listed[h]; ok {
		return nil
	}
	return m.objects.Put(m.ctx, m.name(h), nil)
}

func (m *objectMarkers) remove(h engine.FileHash) error { return m.objects.Remove(m.ctx, m.name(h)) }

func (m *objectMarkers) each(fn func(engine.FileHash) error) error {
	for h := range m.listed {
		if err := fn(h); err != nil {
			return err
		}
	}
	return nil
}

// Inherit makes the store own the unused content of a predecessor, whose Options.State is given. Nobody
// else would remove that.
func (s *Store) Inherit(ctx context.Context, state Objects) error {
	owned, err := (&objectMarkers{ctx: ctx, objects: state, dir: "owned/"}).load()
	if err != nil {
		return err
	}
	return s.inherit(ctx, owned)
}

// inherit leaves the content that messages name to the next sweep.
func (s *Store) inherit(ctx context.Context, from markerSet) error {
	if s.options.Named == nil {
		return nil
	}
	named := hashSet{}
	load := sync.OnceValue(func() error {
		return s.options.Named(func(f engine.StoredFile) error { named.add(f.Hash); return ctx.Err() })
	})
	return from.each(func(h engine.FileHash) error {
		if err := cmp.Or(load(), ctx.Err()); err != nil || named.has(h) {
			return err
		}
		if err := s.own(h); err != nil {
			return err
		}
		return from.remove(h)
	})
}

const (
	recordsDir    = "uploads/"
	recordTimeout = 15 * time.Second
)

// shareRecord makes a complete upload known to all nodes.
func (s *Store) shareRecord(u *upload) error {
	b, err := json.Marshal(u.record())
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(s.ctx, recordTimeout)
	defer cancel()
	return s.options.State.Put(ctx, recordsDir+u.id.String(), b)
}

// findShared returns a complete upload of any node.
func (s *Store) findShared(user, id engine.ID) (engine.Upload, error) {
	ctx, cancel := context.WithTimeout(s.ctx, recordTimeout)
	defer cancel()
	b, err := s.options.State.Get(ctx, recordsDir+id.String())
	if err != nil && !errors.Is(err, engine.ErrNotFound) {
		return engine.Upload{}, unreachable(err)
	}
	var r record
	if err != nil || json.Unmarshal(b, &r) != nil || r.User != user || r.Expires <= engine.Time(s.options.Now().UnixMilli()) {
		return engine.Upload{}, engine.ErrNotFound
	}
	return engine.Upload{Attachment: r.File.attachment(), Length: r.Length, Received: r.Length, Expires: r.Expires, Metadata: r.Metadata}, nil
}

// discardShared ends a complete upload of any node.
func (s *Store) discardShared(user, id engine.ID) error {
	u, err := s.findShared(user, id)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(s.ctx, recordTimeout)
	defer cancel()
	if err := s.options.State.Remove(ctx, recordsDir+id.String()); err != nil {
		return unreachable(err)
	}
	s.book.end(claimsOf(user, u.Attachment)...)
	return nil
}

// expireRecords removes the shared records of expired uploads.
func (s *Store) expireRecords() error {
	if s.options.State == nil {
		return nil
	}
	names, err := s.options.State.List(s.ctx, recordsDir)
	for name, written := range names {
		if err == nil && s.options.Now().Sub(written) > gracePeriod {
			err = s.options.State.Remove(s.ctx, recordsDir+name)
		}
	}
	return err
}
