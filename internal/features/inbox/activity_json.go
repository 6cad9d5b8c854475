package inbox

import "github.com/klatch-chat/klatch/internal/jsonout"

// AppendJSON implements jsonout.Appender.
func (a Activity) AppendJSON(b []byte) ([]byte, error) {
	b, err := jsonout.TryList(append(b, `{"items":`...), a.Items, appendActivityEntry)
	if err != nil {
		return b, err
	}
	b = jsonout.OptionalString(append(b, `,"next":`...), a.Next)
	b = jsonout.List(append(b, `,"rooms":`...), a.Rooms, appendRoomActivity)
	if len(a.Users) > 0 {
		b = jsonout.List(append(b, `,"users":`...), a.Users, jsonout.User)
	}
	if len(a.Asks) > 0 {
		b, err = jsonout.Messages(append(b, `,"asks":`...), a.Asks)
		if err != nil {
			return b, err
		}
	}
	return append(b, '}'), nil
}

func appendActivityEntry(b []byte, e *ActivityEntry) ([]byte, error) {
	b = jsonout.String(append(b, `{"kind":`...), e.Kind)
	b, err := jsonout.Message(append(b, `,"message":`...), &e.Message)
	if err != nil {
		return b, err
	}
	b = jsonout.Bool(b, `,"unread":`, e.Unread)
	if e.Root != nil {
		b, err = jsonout.Message(append(b, `,"root":`...), e.Root)
		if err != nil {
			return b, err
		}
	}
	if s := e.State; s != nil {
		b = jsonout.Bool(b, `,"state":{"following":`, s.Following)
		if !s.LastRead.IsZero() {
			b = jsonout.ID(append(b, `,"last_read":`...), s.LastRead)
		}
		b = jsonout.Number(b, `,"unread":`, s.Unread)
		b = jsonout.Number(b, `,"mentions":`, s.Mentions)
		b = append(b, '}')
	}
	return append(b, '}'), nil
}

func appendRoomActivity(b []byte, r *RoomActivity) []byte {
	b = jsonout.ID(append(b, `{"room":`...), r.Room)
	b = jsonout.Number(b, `,"unread":`, r.Unread)
	b = jsonout.Number(b, `,"mentions":`, r.Mentions)
	return append(b, '}')
}
