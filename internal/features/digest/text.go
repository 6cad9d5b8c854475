package digest

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/text/markup"
)

const maxExcerpt = 300 // characters

// list returns the lines of all items.
func (s *sweep) list(reader *engine.Identity, items []item) (string, error) {
	var list strings.Builder
	for _, m := range items {
		entry, err := s.entry(reader, m.Subject)
		if err != nil {
			return "", err
		}
		list.WriteString(entry)
	}
	return list.String(), nil
}

// count says how many messages are not listed, as "7" or "95+"; "" if all are.
func (s *selection) count() string {
	switch {
	case s.more == 0:
		return ""
	case s.atLeast:
		return strconv.Itoa(s.more) + "+"
	}
	return strconv.Itoa(s.more)
}

// entry returns the lines of one message.
func (s *sweep) entry(reader *engine.Identity, m *notify.Subject) (string, error) {
	content := m.Content
	quoted := ""
	if comment, original, ok := notify.SplitForward(content.Body, s.mailer.PageURL); ok {
		if quoted = s.quotation(reader, original); quoted != "" {
			content.Body = comment
		}
	}
	if text := excerpt(&content); text != "" {
		quoted = "> " + text + "\n" + quoted
	}
	author, err := s.authorOf(reader, &content)
	return fmt.Sprintf("%s\n%s%s/#/room/%s/%s\n\n", heading(author, m.InRoom), quoted, s.mailer.PageURL, m.Room, m.Message), err
}

// quotation returns the original of a forward. It returns "" alike for one that is missing and one that
// the reader may not see.
func (s *sweep) quotation(reader *engine.Identity, original engine.MessageRef) string {
	m, err := s.Message(reader, original.Room, original.Message)
	if err != nil || m.Deleted {
		return ""
	}
	room, err1 := s.Store().Room(original.Room)
	author, err2 := s.authorOf(reader, &m)
	blocked, err3 := s.Store().Blocked(reader.User, m.User)
	if engine.FirstError(err1, err2, err3) != nil || blocked {
		return ""
	}
	return fmt.Sprintf(">> %s\n>> %s\n", heading(author, room), excerpt(&m))
}

func (s *sweep) authorOf(reader *engine.Identity, m *engine.Message) (engine.User, error) {
	shown, err := s.UsersIn(reader, m.Room, []engine.ID{m.User})
	return append(shown, engine.User{})[0], err // the account may not have arrived yet
}

// heading begins with the username, which nobody else can choose.
func heading(author engine.User, room engine.Room) string {
	text := "@" + cmp.Or(author.Username, "?")
	if author.DisplayName != "" {
		text += " (" + author.DisplayName + ")"
	}
	if !room.Direct {
		text += " · " + cmp.Or(room.Title, "#"+room.Name)
	}
	return oneLine(text)
}

func excerpt(m *engine.Message) string {
	text := markup.Summary(m.Body, maxExcerpt)
	for _, f := range m.Files {
		text += " [" + f.Name + "]"
	}
	return oneLine(text)
}

// oneLine keeps a user's text from looking like a line of the server's.
func oneLine(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	short := engine.ShownText(text, maxExcerpt)
	if len(short) < len(text) {
		short += "…"
	}
	return short
}
