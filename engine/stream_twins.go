package engine

import (
	"context"
	"slices"
)

// A writer that gets no response to a start repeats it, perhaps on a node that does not have the first
// one yet, and streams to that twin. When the nodes meet, the nonce hides the twin (I7). So the first
// message takes the twin's place: it receives the writer's further parts, or gets the twin's result. That
// holds only if both have one writer. The writer of any other twin has lost, and learns it at its next request.

// shownTwin returns the message that hides one of a user's, or one of the system's.
func (e *Engine) shownTwin(user, id ID) (Message, error) {
	room, err := e.store.RoomOf(id)
	if err != nil {
		return Message{}, err
	}
	p, err := e.store.Posted(room, id)
	if err != nil || p.Nonce == "" {
		return Message{}, FirstError(err, ErrNotFound)
	}
	for _, author := range []ID{user, SystemUserID} {
		shown, hidden, err := e.store.Nonce(author, p.Nonce)
		if err != nil {
			return Message{}, err
		}
		shown = slices.DeleteFunc(inRoom(shown, room), func(r MessageRef) bool { return r.Message.Compare(id) > 0 })
		if len(shown) > 0 && slices.Contains(hidden, MessageRef{room, id}) {
			first := shown[len(shown)-1].Message
			if same, err := e.sameWriter(room, first, id); err != nil || !same {
				return Message{}, FirstError(err, errOtherWriter)
			}
			return e.AnyMessage(first)
		}
	}
	return Message{}, ErrNotFound
}

func (e *Engine) sameWriter(room, a, b ID) (bool, error) {
	p, err1 := e.store.Posted(room, a)
	q, err2 := e.store.Posted(room, b)
	return err1 == nil && err2 == nil && p.Writer == q.Writer, FirstError(err1, err2)
}

// hiddenTwins lists the messages that a message hides.
func (e *Engine) hiddenTwins(m Message) ([]MessageRef, error) {
	if m.Nonce == "" {
		return nil, nil
	}
	_, hidden, err := e.store.Nonce(m.User, m.Nonce)
	return slices.DeleteFunc(inRoom(hidden, m.Room), func(r MessageRef) bool {
		return r.Message.Compare(m.ID) < 0 || r.Message.Time().Std().Sub(m.At.Std()) >= nonceWindow
	}), err
}

// adoptLater is adoptResult for the committer. After an error the timeout of the stream tries again.
func (s *streams) adoptLater(m Message) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed {
		s.wg.Go(func() {
			ctx, cancel := context.WithTimeout(context.Background(), WaitLimit)
			defer cancel()
			_ = s.engine.adoptResult(ctx, m)
		})
	}
}

// adoptResult ends a stream with the text and data that its writer has stored in a hidden twin, if there
// are any. Every node may do that: the result is the same.
func (e *Engine) adoptResult(ctx context.Context, m Message) error {
	twins, err := e.hiddenTwins(m)
	if err != nil {
		return err
	}
	for _, twin := range twins {
		edit, err := e.store.WinningEdit(twin.Room, twin.Message)
		if err != nil {
			return err
		}
		if edit == nil || edit.End == StreamInterrupted {
			continue
		}
		if same, err := e.sameWriter(m.Room, m.ID, twin.Message); err != nil {
			return err
		} else if !same {
			continue
		}
		data, changed, err := messageData.Get(e.store, RecordOwner{Room: m.Room, Message: twin.Message}, "")
		if err != nil {
			return err
		}
		edit.Message = m.ID
		_, err = e.WriteSized(ctx, WriteOverhead+len(edit.Body)+len(data), func(b *Batch) error {
			m, err := b.Tx.Message(m.Room, m.ID, ID{})
			if err != nil || m.Stream != StreamOpen && m.Stream != StreamInterrupted {
				return IgnoreNotFound(err)
			}
			if changed {
				err = b.SetData(m.Room, m.ID, string(data))
			}
			return FirstError(err, b.edit(m, edit))
		})
		return err
	}
	return nil
}
