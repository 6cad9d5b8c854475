package files

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"

	"github.com/klatch-chat/klatch/engine"
)

// CheckReport is the result of a check.
type CheckReport struct {
	Files    int64     `json:"files"` // that were read
	Bytes    int64     `json:"bytes"`
	Missing  int       `json:"missing"` // contents that messages name
	Damaged  int       `json:"damaged"` // contents that are not what their name says
	Findings []Finding `json:"findings"`
}

// OK reports whether every file is there and undamaged.
func (r *CheckReport) OK() bool { return r.Missing+r.Damaged == 0 }

// Finding is a missing or damaged file in a message.
type Finding struct {
	State   State       `json:"state"`
	Name    string      `json:"name"` // as the message calls it
	Room    string      `json:"room,omitempty"`
	Message engine.ID   `json:"message,omitzero"`
	At      engine.Time `json:"at,omitzero"` // when the message was posted
	SHA256  string      `json:"sha256"`
	Where   string      `json:"where"` // where the content is, or should be
}

// State is what is wrong with a file.
type State string

// The states of files that are not as they were.
const (
	Missing State = "missing"
	Damaged State = "damaged"
)

// Messages says where files belong.
type Messages interface {
	// FileUses calls fn for each content that a message needs. Of an avatar both IDs are its owner's.
	FileUses(fn func(room, message engine.ID, f engine.StoredFile) error) error
	Message(room, id, reader engine.ID) (engine.Message, error)
	Room(engine.ID) (engine.Room, error)
	User(engine.ID) (engine.User, error)
}

// Check reads all content, also while nodes use it, and looks for content that messages name. It
// lists at most limit findings, and counts all.
func Check(ctx context.Context, b Backend, m Messages, limit int) (r CheckReport, err error) {
	states, sums := map[engine.FileHash]State{}, sha256.New()
	buf := make([]byte, copySize)
	err = b.Walk(ctx, func(h engine.FileHash, _ Info) error {
		f, err := b.Open(ctx, h)
		if errors.Is(err, engine.ErrNotFound) {
			return nil // removed meanwhile
		}
		if err != nil {
			return fmt.Errorf("check the files: %w", err)
		}
		defer f.Close()
		sums.Reset()
		n, err := io.CopyBuffer(struct{ io.Writer }{sums}, struct{ io.Reader }{f}, buf)
		r.Files++
		r.Bytes += n
		if errors.Is(err, ErrUnreachable) {
			return fmt.Errorf("check the files: %w", err)
		}
		states[h] = ""
		if err != nil || !bytes.Equal(sums.Sum(nil), h[:]) {
			states[h] = Damaged
			r.Damaged++
		}
		return ctx.Err()
	})
	if err != nil {
		return r, err
	}
	r.Findings = []Finding{}
	used := map[engine.FileHash]bool{}
	err = m.FileUses(func(room, message engine.ID, f engine.StoredFile) error {
		state, read := states[f.Hash]
		if !read {
			_, err := b.Stat(ctx, f.Hash) // it may have come meanwhile
			if err != nil && !errors.Is(err, engine.ErrNotFound) {
				return fmt.Errorf("check the files: %w", err)
			}
			if err != nil {
				state = Missing
				r.Missing++
			}
			states[f.Hash] = state
		}
		if state != "" && len(r.Findings) < limit {
			used[f.Hash] = true
			r.Findings = append(r.Findings, findingOf(m, room, message, f.Hash, state, b.Where(f.Hash)))
		}
		return nil
	})
	for h, state := range states {
		if state == Damaged && !used[h] && len(r.Findings) < limit {
			r.Findings = append(r.Findings, Finding{State: state, SHA256: hex.EncodeToString(h[:]), Where: b.Where(h)})
		}
	}
	return r, err
}

// findingOf names a file as the people in the room know it.
func findingOf(m Messages, room, message engine.ID, h engine.FileHash, state State, where string) Finding {
	f := Finding{State: state, SHA256: hex.EncodeToString(h[:]), Where: where}
	if room == message {
		f.Name = "picture of " + ownerOf(m, room)
		return f
	}
	f.Message, f.Room = message, room.String()
	if r, err := m.Room(room); err == nil && r.Name != "" {
		f.Room = r.Name
	}
	shown, err := m.Message(room, message, engine.ID{})
	if err != nil {
		return f // the check of the store reports that
	}
	f.At = shown.At
	for _, a := range shown.Files {
		switch h {
		case a.Hash:
			f.Name = a.Name
		case a.PreviewHash:
			f.Name = "preview of " + a.Name
		}
	}
	return f
}

func ownerOf(m Messages, id engine.ID) string {
	if r, err := m.Room(id); err == nil {
		return "#" + r.Name
	}
	if u, err := m.User(id); err == nil {
		return "@" + u.Username
	}
	return id.String()
}
