package admin

import (
	"net/url"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

// selectFlags are the flags that select messages.
func selectFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "user", Usage: "messages of `USER`"},
		&cli.StringFlag{Name: "room", Usage: "messages in `ROOM`"},
		&cli.StringFlag{Name: "after", Usage: "messages since `TIME`: 2026-01-31, 2026-01-31T12:00:00Z, or how long ago: 12h, 30d"},
		&cli.StringFlag{Name: "before", Usage: "messages before `TIME`, in the same form"},
	}
}

func messageListCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "list", Usage: "list messages by user, room or time, oldest first",
		Description: "Lists the messages that match all given flags, room by room. The operator sees all rooms, an administrator (--url) those that they may read.\n\n" +
			"Examples:\n   klatch admin message list --room general --user mallory --after 1d\n   klatch admin message list --room general --after 2h --limit 20",
		Flags: append(selectFlags(),
			&cli.IntFlag{Name: "limit", Usage: "list at most `N`; 0 is all"},
			&cli.StringFlag{Name: "cursor", Usage: "continue at a `CURSOR`: the value of next in the output of --json"}),
	}, func(e *adminCommand) error {
		in, err := purgeOf(e, time.UTC)
		if err != nil {
			return err
		}
		list := collection("messages").naming("user", in.User).naming("room", in.Room)
		list.search = in.query()
		return writeList(e, list, messageColumns(e, func(m *engine.Message) *engine.Message { return m }))
	})
}

// query returns the selection as the parameters of a read.
func (p purgeRequest) query() url.Values {
	q := url.Values{"until": {p.Before.Std().Format(time.RFC3339Nano)}}
	if p.After != 0 {
		q.Set("since", p.After.Std().Format(time.RFC3339Nano))
	}
	if p.User != "" {
		q.Set("user", p.User)
	}
	if p.Room != "" {
		q.Set("room", p.Room)
	}
	return q
}

// messageColumns are the columns of lists whose items hold a message.
func messageColumns[T any](e *adminCommand, message func(*T) *engine.Message) []terminal.Column[T] {
	column := func(title string, cell func(*engine.Message) string) terminal.Column[T] {
		return terminal.Column[T]{Title: title, Cell: func(v *T) string { return cell(message(v)) }}
	}
	return []terminal.Column[T]{
		column("ID", func(m *engine.Message) string { return m.ID.String() }),
		column("AT", func(m *engine.Message) string { return timeText(m.At) }),
		column("ROOM", func(m *engine.Message) string { return e.roomName(m.Room) }),
		column("USER", func(m *engine.Message) string { return e.userName(m.User) }),
		column("BODY", func(m *engine.Message) string { return terminal.Clipped(m.Body) }),
	}
}

// userName returns the username of an account, or its id if it has none any more. The API's lists
// have only ids.
func (e *adminCommand) userName(id engine.ID) string {
	return e.nameOf("user", id, func() (string, error) {
		account := resource("user", id.String())
		if e.node.rest.Token != "" { // it may be a moderator's, who cannot read /admin/users
			account.path = "/users/" + id.String()
		}
		u, err := fetch[engine.User](e, account)
		return u.Username, err
	})
}

// roomName returns the name of a room, or its id if it has none.
func (e *adminCommand) roomName(id engine.ID) string {
	return e.nameOf("room", id, func() (string, error) {
		r, err := fetch[adminRoom](e, resource("room", id.String()))
		return r.Name, err
	})
}

func (e *adminCommand) nameOf(kind string, id engine.ID, ask func() (string, error)) string {
	key := kind + id.String()
	name, known := e.names[key]
	if !known {
		var err error
		if name, err = ask(); err != nil || name == "" {
			name = id.String()
		}
		e.names[key] = name
	}
	return name
}
