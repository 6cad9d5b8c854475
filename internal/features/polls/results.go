package polls

import (
	"context"
	"slices"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/feature"
)

const maxNamed = 20 // voters of one option

// Poll is a poll with its results, without the votes of users whom the reader blocks.
type Poll struct {
	Question string       `json:"question"`
	Options  []PollOption `json:"options"`
	Multiple bool         `json:"multiple"` // a vote may have several options
	Closed   bool         `json:"closed"`
	Voters   int          `json:"voters"`
	Version  string       `json:"version"` // changes with the text; votes for another version do not count
}

// PollOption is one answer of a poll.
type PollOption struct {
	Text  string      `json:"text"`
	Votes int         `json:"votes"`
	Me    bool        `json:"me"`    // the reader has chosen it
	Users []core.User `json:"users"` // at most 20 of its voters, in order of id
}

// messageRecords is an optional interface of a store. Without it a poll costs the votes of its whole room.
type messageRecords interface {
	MessageRecords(room, message core.ID, typ string) ([]core.RecordSet, error)
}

func entriesOf(store core.FullStore, room, message core.ID) ([]core.RecordSet, error) {
	if s, ok := store.(messageRecords); ok {
		return s.MessageRecords(room, message, entries.Name)
	}
	all, err := store.Records(room, entries.Name)
	return slices.DeleteFunc(slices.Clone(all), func(r core.RecordSet) bool { return r.Message != message }), err
}

func results(_ context.Context, c *feature.Call, _ feature.None) (Poll, error) {
	_, b, err := read(c)
	if err != nil {
		return Poll{}, err
	}
	blocked, err := c.Engine.BlocksOf(c.Who.User)
	if err != nil {
		return Poll{}, err
	}
	stored, err := entriesOf(c.Engine.Store(), c.Room, c.Message)
	if err != nil {
		return Poll{}, err
	}
	p, voters := Poll{Question: b.question, Multiple: b.multiple, Version: b.version}, map[int][]core.ID{}
	for _, r := range stored {
		v, _, err := entries.Decode(nil, &r)
		if err != nil {
			return Poll{}, err
		}
		p.Closed = p.Closed || r.Key == closedKey
		if user, err := core.ParseID(r.Key); err == nil && v.Version == b.version && !blocked.Has(user) {
			p.Voters++
			for _, i := range v.Options {
				voters[i] = append(voters[i], user)
			}
		}
	}
	for i, text := range b.options {
		ids := voters[i]
		users, err := c.Engine.UsersIn(c.Who, c.Room, slices.Clone(ids[:min(len(ids), maxNamed)]))
		if err != nil {
			return Poll{}, err
		}
		p.Options = append(p.Options, PollOption{text, len(ids), slices.Contains(ids, c.Who.User), append([]core.User{}, users...)})
	}
	return p, nil
}
