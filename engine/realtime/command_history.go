package realtime

import (
	"fmt"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/people"
)

func (c *connection) history(f *frame) (any, error) {
	room, err := c.room(f)
	if err != nil {
		return nil, err
	}
	r, err := f.pageRange()
	if err != nil {
		return nil, err
	}
	root, err := optional("thread", f.Thread)
	var page engine.Page
	if r.Collapsed = f.Collapsed; err == nil && root.IsZero() {
		page, err = c.handler.engine.History(f.who, room, r)
	} else if err == nil {
		page, err = c.handler.engine.Replies(f.who, room, root, r)
	}
	if err != nil {
		return nil, err
	}
	if page.Items == nil {
		page.Items = []engine.Message{} // an array in every format, never null
	}
	users, err := c.handler.engine.UsersIn(f.who, room, people.AuthorsOf(page.Items))
	if err != nil {
		return nil, err
	}
	return &historyAck{typeAck, f.Ref, page.Items, page.Prev, page.Next, users}, nil
}

// pageRange parses which page of a room is requested.
func (f *frame) pageRange() (r engine.Range, err error) {
	set := 0
	for _, at := range []struct {
		field, text string
		id          *engine.ID
	}{{"before", f.Before, &r.Before}, {"after", f.After, &r.After}, {"around", f.Around, &r.Around}} {
		if *at.id, err = optional(at.field, at.text); err != nil {
			return r, err
		}
		if at.text != "" {
			set++
		}
	}
	if set > 1 {
		return r, invalid("before", "malformed", "give one of before, after and around")
	}
	r.Limit, err = f.pageLimit()
	return r, err
}

func (f *frame) pageLimit() (int, error) {
	switch {
	case f.Limit == nil:
		return historyLimit, nil
	case *f.Limit < 1 || *f.Limit > engine.MaxPage:
		return 0, invalid("limit", "malformed", fmt.Sprintf("limit must be 1 to %d", engine.MaxPage))
	}
	return *f.Limit, nil
}
