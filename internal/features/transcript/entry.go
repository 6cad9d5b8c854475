package transcript

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/archive"
	"github.com/klatch-chat/klatch/internal/features/document"
	"github.com/klatch-chat/klatch/internal/features/polls"
)

var messageColumns = []string{
	"time", "utc_offset", "conversation", "username", "name", "kind", "text", "files", "reactions", "edited", "deleted", "deleted_by",
	"message_id", "reply_to", "user_id", "room_id", "page", "data",
}

// The values of the column kind.
const (
	kindMessage   = "message"
	kindDeleted   = "deleted message"
	kindEarlier   = "earlier version"
	kindStreamed  = "streamed text" // it was replaced or deleted before it was stored
	kindData      = "earlier data"
	kindLinked    = "linked message"  // the original of a forward
	kindExpired   = "expired message" // a hold has kept it
	kindAnswer    = "answer"          // to an ask
	kindContinued = "continued"       // the text of the row above
)

// The store has only the present votes and reactions of a message. Finding removed ones would need a scan of the log.
const (
	removedVotes = "Votes and reactions are as they stood at the export. Those that were changed or withdrawn are missing, " +
		"and so may be those of deleted and banned accounts."
	whereRemovedVotesAre = `Until they are erased, the server's operator finds them with "klatch admin export --everything".`
)

// entry is a message with what the transcript says about it.
type entry struct {
	engine.Message
	author    person
	reactions string
	deletedAt engine.Time
	deletedBy string // "" if the event names nobody

	room        room
	expired     *engine.CopiedContent // nil: the room still has it
	ask         *polls.AskHistory     // nil for other messages
	linkedBy    engine.ID             // the message of the conversation that links to this one; zero for its own messages
	texts, data versions              // nil unless the request has everything
	links       []engine.MessageRef   // of the versions that have been added
}

func (e *entry) kind() string {
	switch {
	case !e.linkedBy.IsZero():
		return kindLinked
	case e.deletedAt != 0:
		return kindDeleted
	case e.expired != nil:
		return kindExpired
	}
	return kindMessage
}

// gone reports whether a deletion has removed the entry's votes and present data.
func (e *entry) gone() bool { return e.deletedAt != 0 || e.room.deleted != 0 }

func (e *entry) setData(value string) {
	e.Data = nil
	if value != "" && value != "null" {
		e.Data = []byte(value)
	}
}

// filePath returns the path of one of the entry's files within the folder of the conversation. Each link has
// its own copy, because a zip must not have a name twice.
func (e *entry) filePath(index int) string {
	path := archive.FilePath(&e.Message, index)
	if e.linkedBy.IsZero() {
		return path
	}
	return strings.Replace(path, "/", "/"+e.linkedBy.String()+"-", 1)
}

// row is the cells that differ between the rows of one message.
type row struct {
	at                                               engine.Time
	kind, text                                       string
	files, reactions, edited, deleted, deleter, data string
}

// add adds a message with its files and earlier versions, unless the request leaves it out.
func (c *conversation) add(m *engine.Message) error {
	if !c.wants(m) {
		return nil
	}
	e, err := c.readEntry(c.room, m)
	if err != nil {
		return err
	}
	return c.addWithLinks(e)
}

func (c *conversation) addEntry(e *entry) error {
	if err := c.makeSpace(); err != nil {
		return err
	}
	if err := c.readAnswers(e); err != nil {
		return err
	}
	shown, err := c.show(e)
	if err != nil {
		return err
	}
	files, err := c.addFiles(e, shown.Files)
	if err != nil {
		return err
	}
	c.page.entries = append(c.page.entries, shown)
	c.page.bytes += len(e.Body) + len(shown.Note) + len(files)
	c.page.noteTime(cmp.Or(e.linkedBy, e.ID).Time())
	if e.linkedBy.IsZero() {
		c.page.messages++
		c.contents.Messages++
	}
	e.noteLinks(e.Body)

	r := row{
		at: e.At, kind: e.kind(), text: e.Body, files: files, reactions: e.reactions,
		edited: c.timeText(e.EditedAt), deleted: c.timeText(e.deletedAt), deleter: e.deletedBy, data: string(e.Data),
	}
	if err := c.addRow(e, r); err != nil {
		return err
	}
	if err := c.addAnswers(e); err != nil {
		return err
	}
	if !c.everything {
		return nil
	}
	return c.addVersions(e)
}

