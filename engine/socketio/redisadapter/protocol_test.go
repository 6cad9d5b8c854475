package redisadapter

import (
	"bytes"
	"encoding/json"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine/socketio"
)

func randomValue(r *rand.Rand, depth int) any {
	text := func() string {
		return strings.Repeat([]string{"a", "é", "\"\n", "😀"}[r.IntN(4)], r.IntN(1<<r.IntN(10)))
	}
	switch r.IntN(7 + 2*min(depth, 1)) {
	case 0:
		return nil
	case 1:
		return r.IntN(2) == 0
	case 2:
		return int64(r.Uint64()) >> r.IntN(64)
	case 3:
		return r.Uint64() | 1<<63
	case 4:
		return float64(r.Int32()) + 0.1
	case 5:
		return text()
	case 6:
		return []byte(text())
	case 7:
		values := []any{}
		for range r.IntN(20) {
			values = append(values, randomValue(r, depth-1))
		}
		return values
	}
	o := object{}
	for range r.IntN(20) {
		o = append(o, member{text(), randomValue(r, depth-1)})
	}
	return o
}

// TestCommandsRoundTrip checks that another server decodes exactly the command that was sent.
func TestCommandsRoundTrip(t *testing.T) {
	seed := rand.Uint64()
	r := rand.New(rand.NewPCG(seed, 0))
	for range 300 {
		event := toPayload([]any{"name", randomValue(r, 2), randomValue(r, 2)})
		rooms, except := []string{"a", "b#"}[:1+r.IntN(2)], []string{"c"}
		for _, sent := range []struct {
			id string
			socketio.Command
		}{
			{"", socketio.Command{Kind: socketio.CommandEmit, Rooms: rooms, Except: except, Event: event, Volatile: true}},
			{"1", socketio.Command{Kind: socketio.CommandEmit, Event: event}},
			{"", socketio.Command{Kind: socketio.CommandServerSideEmit, Event: event}},
			{"", socketio.Command{Kind: socketio.CommandJoin, Rooms: rooms, Targets: except}},
			{"", socketio.Command{Kind: socketio.CommandLeave, Except: except, Targets: rooms}},
			{"", socketio.Command{Kind: socketio.CommandDisconnect, Rooms: rooms, Close: true}},
			{"1", socketio.Command{Kind: socketio.CommandFetchSockets, Rooms: rooms}},
		} {
			sent.Namespace = "/n"
			m, err := encodeCommand("key", "uid", sent.id, &sent.Command)
			check(t, err)
			var got *socketio.Command
			if m.channel == "key-request#/n#" {
				request, err := decodeObject(m.payload)
				check(t, err)
				got, err = decodeRequest(request)
				check(t, err)
				got.Namespace = "/n"
			} else {
				got, err = decodeBroadcast(m.payload)
				check(t, err)
			}
			if !reflect.DeepEqual(got, &sent.Command) {
				t.Fatalf("seed %d: got %+v, want %+v", seed, got, sent.Command)
			}
		}
	}
}

func TestNumericRooms(t *testing.T) {
	got := withNumbers([]string{"42", "-1.5", "042", "1e3", "-0", "NaN", "Inf", "0x10", "9007199254740993"})[9:]
	if want := []any{int64(42), -1.5}; !slices.Equal(got, want) {
		t.Errorf("the numbers are %v, want %v", got, want)
	}
}

// TestMalformedBroadcasts checks above all that none selects everybody by mistake.
func TestMalformedBroadcasts(t *testing.T) {
	event := object{{"type", packetEvent}, {"data", []any{"name"}}}
	valid := appendMsgpack(nil, []any{"uid", event, object{}})
	_, err := decodeBroadcast(valid)
	check(t, err)
	for name, payload := range map[string][]byte{
		"empty":           nil,
		"JSON":            []byte(`["uid",{"type":2,"data":["name"]},{}]`),
		"cut":             valid[:len(valid)-1],
		"too long":        append(slices.Clone(valid), 0),
		"no opts":         appendMsgpack(nil, []any{"uid", event, nil}),
		"rooms as text":   appendMsgpack(nil, []any{"uid", event, object{{"rooms", "tea"}}}),
		"except as a set": appendMsgpack(nil, []any{"uid", event, object{{"except", object{}}}}),
		"not an event":    appendMsgpack(nil, []any{"uid", object{{"type", int64(1)}, {"data", []any{"name"}}}, object{}}),
		"a huge count":    {0xdd, 0xff, 0xff, 0xff, 0xff},
		"deep":            bytes.Repeat([]byte{0x91}, 1<<20),
		"an extension":    {0xd4, 5, 0},
	} {
		if c, err := decodeBroadcast(payload); err == nil {
			t.Errorf("%s: decoded as %+v", name, c)
		}
	}
}

// TestAcknowledgementCannotGrow sends what only a hostile client does: one attachment in
// several places.
func TestAcknowledgementCannotGrow(t *testing.T) {
	ack := socketio.Payload{JSON: []byte(`[[{"_placeholder":true,"num":0},{"_placeholder":true,"num":0}]]`), Attachments: [][]byte{{1}}}
	if _, err := encodeResponse(typeBroadcastWithAck, "1", socketio.Reply{Ack: &ack}); err == nil {
		t.Error("the attachment was copied twice")
	}
}

// FuzzMessage checks that no message panics, and that each event becomes valid JSON.
func FuzzMessage(f *testing.F) {
	event := toPayload([]any{"name", []byte{1}, object{{"a", math.Pi}}})
	for kind := socketio.CommandEmit; kind <= socketio.CommandServerSideEmit; kind++ {
		for _, id := range []string{"", "1"} {
			m, err := encodeCommand("key", "uid", id, &socketio.Command{Kind: kind, Rooms: []string{"1"}, Event: event, Timeout: time.Second})
			check(f, err)
			f.Add(m.payload)
		}
	}
	f.Add([]byte(`{"requestId":"1","sockets":[{"id":"a","rooms":[1],"handshake":{"headers":{"a":["b"]}}},7]}`))
	f.Add([]byte("\x81\xa4data\x94\xd6\xff1234\xd7\x0012345678\xc7\x01\x00a\xd4\x00\x00"))
	f.Fuzz(func(t *testing.T, payload []byte) {
		valid := func(c *socketio.Command, err error) {
			if err == nil && c.Event.JSON != nil && !json.Valid(c.Event.JSON) {
				t.Fatalf("the event is %q", c.Event.JSON)
			}
		}
		valid(decodeBroadcast(payload))
		if o, err := decodeObject(payload); err == nil {
			valid(decodeRequest(o))
		}
		if o, err := decodeObject(payload); err == nil {
			if r := decodeResponse(o); r.Ack != nil && !json.Valid(r.Ack.JSON) {
				t.Fatalf("the acknowledgement is %q", r.Ack.JSON)
			}
		}
	})
}
