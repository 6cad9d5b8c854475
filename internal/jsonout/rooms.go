package jsonout

import "github.com/klatch-chat/klatch/engine"

// RoomView appends a room as one user sees it. It fails if the room's data is not JSON.
func RoomView(b []byte, v *engine.RoomView) ([]byte, error) {
	b, err := openRoom(b, &v.Room)
	if err != nil {
		return b, err
	}
	b = String(append(b, `,"role":`...), v.Role.String())
	if v.Last == nil {
		b = append(b, `,"last":null`...)
	} else {
		b = ID(append(b, `,"last":{"id":`...), v.Last.ID)
		b = Time(append(b, `,"at":`...), v.Last.At)
		b = append(b, '}')
	}
	b = Number(b, `,"unread":`, v.Unread)
	b = Number(b, `,"mentions":`, v.Mentions)
	b = ID(append(b, `,"last_read":`...), v.LastRead)
	if v.ByMarker != nil {
		b = Number(b, `,"by_marker":{"unread":`, v.ByMarker.Unread)
		b = Number(b, `,"mentions":`, v.ByMarker.Mentions)
		b = append(b, '}')
	}
	return append(b, '}'), nil
}

// openRoom appends a room without its closing brace.
func openRoom(b []byte, r *engine.Room) ([]byte, error) {
	b = ID(append(b, `{"id":`...), r.ID)
	b = String(append(b, `,"name":`...), r.Name)
	b = Text(b, `,"title":`, r.Title)
	b = String(append(b, `,"topic":`...), r.Topic)
	b = Bool(b, `,"private":`, r.Private)
	b = Bool(b, `,"direct":`, r.Direct)
	b = Number(b, `,"members":`, r.Members)
	b = Flag(b, `,"archived":`, r.Archived)
	b = Flag(b, `,"default":`, r.Default)
	b = Flag(b, `,"announcement":`, r.Announcement)
	b = Flag(b, `,"thread_replies":`, r.ThreadReplies)
	if r.SlowMode != 0 {
		b = Number(b, `,"slow_mode_s":`, r.SlowMode)
	}
	if !r.PublishedFrom.IsZero() {
		b = ID(append(b, `,"published_from":`...), r.PublishedFrom)
	}
	b = Text(b, `,"avatar":`, r.Avatar)
	if r.Data == "" {
		return b, nil
	}
	return Any(append(b, `,"data":`...), r.Data)
}