// readEntry completes a message. A deleted one gets back what is still stored of it.
func (c *conversation) readEntry(in room, m *engine.Message) (*entry, error) {
	e := &entry{Message: *m, room: in}
	if m.Deleted {
		d, err := c.store.Deletion(m.Room, m.ID)
		if err != nil {
			return nil, err
		}
		e.Message = d.Message
		e.Stream = ""
		e.deletedAt = d.At
		e.deletedBy, err = c.deleter(d)
		if err != nil {
			return nil, err
		}
	}
	c.engine.FillStream(&e.Message)
	if err := c.findVersions(e); err != nil {
		return nil, err
	}
	var err error
	e.author, err = c.personOf(m.User)
	if err != nil {
		return nil, err
	}
	e.reactions, err = c.reactionsTo(&e.Message)
	if err != nil {
		return nil, err
	}
	return e, nil
}

// findVersions prepares the lists of an entry's earlier texts and data.
func (c *conversation) findVersions(e *entry) error {
	if !c.everything {
		return nil
	}
	e.texts = listed(nil)
	if e.EditedAt != 0 {
		e.texts = engine.EachReplacedText(c.ctx, c.store, e.Room, e.ID)
	}
	e.data = c.store.DataVersions(e.Room, e.ID)
	if !e.gone() {
		return nil
	}
	for version, err := range e.data { // the store shows the data of the post
		if err := engine.FirstError(err, c.out.Pace()); err != nil {
			return err
		}
		e.setData(version.Body)
	}
	return nil
}

// show returns the entry as a page has it.
func (c *conversation) show(e *entry) (document.Message, error) {
	shown, err := c.converter.Message(&e.Message)
	if err != nil {
		return document.Message{}, err
	}
	for i := range shown.Files {
		shown.Files[i].URL = e.filePath(i)
		if shown.Files[i].ImageURL != "" {
			shown.Files[i].ImageURL = e.filePath(i)
		}
	}
	var notes []string
	if e.linkedBy.IsZero() {
		shown.Quote, err = c.quote(&e.Message)
		if err != nil {
			return document.Message{}, err
		}
	} else {
		shown.Quote = nil
		notes = append(notes, fmt.Sprintf("Message %s forwards or links to this message of %s, room %s. Clients showed it there to those who could read that room.",
			e.linkedBy, e.room.label(), e.Room))
	}
	if e.expired != nil {
		notes = append(notes, "It has expired, and a hold has kept it.")
	}
	switch {
	case shown.Poll == nil:
	case e.expired != nil && (!e.gone() || len(e.expired.Records) > 0):
		if err := setKeptVotes(shown.Poll, e.expired); err != nil {
			return document.Message{}, err
		}
		notes = append(notes, "Votes and reactions are as they stood when it expired.")
	case e.gone(): // totals of zero would be false
		shown.Poll = nil
		shown.Body, err = c.converter.Text(e.Body)
		if err != nil {
			return document.Message{}, err
		}
		notes = append(notes, "This was a poll, and its votes were deleted with it. "+whereRemovedVotesAre)
	default:
		notes = append(notes, removedVotes+" "+whereRemovedVotesAre)
	}
	askNote, err := c.askNote(e)
	if err != nil {
		return document.Message{}, err
	}
	if askNote != "" {
		notes = append(notes, askNote)
	}
	if shown.Author.Deleted {
		shown.Author.Username = e.author.username
		shown.Author.Name = cmp.Or(e.author.name, e.author.username, shown.Author.Name)
		notes = append(notes, "The author's account is deleted.")
	}
	if e.deletedAt != 0 {
		shown.Deleted = true
		shown.DeletedAt = e.deletedAt.Std()
		notes = append(notes, e.deletionNote())
	}
	if strings.TrimSpace(e.Body) == "" && len(e.Files) == 0 && e.gone() {
		notes = append(notes, "Its content is no longer stored.")
	}
	if e.reactions != "" {
		notes = append(notes, "Reactions: "+e.reactions)
	}
	shown.Note = strings.Join(notes, " ")
	return shown, nil
}

