package transcript

import (
	"cmp"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/document"
	"github.com/klatch-chat/klatch/internal/text/markup"
)

const quoteLength = 120 // characters

// quote returns the quotation above a reply; an empty one if the transcript lacks that message. The converter's
// own would hide deleted messages and the names of deleted accounts, which a transcript may have.
func (c *conversation) quote(reply *engine.Message) (*document.Quote, error) {
	if reply.ReplyTo.IsZero() {
		return nil, nil
	}
	m, err := c.readInPeriod(document.QuotedBy(reply))
	if err != nil {
		return nil, err
	}
	if m == nil || !c.wants(m) {
		return &document.Quote{}, nil
	}
	author, err := c.personOf(m.User)
	if err != nil {
		return nil, err
	}
	quote := &document.Quote{Author: cmp.Or(author.name, author.username, author.handle())}
	if c.page.has(m.ID) {
		quote.URL = "#" + document.Anchor(m.ID)
	}
	if !m.Deleted {
		quote.Excerpt = excerptOf(m)
		return quote, nil
	}
	d, err := c.store.Deletion(m.Room, m.ID)
	if err != nil {
		return nil, err
	}
	quote.Excerpt = "[deleted message] " + excerptOf(&d.Message)
	return quote, nil
}

func excerptOf(m *engine.Message) string {
	summary := markup.Summary(m.Body, quoteLength)
	if summary == "" && len(m.Files) > 0 {
		return m.Files[0].Name
	}
	return summary
}
