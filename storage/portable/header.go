package portable

import (
	"encoding/hex"
	"fmt"

	"github.com/go-json-experiment/json"

	"github.com/klatch-chat/klatch/engine"
)

// Version is the version of the format. Files of other versions are refused.
const Version = 1

// Header is the first line of a file. It says what the file contains.
type Header struct {
	Version  int             `json:"klatch_export"`
	Program  string          `json:"klatch"` // the version of klatch that wrote it
	Node     string          `json:"node"`   // the node it was written by
	At       engine.Time     `json:"at"`
	After    engine.Position `json:"after,omitzero"` // events that the reader must have already
	Position engine.Position `json:"position"`       // events that the reader has after the file
	Bodies   Bodies          `json:"bodies"`
	Secrets  bool            `json:"secrets"`
}

// Bodies says which bodies of messages a file contains.
type Bodies string

// The values of Bodies.
const (
	BodiesShown Bodies = "shown" // those that views show: without deleted messages, and without text from before an edit
	BodiesAll   Bodies = "all"
)

// redactions returns the redactions that apply to every event of the file, and those that apply to
// none.
func (h *Header) redactions() (all, spared Redaction) {
	if !h.Secrets {
		all = Secret
	}
	if h.Bodies == BodiesAll {
		spared = Replaced | NewData | gone
	}
	return all, spared
}

// check refuses a header that no version wrote.
func (h *Header) check() error {
	switch {
	case h.Version != Version:
		return &fieldError{"klatch_export", fmt.Sprintf("it has format version %d; this binary supports %d", h.Version, Version)}
	case h.Bodies != BodiesShown && h.Bodies != BodiesAll:
		return &fieldError{"bodies", fmt.Sprintf("%q is neither shown nor all", string(h.Bodies))}
	case !h.Position.Covers(h.After):
		return &fieldError{"after", "it is not before the position"}
	}
	if o, err := engine.ParseOrigin(h.Node); err != nil || o == 0 {
		return &fieldError{"node", "it is not a valid node id"}
	}
	return nil
}

// Trailer is the last line.
type Trailer struct {
	Events uint64 `json:"events"`
	SHA256 string `json:"sha256"` // of every byte before this line, in hexadecimal
}

// check compares a trailer with the events and the checksum before it.
func (t *Trailer) check(events uint64, sum []byte) error {
	switch {
	case t.Events != events:
		return &fieldError{"events", fmt.Sprintf("it counts %d, but the file has %d", t.Events, events)}
	case t.SHA256 != hex.EncodeToString(sum):
		return &fieldError{"sha256", "the lines before it are not those that were written: the file has been changed or damaged"}
	}
	return nil
}

// lineOf encodes a header or trailer.
func lineOf(v any) ([]byte, error) {
	b, err := json.Marshal(v)
	return append(b, '\n'), err
}

// parseWhole parses a header or trailer, and refuses unknown members.
func parseWhole(line []byte, v any) error {
	return asJSON(json.Unmarshal(line, v, json.RejectUnknownMembers(true)))
}
