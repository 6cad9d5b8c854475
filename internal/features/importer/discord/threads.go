package discord

import (
	"cmp"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/text/markup"
)

// A thread has the id of the message that it began with. That message is missing if it was deleted, is older than
// the export, or never existed. The title then becomes a message of its own.

// titleBot is the author of a title if the export does not say who began the thread.
var titleBot = user{Name: "Discord", Bot: true}

func (c *channel) title() string { return markup.Bold(record.Plain(cmp.Or(c.Name, "Thread"))) }

func (r *reader) lacksRoot(c *channel) bool {
	root, exported := r.messages[c.ID]
	return c.isThread() && c.first != 0 && (!exported || root.isMissing())
}

func (r *reader) titleAuthor(thread *channel) user {
	if starter, known := r.starters[thread.ID]; known {
		return starter
	}
	return titleBot
}

func (r *reader) titleRef(thread *channel) record.Ref {
	at := min(thread.ID.millis(), r.messages[thread.first].millis)
	return record.Ref{Time: time.UnixMilli(at).UTC(), Key: "title:" + thread.ID.String()}
}

// sendTitle sends the stand-in for a thread's first message. Earlier versions used its first reply for that.
func (r *reader) sendTitle(thread *channel) error {
	return r.sink.Message(record.Message{
		Place: thread.place, Ref: r.titleRef(thread), Room: thread.room(), Author: r.titleAuthor(thread).key(),
		Text: thread.title(), Title: thread.title(), StandIn: true, Aliases: []record.Ref{r.ref(thread.ID), r.ref(thread.first)},
	})
}

// placeInThread says what a message replies to, and gives it the title of the thread that it begins.
func (r *reader) placeInThread(out *record.Message, m *message, in *channel) {
	if m.isReply(in.ID) {
		out.Quote = r.ref(m.Reference.Message)
	}
	if !in.isThread() {
		out.Parent, out.Broadcast = out.Quote, out.Quote.Key != ""
	} else if m.ID != in.ID {
		out.Parent, out.OtherParent = r.ref(in.ID), r.titleRef(in)
	}
	if thread := r.channels[m.ID]; thread != nil && thread.isThread() && thread.room() == in.room() {
		out.Title, out.Text = thread.title(), strings.TrimSpace(thread.title()+"\n"+out.Text)
	}
}
