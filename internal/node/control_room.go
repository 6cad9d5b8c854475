package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/roomrestore"
	"github.com/klatch-chat/klatch/internal/node/control"
)

// Bounds of the events of a restored room that are written at once. Posts of users come in between.
const (
	roomEvents = 500
	roomBytes  = 1 << 20
)

// restoreRoom stores the copy of a room from a backup: the log of a node that never ran.
func (h *controlHandler) restoreRoom(w http.ResponseWriter, r *http.Request) {
	if r.URL.Query().Has(control.RepairParam) {
		h.repairRoom(w, r)
		return
	}
	name, next := control.ReadRoom(r)
	err := engine.CheckRoomName(name)
	if err == nil {
		_, err = h.store.RoomNamed(name)
		if err == nil {
			err = fmt.Errorf("there is a room %s: give the restored one another name with --as, or delete that room", name)
		}
	}
	if !errors.Is(err, engine.ErrNotFound) {
		refuse(w, http.StatusConflict, control.Sentence(err))
		return
	}
	m := &roomMaker{engine: h.engine, apply: h.apply, known: map[engine.ID]engine.Standing{}}
	if err = m.store(next); err == nil && !m.room.IsZero() { // a request without events only checks the name
		_, err = h.engine.Audit(engine.WithAudit(context.WithoutCancel(r.Context()), &engine.AuditEntry{Action: "restore_room", Room: m.room}))
	}
	if err != nil {
		refuse(w, http.StatusConflict, errors.Join(control.Sentence(err), m.undo()))
		return
	}
	reply(w, control.RoomMade{Room: m.room.String(), Name: name, Messages: m.messages})
}

func (h *controlHandler) prepareRoom(w http.ResponseWriter, r *http.Request) {
	serveRestoreStep(w, r, func(in roomrestore.Saved) (any, error) {
		return roomrestore.Prepare(r.Context(), h.engine, in)
	})
}

func (h *controlHandler) replaceRoom(w http.ResponseWriter, r *http.Request) {
	serveRestoreStep(w, r, func(in roomrestore.Replacement) (any, error) {
		return struct{}{}, roomrestore.Replace(context.WithoutCancel(r.Context()), h.engine, in)
	})
}

func serveRestoreStep[In any](w http.ResponseWriter, r *http.Request, step func(In) (any, error)) {
	const maxBody = 64 << 20 // a million members with seats
	var in In
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxBody)).Decode(&in); err != nil {
		refuse(w, http.StatusBadRequest, err)
	} else if out, err := step(in); err != nil {
		refuse(w, http.StatusServiceUnavailable, control.Sentence(err))
	} else {
		reply(w, out)
	}
}

// repairRoom adds the events that an earlier version left out of a restored room.
func (h *controlHandler) repairRoom(w http.ResponseWriter, r *http.Request) {
	var in control.RoomRepair
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, 4<<10)).Decode(&in); err != nil {
		refuse(w, http.StatusBadRequest, err)
		return
	}
	done, err := h.repair(r.Context(), in)
	if err != nil && !errors.Is(err, engine.ErrNotFound) {
		refuse(w, http.StatusServiceUnavailable, control.Sentence(err))
		return
	}
	reply(w, done)
}

func (h *controlHandler) repair(ctx context.Context, in control.RoomRepair) (done control.RoomRepaired, err error) {
	room, err := h.store.RoomNamed(in.Name)
	if err != nil || room.Stamp() != engine.StampAt(in.Created) { // a copy has the time of its original
		return done, err
	}
	events, err := h.store.RepairRoom(room, in.Avatar, engine.Origin(rand.Uint64()|1))
	if err != nil {
		return done, err
	}
	for batch := range slices.Chunk(events, roomEvents) {
		if err := h.apply(ctx, batch); err != nil {
			return done, err
		}
	}
	return control.RoomRepaired{Room: room.String(), Events: len(events)}, nil
}

// apply stores events of a room's copy. On NATS it also waits for the stream, because the node's disk
// may vanish.
func (h *controlHandler) apply(ctx context.Context, events []*engine.Event) error {
	if h.members == nil || h.members.stream == nil {
		_, err := h.engine.Apply(ctx, events)
		return err
	}
	return h.members.stream.Import(ctx, events)
}

// roomMaker stores the events of one room.
type roomMaker struct {
	engine   *engine.Engine
	apply    func(context.Context, []*engine.Event) error
	known    map[engine.ID]engine.Standing
	room     engine.ID
	last     engine.Event // that was stored
	messages uint64
	batch    []*engine.Event
	size     int
}

func (m *roomMaker) store(next func() (*engine.Event, error)) error {
	seq := uint64(0)
	for {
		e, err := next()
		if errors.Is(err, io.EOF) {
			return m.flush()
		}
		if err != nil {
			return err
		}
		if m.room.IsZero() {
			m.room = e.Room
			if e.Kind != engine.KindRoomCreated || m.engine.Store().Position().Seq(e.Origin) > 0 {
				return errors.New("these are not the events of a new room")
			}
		}
		if e.Room != m.room && e.Kind != engine.KindRecordSet { // records that refer to the room; the original points to its successor
			return errors.New("an event belongs to another room")
		}
		gone, err := m.gone(e.User)
		if err != nil {
			return err
		}
		if gone && (e.Kind == engine.KindMemberSet || e.Kind == engine.KindRecordSet) {
			continue
		}
		if e.Kind == engine.KindPosted {
			m.messages++
		}
		seq++
		e.Seq = seq
		m.batch, m.size = append(m.batch, e), m.size+len(e.Data)
		if len(m.batch) >= roomEvents || m.size >= roomBytes {
			if err := m.flush(); err != nil {
				return err
			}
		}
	}
}

// gone reports whether an account has been deleted. One that never existed is of another chat.
func (m *roomMaker) gone(user engine.ID) (bool, error) {
	if user.IsZero() {
		return false, nil
	}
	standing, known := m.known[user]
	if !known {
		var err error
		if _, err = m.engine.Store().User(user); err == nil {
			standing, err = m.engine.Store().Standing(user)
		}
		if errors.Is(err, engine.ErrNotFound) {
			err = fmt.Errorf("the backup is from another installation: this one never had the user %s", user)
		}
		if err != nil {
			return false, err
		}
		m.known[user] = standing
	}
	return standing.Deleted, nil
}

// flush stores a batch. It waits for the result even if the client has gone, so that undo knows what
// there is.
func (m *roomMaker) flush() error {
	if len(m.batch) == 0 {
		return nil
	}
	last := *m.batch[len(m.batch)-1]
	err := m.apply(context.Background(), m.batch)
	if m.engine.Store().Position().Seq(last.Origin) == last.Seq { // also if NATS has not confirmed it
		m.batch, m.size, m.last = nil, 0, last
	}
	return err
}

// undo deletes the part of the room that has been stored.
func (m *roomMaker) undo() error {
	if m.last.Seq == 0 {
		return nil
	}
	data, err := m.engine.Store().EncodePayload(&engine.RoomDeleted{})
	if err != nil {
		return err
	}
	_, err = m.engine.Apply(context.Background(), []*engine.Event{{
		Origin: m.last.Origin, Seq: m.last.Seq + 1, Stamp: m.last.Stamp + 1, Kind: engine.KindRoomDeleted, Room: m.room, Data: data,
	}})
	return err
}
