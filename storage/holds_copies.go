package storage

import (
	"context"
	"encoding/json"
	"iter"
	"math"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// This file makes and reads the copies that holds keep: see engine.MessageCopy.

// PrepareCopies implements engine.Store.
func (s *Store) PrepareCopies(ctx context.Context) error {
	_, err := s.holdScope(ctx)
	return err
}

// CopiesBefore implements engine.Store.
func (s *Store) CopiesBefore(ctx context.Context, room, before engine.ID, recordTypes []string) ([]engine.MessageCopy, error) {
	scope, err := s.readScope(ctx, func(*scopeReader) error { return unavailable("a hold has just changed", nil) })
	if err != nil || scope.holds.isEmpty() {
		return nil, err
	}
	whole, err := s.OnHold(room)
	if err != nil {
		return nil, err
	}
	var copies []engine.MessageCopy
	err = s.eachOldest(room, before, func(id engine.ID, _ []byte) (bool, error) {
		m, err := s.message(room, id)
		if err != nil {
			return false, err
		}
		kept := whole || scope.keeps(engine.MessageRef{Room: room, Message: id}, m.author)
		if !kept || !m.visible() {
			return true, nil
		}
		c, err := s.copyOf(ctx, m)
		if err != nil {
			return false, err
		}
		c.Last.Records, err = s.recordValues(m, recordTypes)
		if err != nil {
			return false, err
		}
		copies = append(copies, c)
		return true, nil
	})
	return copies, err
}

func (s *Store) copyOf(ctx context.Context, m *message) (engine.MessageCopy, error) {
	last, err := s.contentOf(*m)
	if err != nil {
		return engine.MessageCopy{}, err
	}
	c := engine.MessageCopy{Room: m.room, ID: m.id, User: m.author, Last: last}
	if !m.deleted.IsZero() {
		d, err := s.Deletion(m.room, m.id)
		if err != nil {
			return engine.MessageCopy{}, err
		}
		c.DeletedAt = d.At
		c.DeletedBy = d.By
	}
	for text, err := range engine.EachReplacedText(ctx, s, m.room, m.id) {
		if err != nil {
			return engine.MessageCopy{}, err
		}
		c.Texts = append(c.Texts, text)
	}
	for data, err := range s.DataVersions(m.room, m.id) {
		if err != nil {
			return engine.MessageCopy{}, err
		}
		c.Data = append(c.Data, data)
		last.Data = data.Body
	}
	// The index of edits may lack the present value.
	changed, err := readRecord(s, m.room, engine.RecordSet{Type: engine.RecordMessageData, Message: m.id})
	if err == nil {
		last.Data = changed.Value
	}
	return c, ignoreNotFound(err)
}

// contentOf returns a message with the data of its post, as if it were not deleted.
func (s *Store) contentOf(m message) (*engine.CopiedContent, error) {
	m.deleted = engine.ID{}
	shown := m.show()
	c := &engine.CopiedContent{
		Body: shown.Body, Data: string(shown.Data), ReplyTo: shown.ReplyTo, EditedAt: shown.EditedAt,
		Mentions: shown.Mentions, Event: shown.Event,
		Partial: shown.Stream == engine.StreamOpen || shown.Stream == engine.StreamInterrupted,
	}
	for _, f := range m.posted.Files {
		if !f.Hash.IsZero() { // else erased
			c.Files = append(c.Files, engine.CopiedFile{Attachment: f, SHA256: f.Hash[:]})
		}
	}
	if len(m.reactions) > 0 {
		var err error
		c.Reactions, err = s.ReactionUsers(m.room, m.id, math.MaxInt)
		if err != nil {
			return nil, err
		}
	}
	return c, nil
}

// recordValues returns the values of a message's records of some types, by type and key.
func (s *Store) recordValues(m *message, types []string) (map[string]map[string]string, error) {
	values := map[string]map[string]string{}
	for _, typ := range types {
		records, err := s.MessageRecords(m.room, m.id, typ, "")
		if err != nil {
			return nil, err
		}
		for _, r := range records {
			if values[typ] == nil {
				values[typ] = map[string]string{}
			}
			values[typ][r.Key] = r.Value
		}
	}
	return values, nil
}

// storedChunk is a record of engine.CopyChunks.
type storedChunk struct {
	engine.CopyChunk
	key string
}

// chunksAtOnce is how many records one read returns. No iterator stays open while the caller works.
const chunksAtOnce = 64

// chunks yields the chunks whose keys have a prefix, and follow start. It skips malformed ones, which an import
// may contain.
func (s *Store) chunks(prefix, start string) iter.Seq2[storedChunk, error] {
	return func(yield func(storedChunk, error) bool) {
		// The first read is small, because most prefixes have nothing.
		for after, limit := start, 1; ; limit = min(2*limit, chunksAtOnce) {
			records, err := s.RecordsAfter(engine.CopiesOwner.User, engine.CopyChunks.Name, after, limit)
			if err != nil {
				yield(storedChunk{}, err)
				return
			}
			for _, r := range records {
				if !strings.HasPrefix(r.Key, prefix) {
					return
				}
				after = r.Key
				c := storedChunk{key: r.Key}
				if json.Unmarshal([]byte(r.Value), &c.CopyChunk) == nil && !yield(c, nil) {
					return
				}
			}
			if len(records) < limit {
				return
			}
		}
	}
}

// StoredCopies implements engine.Store.
func (s *Store) StoredCopies(room, message engine.ID) iter.Seq2[engine.MessageCopy, error] {
	prefix := ""
	if !room.IsZero() {
		prefix = room.String() + "/"
	}
	if !message.IsZero() {
		prefix += message.String() + "/"
	}
	return s.copies(prefix, prefix)
}

// StoredCopiesFrom implements engine.Store.
func (s *Store) StoredCopiesFrom(room, first engine.ID) iter.Seq2[engine.MessageCopy, error] {
	prefix := room.String() + "/"
	return s.copies(prefix, prefix+first.String())
}

// copies joins chunks. It skips a copy whose chunks have not all arrived, or are being removed.
func (s *Store) copies(prefix, start string) iter.Seq2[engine.MessageCopy, error] {
	return func(yield func(engine.MessageCopy, error) bool) {
		var stem string // of the keys of the copy that is being read
		var parts []string
		for chunk, err := range s.chunks(prefix, start) {
			if err != nil {
				yield(engine.MessageCopy{}, err)
				return
			}
			if next := chunk.key[:strings.LastIndex(chunk.key, "/")+1]; next != stem {
				stem = next
				parts = nil
			}
			parts = append(parts, chunk.Text)
			if len(parts) != chunk.Chunks {
				continue
			}
			var c engine.MessageCopy
			if json.Unmarshal([]byte(strings.Join(parts, "")), &c) == nil && !yield(c, nil) {
				return
			}
		}
	}
}

// UnheldCopies implements engine.Store.
func (s *Store) UnheldCopies(ctx context.Context) ([]string, error) {
	scope, err := s.holdScope(ctx)
	if err != nil {
		return nil, err
	}
	var keys []string
	for chunk, err := range s.chunks("", "") {
		if err := engine.FirstError(err, ctx.Err()); err != nil {
			return nil, err
		}
		ref := refOfChunk(chunk.key)
		if scope.rooms[ref.Room] || scope.keeps(ref, chunk.Author) {
			continue
		}
		held, err := s.holdKeepsPosts(ref.Room, chunk.Author) // also for a hold that is newer than the scope
		if err != nil {
			return nil, err
		}
		if !held {
			keys = append(keys, chunk.key)
		}
	}
	return keys, nil
}

// refOfChunk returns the message that a key names. A malformed ID becomes zero.
func refOfChunk(key string) engine.MessageRef {
	room, rest, _ := strings.Cut(key, "/")
	message, _, _ := strings.Cut(rest, "/")
	var ref engine.MessageRef
	ref.Room, _ = engine.ParseID(room)
	ref.Message, _ = engine.ParseID(message)
	return ref
}

// isLastChunk reports whether a record completes a copy.
func isLastChunk(p *engine.RecordSet) bool {
	var c engine.CopyChunk
	if json.Unmarshal([]byte(p.Value), &c) != nil { // a removal
		return false
	}
	number, err := strconv.Atoi(p.Key[strings.LastIndex(p.Key, "/")+1:])
	return err == nil && number == c.Chunks-1
}
