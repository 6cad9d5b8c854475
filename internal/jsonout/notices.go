package jsonout

import (
	"strconv"

	"github.com/klatch-chat/klatch/engine"
)

// MessageNotice appends the notice of a new message. It fails as Message does.
func MessageNotice(b []byte, n *engine.MessageNotice) ([]byte, error) {
	b = String(append(b, `{"type":`...), n.Type)
	brace := len(b)
	b, err := Message(b, &n.Message)
	if err != nil {
		return b, err
	}
	b[brace] = ','
	if n.Author == nil {
		return b, nil
	}
	b = User(append(b[:len(b)-1], `,"author":`...), n.Author)
	return append(b, '}'), nil
}

// Ready appends the first notice of a session. It fails as RoomView does.
func Ready(b []byte, r *engine.Ready) ([]byte, error) {
	b = String(append(b, `{"type":`...), r.Type)
	b = User(append(b, `,"user":`...), &r.User)
	b = String(append(b, `,"node":`...), r.Node)
	b, err := TryList(append(b, `,"rooms":`...), r.Rooms, RoomView)
	if err != nil {
		return b, err
	}
	b = String(append(b, `,"cursor":`...), r.Cursor)
	b = Bool(b, `,"resumed":`, r.Resumed)
	b = strconv.AppendInt(append(b, `,"heartbeat":{"interval_ms":`...), r.Heartbeat.IntervalMS, 10)
	b = strconv.AppendInt(append(b, `,"timeout_ms":`...), r.Heartbeat.TimeoutMS, 10)
	b = Number(b, `},"max_message":`, r.MaxMessage)
	b = Time(append(b, `,"at":`...), r.At)
	b = Flag(b, `,"catching_up":`, r.CatchingUp)
	b = Flag(b, `,"watching":`, r.Watching)
	b = Flag(b, `,"crowd":`, r.Crowd)
	if len(r.Features) > 0 {
		b = List(append(b, `,"features":`...), r.Features, OptionalString)
	}
	b = Flag(b, `,"has_archived":`, r.HasArchived)
	b = Text(b, `,"build":`, r.Build)
	return append(b, '}'), nil
}
