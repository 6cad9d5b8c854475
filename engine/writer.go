package engine

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// A node has an ID: the origin that its store was created with. It writes its events under
// that origin until it takes another one, because a sequence number must never name two
// events. A data directory that is restored from a snapshot of its disk goes back in time,
// and then the next number may be one that other nodes know already. So a node that cannot
// ask them takes a new origin before it writes (see cluster.Cluster.Start). Its ID stays.

// writerName is the local value with the ID of the node and the origin that it took. The ID
// is there because a store that is rebuilt may get a new one.
const writerName = "writer"

// Writer returns the origin under which this node writes its events.
func (e *Engine) Writer() Origin { return e.writer.Load().origin }

func (e *Engine) loadWriter() error {
	e.writer.Store(&mark{origin: e.store.Origin()})
	b, err := e.store.Local(writerName)
	if errors.Is(err, ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	if len(b) != 16 || binary.BigEndian.Uint64(b[8:]) == 0 {
		return fmt.Errorf("the stored value has %d bytes", len(b))
	}
	if Origin(binary.BigEndian.Uint64(b)) == e.store.Origin() {
		e.writer.Store(&mark{origin: Origin(binary.BigEndian.Uint64(b[8:]))})
	}
	return nil
}

// RenewWriter gives the node a new origin for everything that it writes from now on.
func (e *Engine) RenewWriter(ctx context.Context) (Origin, error) {
	_, err := e.await(ctx, write{size: WriteOverhead, internal: true, between: func() error {
		b := binary.BigEndian.AppendUint64(nil, uint64(e.store.Origin()))
		b = append(b, make([]byte, 8)...)
		for binary.BigEndian.Uint64(b[8:]) == 0 {
			if _, err := io.ReadFull(e.cfg.Rand, b[8:]); err != nil {
				return err
			}
		}
		if err := e.store.SetLocal(writerName, b); err != nil {
			return err
		}
		e.writer.Store(&mark{origin: Origin(binary.BigEndian.Uint64(b[8:]))})
		e.committer.origin = e.Writer()
		return nil
	}})
	return e.Writer(), err
}

// WriteAs continues an origin until the engine closes. The store must have all its events, and no other
// node may write under it.
func (e *Engine) WriteAs(ctx context.Context, o Origin) error {
	_, err := e.await(ctx, write{size: WriteOverhead, internal: true, between: func() error {
		e.writer.Store(&mark{o, e.store.Position().Seq(o)})
		e.committer.origin = o
		return nil
	}})
	return err
}