// deleter names the account that deleted a message, or returns "". An event without an account need not be the
// operator's: jobs write the same for a ban and for the deletion of one's own account, and so do imports.
func (x *export) deleter(d engine.Deletion) (string, error) {
	if d.By.IsZero() {
		return "", nil
	}
	p, err := x.readPerson(d.By)
	if err != nil {
		return "", err
	}
	return p.String(), nil
}

func (e *entry) deletionNote() string {
	if e.deletedBy == "" {
		return "The deletion does not record who caused it."
	}
	return "Deleted by " + e.deletedBy + "."
}

// addFiles copies an entry's files, and marks those that are missing. It returns a line for each, as SHA256SUMS has it.
func (c *conversation) addFiles(e *entry, shown []document.File) (string, error) {
	var lines []string
	for i, f := range e.Files {
		path := archive.RoomFolder(c.room.ID) + e.filePath(i)
		whole, err := c.out.AddFile(path, f.Hash)
		if err != nil {
			return "", err
		}
		line := hex.EncodeToString(f.Hash[:]) + "  " + path
		c.contents.Files++
		if !whole {
			shown[i].Missing = true
			c.contents.MissingFiles++
			line += " (could not be read)"
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n"), nil
}

// addVersions adds the earlier texts and data of the page's last entry. They continue on further pages if they fill it.
func (c *conversation) addVersions(e *entry) error {
	streamed, err := c.streamedTexts(e)
	if err != nil {
		return err
	}
	for text, err := range e.texts {
		if err != nil {
			return err
		}
		if err := c.addVersion(e, row{at: text.At, kind: kindEarlier, text: text.Body}); err != nil {
			return err
		}
	}
	for _, text := range streamed {
		if err := c.addVersion(e, row{at: text.At, kind: kindStreamed, text: text.Body}); err != nil {
			return err
		}
	}
	return c.addDataVersions(e)
}

// addDataVersions adds the values that the entry's data had before the one in its own row.
func (c *conversation) addDataVersions(e *entry) error {
	var previous row
	for version, err := range e.data {
		if err != nil {
			return err
		}
		if previous.data != "" {
			if err := c.addVersion(e, previous); err != nil {
				return err
			}
		}
		previous = row{at: version.At, kind: kindData, data: version.Body}
	}
	if previous.data == "" || previous.data == cmp.Or(string(e.Data), "null") {
		return nil
	}
	return c.addVersion(e, previous)
}

func (c *conversation) addVersion(e *entry, r row) error {
	if err := c.out.Pace(); err != nil {
		return err
	}
	if r.kind == kindData { // pages show no data
		return c.addRow(e, r)
	}
	e.noteLinks(r.text)
	const markup = 200 // bytes that a page needs for each version
	if c.page.bytes >= archive.PageBytes {
		last := c.page.entries[len(c.page.entries)-1]
		if err := c.makeSpace(); err != nil {
			return err
		}
		c.page.entries = append(c.page.entries, document.Message{
			ID: last.ID, Author: last.Author, At: last.At, Note: "These are further versions of the last message on the previous page.",
		})
		c.page.noteTime(cmp.Or(e.linkedBy, e.ID).Time())
	}
	last := &c.page.entries[len(c.page.entries)-1]
	last.Versions = append(last.Versions, document.Version{At: r.at.Std(), Body: r.text})
	c.page.bytes += len(r.text) + markup
	return c.addRow(e, r)
}

// addRow adds a row of messageColumns, and further ones if its text exceeds a cell.
func (c *conversation) addRow(e *entry, r row) error {
	at := r.at.Std().In(c.zone)
	replyTo := ""
	if !e.ReplyTo.IsZero() {
		replyTo = e.ReplyTo.String()
	}
	for {
		text, rest := cutCell(r.text)
		err := c.messages.add(
			at.Format(time.DateTime), at.Format("UTC-07:00"), c.label, e.author.username, e.author.name,
			r.kind, text, r.files, r.reactions, r.edited, r.deleted, r.deleter,
			e.ID.String(), replyTo, e.User.String(), e.Room.String(), c.path(), r.data,
		)
		if err != nil || rest == "" {
			return err
		}
		r = row{at: r.at, kind: kindContinued, text: rest}
	}
}
