package peering

import (
	"time"

	"golang.org/x/time/rate"

	"github.com/klatch-chat/klatch/engine"
)

// Relay carries one notice that is not stored.
type Relay struct {
	Type string    `cbor:"1,keyasint"` // typing, signal, interaction, read or stream; a node ignores those that it does not know
	Room engine.ID `cbor:"2,keyasint"`
	User engine.ID `cbor:"3,keyasint"`
	Name string    `cbor:"4,keyasint,omitempty"`
	Data any       `cbor:"5,keyasint,omitempty"`
	ID   engine.ID `cbor:"6,keyasint,omitzero"` // of the message that has been read, or is being streamed

	Offset    int    `cbor:"7,keyasint,omitempty"` // this and the rest are those of engine.StreamSync
	Text      string `cbor:"8,keyasint,omitempty"`
	Length    int    `cbor:"9,keyasint,omitempty"`
	Appended  bool   `cbor:"10,keyasint,omitempty"`
	Want      bool   `cbor:"11,keyasint,omitempty"`
	Abandoned bool   `cbor:"12,keyasint,omitempty"`

	After engine.Stamp `cbor:"13,keyasint,omitempty"` // of typing: the sender's newest event when the user typed
}

// RelayOf converts the argument of Peers.Relay.
func RelayOf(notice any) (Relay, bool) {
	switch n := notice.(type) {
	case *engine.TypingNotice:
		return Relay{Type: n.Type, Room: n.Room, User: n.User}, true
	case *engine.SignalNotice:
		return Relay{Type: n.Type, Room: n.Room, User: n.User, Name: n.Name, Data: n.Data}, true
	case *engine.ReadNotice:
		return Relay{Type: n.Type, Room: n.Room, User: n.User, ID: n.ID}, true
	case *engine.StreamSync:
		return Relay{Type: "stream", ID: n.ID, Offset: n.Offset, Text: n.Text, Length: n.Length, Appended: n.Appended, Want: n.Want, Abandoned: n.Abandoned}, true
	}
	return Relay{}, false
}

// Deliver decodes a Relay, and sends its notice to the sessions of this node.
func Deliver(e *engine.Engine, b []byte) error {
	var r Relay
	if err := Decode(b, &r); err != nil {
		return err
	}
	switch r.Type {
	case "typing":
		e.PeerTyping(&engine.TypingNotice{Type: r.Type, Room: r.Room, User: r.User}, r.After)
	case "signal", "interaction":
		e.PeerNotice(&engine.SignalNotice{Type: r.Type, Room: r.Room, User: r.User, Name: r.Name, Data: r.Data})
	case "read":
		e.PeerNotice(&engine.ReadNotice{Type: r.Type, Room: r.Room, User: r.User, ID: r.ID})
	case "stream":
		e.PeerNotice(&engine.StreamSync{ID: r.ID, Offset: r.Offset, Text: r.Text, Length: r.Length, Appended: r.Appended, Want: r.Want, Abandoned: r.Abandoned})
	}
	return nil
}

const (
	// RelayBytes bounds a burst of notices, and those that wait to be sent.
	RelayBytes = 256 << 10
	signalRate = 512 << 10 // bytes of typing and signals a second
	markerRate = 2 << 20   // bytes of read markers a second
	streamRate = 4 << 20   // bytes of streamed text a second
	pressRate  = 2 << 20   // bytes of interactions with bots a second
)

// RelayLimit bounds the notices that a node sends. Read markers, the parts of streams and interactions are
// many, and have limits of their own so that they do not crowd out the rest.
type RelayLimit struct{ signals, markers, streams, interactions *rate.Limiter }

// NewRelayLimit returns a limit that allows a full burst.
func NewRelayLimit() RelayLimit {
	return RelayLimit{
		rate.NewLimiter(signalRate, RelayBytes), rate.NewLimiter(markerRate, RelayBytes),
		rate.NewLimiter(streamRate, RelayBytes), rate.NewLimiter(pressRate, RelayBytes),
	}
}

// Allow reports whether a notice of a size in bytes may be sent now.
func (l RelayLimit) Allow(r Relay, size int) bool {
	switch r.Type {
	case "read":
		return l.markers.AllowN(time.Now(), size)
	case "stream":
		return l.streams.AllowN(time.Now(), size)
	case "interaction":
		return l.interactions.AllowN(time.Now(), size)
	}
	return l.signals.AllowN(time.Now(), size)
}
