package jsonout

import (
	"strconv"

	"github.com/klatch-chat/klatch/engine"
)

// Message appends a message. It fails if the message's data is not JSON.
func Message(b []byte, m *engine.Message) (_ []byte, err error) {
	b = ID(append(b, `{"id":`...), m.ID)
	b = ID(append(b, `,"room":`...), m.Room)
	b = ID(append(b, `,"user":`...), m.User)
	b = String(append(b, `,"body":`...), m.Body)
	b = Time(append(b, `,"at":`...), m.At)
	b = Text(b, `,"nonce":`, m.Nonce)
	if !m.ReplyTo.IsZero() {
		b = ID(append(b, `,"reply_to":`...), m.ReplyTo)
	}
	if m.EditedAt != 0 {
		b = Time(append(b, `,"edited_at":`...), m.EditedAt)
	}
	b = Flag(b, `,"deleted":`, m.Deleted)
	if len(m.Reactions) > 0 {
		b = List(append(b, `,"reactions":`...), m.Reactions, reaction)
	}
	if len(m.Files) > 0 {
		b, err = Any(append(b, `,"attachments":`...), m.Files)
	}
	if len(m.Mentions) > 0 {
		b = List(append(b, `,"mentions":`...), m.Mentions, OptionalID)
	}
	b = Flag(b, `,"everyone":`, m.Everyone)
	if len(m.Data) > 0 && err == nil {
		b, err = Any(append(b, `,"data":`...), m.Data)
	}
	b = Flag(b, `,"thread_only":`, m.ThreadOnly)
	if t := m.Thread; t != nil {
		b = Number(b, `,"thread":{"replies":`, t.Replies)
		b = ID(append(b, `,"last":{"id":`...), t.Last.ID)
		b = Time(append(b, `,"at":`...), t.Last.At)
		b = append(List(append(b, `},"participants":`...), t.Participants, OptionalID), '}')
	}
	b = Flag(b, `,"system":`, m.System)
	b = Text(b, `,"stream":`, string(m.Stream))
	if b = Text(b, `,"event":`, m.Event); m.MentionCount != 0 {
		b = Number(b, `,"mention_count":`, m.MentionCount)
	}
	b = Text(b, `,"sub":`, m.Subject)
	return append(b, '}'), err
}

func reaction(b []byte, r *engine.ReactionCount) []byte {
	b = Number(String(append(b, `{"emoji":`...), r.Emoji), `,"count":`, r.Count)
	return append(strconv.AppendBool(append(b, `,"me":`...), r.Me), '}')
}

// Messages appends an array of messages.
func Messages(b []byte, list []engine.Message) ([]byte, error) { return TryList(b, list, Message) }

// Page appends a page of messages.
func Page(b []byte, p *engine.Page) ([]byte, error) {
	b, err := Messages(append(b, `{"items":`...), p.Items)
	b = OptionalID(append(b, `,"prev":`...), p.Prev)
	return append(OptionalID(append(b, `,"next":`...), p.Next), '}'), err
}

// User appends a user.
func User(b []byte, u *engine.User) []byte {
	b = ID(append(b, `{"id":`...), u.ID)
	b = String(append(b, `,"username":`...), u.Username)
	b = String(append(b, `,"display_name":`...), u.DisplayName)
	b = String(append(b, `,"role":`...), u.Role)
	b = strconv.AppendBool(append(b, `,"bot":`...), u.Bot)
	b = Text(b, `,"avatar":`, u.Avatar)
	return append(Text(b, `,"sub":`, u.Subject), '}')
}

// Member appends a member of a room.
func Member(b []byte, m *engine.Member) []byte {
	b = User(b, &m.User)
	b = String(append(b[:len(b)-1], `,"room_role":`...), m.RoomRole.String())
	b = Text(b, `,"status":`, string(m.Status))
	return append(Text(b, `,"group":`, m.Group), '}')
}
