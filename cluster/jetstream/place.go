package jetstream

import (
	"encoding/json"
	"errors"

	"github.com/klatch-chat/klatch/engine"
)

const (
	// placeName is the local value with the node's place in the stream.
	placeName = "jetstream"
	// saveTicks is how often a node saves it. After a crash it reads the rest again.
	saveTicks = 10
)

type place struct {
	Stream string `json:"stream"`
	checkpoint
	Erasure erasure `json:"erasure,omitzero"`
}

// Used reports whether a node that does not run has been on NATS. local reads the node's own values.
func Used(local func(name string) ([]byte, error)) bool {
	_, err := local(placeName)
	return err == nil
}

// loadPlace ignores a place that the store no longer covers, as after a rebuild that has cut the log.
func (n *Node) loadPlace() error {
	b, err := n.store.Local(placeName)
	if errors.Is(err, engine.ErrNotFound) {
		return nil
	}
	var p place
	if err == nil {
		err = json.Unmarshal(b, &p)
	}
	if err == nil && p.Stream == n.cfg.Stream && n.store.Position().Covers(p.Position) {
		n.read, n.stored, n.savedAt, n.erasure = p.Mark, p.Position, p.Mark, p.Erasure
	}
	return err
}

// savePlace saves nothing while the stream is damaged, so that the next start finds the damage again.
func (n *Node) savePlace() {
	s := n.state()
	if !s.current || s.damage != s.reported || s.read == s.savedAt {
		return
	}
	b, err := json.Marshal(place{n.cfg.Stream, checkpoint{s.read, n.store.Position().Within(s.stored)}, s.erasure})
	if err == nil && n.store.SetLocal(placeName, b) == nil { // the store reports a full disk
		n.update(func() { n.savedAt = s.read })
	}
}
