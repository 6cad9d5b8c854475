package storage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/portable"
)

// Reasons why an import does not begin.
var (
	ErrOtherEvents = errors.New("the store has events that are not in the file")
	ErrOwnLog      = errors.New("the file has events of this node that are not in the store: a seq must not be used twice")
	ErrAhead       = errors.New("the file continues from a position that the store has not reached")
)

// Imported is the result of an import.
type Imported struct {
	Events  uint64 // new events
	Skipped uint64 // events that the store had already
}

// Limits of a batch. A single event may be larger.
const (
	importEvents = 2048
	importBytes  = 4 << 20
)

// maxClaims is the number of messages of one user that a file may contain with the same nonce.
// A nonce is for one message, and each further one costs as much as all those before it.
const maxClaims = 4096

// Import adds the events of an export to a store that no engine has open. The store must be
// empty, or hold some of the same events, which Import skips.
//
// After an error the batches before it stay, so an import that was interrupted can be repeated
// and continues where it ended; until then ImportComplete returns an error. The store keeps its own origin, and the events keep theirs.
// After each batch progress, if it is not nil, is called with the number of events read so
// far.
func (s *Store) Import(ctx context.Context, r io.Reader, progress func(events uint64)) (Imported, error) {
	in, err := portable.NewReader(r)
	if err != nil {
		return Imported{}, err
	}
	if err := s.mayImport(in.Header()); err != nil {
		return Imported{}, err
	}
	if err := s.beginImport(in.Header().Position); err != nil {
		return Imported{}, err
	}
	i := importer{s: s, in: in, progress: progress}
	err = i.run(ctx)
	return i.Imported, err
}

func (s *Store) mayImport(h portable.Header) error {
	have := s.Position()
	switch {
	case have.Seq(s.origin) < h.Position.Seq(s.origin):
		return ErrOwnLog
	case !have.Covers(h.After):
		return ErrAhead
	case !h.Position.Covers(have):
		return ErrOtherEvents
	}
	return nil
}

type importer struct {
	s        *Store
	in       *portable.Reader
	progress func(uint64)
	Imported
}

// run imports batch after batch. Of the last one it keeps the events before the error.
func (i *importer) run(ctx context.Context) error {
	for {
		end, err := i.batch()
		if err != nil || end {
			return err
		}
		if i.progress != nil {
			i.progress(i.in.Events())
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
}

// batch adds some events and commits them.
func (i *importer) batch() (end bool, err error) {
	tx, err := i.s.Begin()
	if err != nil {
		return false, err
	}
	defer tx.Discard()
	added, reason := i.gather(tx.(*Tx))
	if errors.Is(reason, errAppend) {
		return false, reason // the batch may hold half an event
	}
	if err := tx.Commit(); err != nil {
		return false, err
	}
	i.Events += added
	if reason == io.EOF {
		return true, nil
	}
	return false, reason
}

// errAppend marks errors of the store, as opposed to errors of the file.
var errAppend = errors.New("store event")

// gather adds events to a batch. It returns nil when the batch is full, io.EOF at the end of
// the file, or what is wrong with the file.
func (i *importer) gather(tx *Tx) (added uint64, err error) {
	size := 0
	for n := 0; n < importEvents && size < importBytes; n++ {
		e, err := i.in.Next()
		if err != nil {
			return added, err
		}
		applied, err := i.add(tx, e)
		if err != nil {
			return added, err
		}
		if applied {
			added++
		} else {
			i.Skipped++
		}
		size += engine.EventHeaderSize + len(e.Data)
	}
	return added, nil
}

func (i *importer) add(tx *Tx, e *engine.Event) (bool, error) {
	err := i.s.DecodePayload(e)
	if err == nil {
		err = checkRoles(e)
	}
	if err == nil {
		err = checkDate(e, i.s.space.now())
	}
	if err == nil {
		err = checkNonce(tx, e)
	}
	applied := false
	if err == nil {
		applied, _, err = tx.Append(e)
	}
	if refused, ok := errors.AsType[*engine.Error](err); ok && refused.Code == engine.CodeInvalidField {
		return false, &portable.LineError{Line: i.in.Line(), Err: errors.New(refused.Message)}
	}
	if err != nil {
		return false, fmt.Errorf("%w of line %d: %w", errAppend, i.in.Line(), err)
	}
	return applied, nil
}

// maxImportAhead is how far events may be ahead of this machine's clock.
const maxImportAhead = 10 * time.Second

// checkDate refuses an event from the future: every later message would be dated after it.
func checkDate(e *engine.Event, now time.Time) error {
	at := e.Stamp.Time().Std()
	if ahead := at.Sub(now); ahead > maxImportAhead {
		return refusedField("at", fmt.Sprintf("at: %s is %s ahead of this machine's clock", at.Format(time.RFC3339), ahead.Round(time.Second)))
	}
	return nil
}

// checkNonce refuses a post if its user has too many others with the same nonce.
func checkNonce(tx *Tx, e *engine.Event) error {
	p, ok := e.Payload.(*engine.Posted)
	if !ok || p.Nonce == "" {
		return nil
	}
	claims, err := tx.get(textKey(kindNonce, p.Nonce, e.User))
	if err == nil && len(claims) >= maxClaims*2*idSize {
		err = refusedField("nonce", fmt.Sprintf("nonce: %d messages of this user have the same one: give each message its own, or none", maxClaims))
	}
	return err
}

// checkRoles refuses roles that do not exist. Content that is imported as raw data could have
// some.
func checkRoles(e *engine.Event) error {
	wrong := false
	switch p := e.Payload.(type) {
	case *engine.MemberSet:
		wrong = p.Role > engine.RoleOwner
	case *engine.RoomCreated:
		for _, m := range p.Members {
			wrong = wrong || m.Role > engine.RoleOwner
		}
	}
	if wrong {
		return refusedField("data", "data: there is no such role")
	}
	return nil
}
