package slack

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/text/markup"
	"github.com/klatch-chat/klatch/internal/text/shortcodes"
)

type message struct {
	Subtype  string `json:"subtype"`
	TS       string `json:"ts"`
	ThreadTS string `json:"thread_ts"`

	User       string  `json:"user"`
	Profile    profile `json:"user_profile"`
	Bot        string  `json:"bot_id"`
	BotProfile profile `json:"bot_profile"`
	Username   string  `json:"username"` // of a bot
	Comment    struct {
		User string `json:"user"`
	} `json:"comment"` // on a file

	Text        string         `json:"text"`
	ClientID    string         `json:"client_msg_id"` // set if a person typed it
	Blocks      jsontext.Value `json:"blocks"`
	Attachments []any          `json:"attachments"`
	Files       []file         `json:"files"`
	File        *file          `json:"file"` // before 2018

	Edited    jsontext.Value `json:"edited"`
	PinnedTo  []string       `json:"pinned_to"`
	Reactions []struct {
		Name  string   `json:"name"`
		Users []string `json:"users"`
		Count int      `json:"count"`
	} `json:"reactions"`
}

// notMessages has the reason to leave out a subtype. All others are imported if they have content.
var notMessages = func() map[string]string {
	reasons := map[string]string{}
	for reason, subtypes := range map[string]string{
		"is a notice that somebody joined or left": `channel_join channel_leave group_join group_leave
			app_conversation_join app_conversation_leave joiner_notification joiner_notification_for_inviter`,
		"is a notice of a change to the room": `channel_topic channel_purpose channel_name channel_archive channel_unarchive
			group_topic group_purpose group_name group_archive group_unarchive channel_convert_to_private
			channel_convert_to_public channel_posting_permissions channel_canvas_updated tabbed_canvas_updated
			pinned_item unpinned_item bot_add bot_remove bot_enable bot_disable`,
		// These have text that its author withdrew, or that another record has.
		"is the record of an edit or a deletion": "message_changed message_deleted message_replied",
	} {
		for subtype := range strings.FieldsSeq(subtypes) {
			reasons[subtype] = reason
		}
	}
	return reasons
}()

func (r *reader) readFolder(f *folder) error {
	for _, day := range f.days {
		var err error
		if f.room == nil {
			err = r.skipList(day, record.KindMessage, f.heldBack, f.name)
		} else {
			err = readList(r, day, record.KindMessage, func(at record.Place, m *message) error { return r.readMessage(at, m, f.room) })
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (r *reader) readMessage(at record.Place, m *message, in *room) error {
	skip := func(reason, detail string) error {
		reactions := 0
		for _, reaction := range m.Reactions {
			reactions += max(1, len(reaction.Users))
		}
		return record.SkipMessage(r.sink, at, reason, detail, reactions, len(m.Files))
	}
	if reason := notMessages[m.Subtype]; reason != "" {
		return skip(reason, m.Subtype)
	}
	out := record.Message{Place: at, Ref: refOf(m.TS), Room: in.Key, Author: r.authorOf(m), Edited: m.Edited.Kind() == '{'}
	switch {
	case out.Key == "":
		return skip("has no time", "ts must be seconds since 1970")
	case out.Author == "":
		return skip("has no author", "")
	}
	forwarded := forwardedFiles(m.Attachments)
	blocks := m.blocks()
	if err := r.dropParts(at, m, blocks); err != nil {
		return err
	}
	out.Text = r.textOf(m, blocks, in)
	if m.File != nil && m.Subtype != "file_comment" && len(m.Files) == 0 {
		m.Files = []file{*m.File}
	}
	for _, f := range m.Files {
		r.addFile(&out, f)
		out.Pinned = in.claimPin(f.ID) || out.Pinned
	}
	for _, f := range forwarded {
		if f.ID == "" || !slices.ContainsFunc(m.Files, func(own file) bool { return own.ID == f.ID }) {
			r.addFile(&out, f)
		}
	}
	if out.Text == "" && len(out.Files) == 0 {
		return skip("has no text or files", m.Subtype)
	}
	if parent := refOf(m.ThreadTS); parent.Key != out.Key && parent.Key != "" {
		out.Parent, out.Broadcast = parent, m.Subtype == "thread_broadcast" || m.Subtype == "reply_broadcast"
	}
	out.Pinned = in.claimPin(m.TS) || out.Pinned || len(m.PinnedTo) > 0
	if err := r.addReactions(&out, m); err != nil {
		return err
	}
	if err := r.introduce(at, out.Author, m); err != nil {
		return err
	}
	return r.sink.Message(out)
}

// claimPin reports whether the room's list of pins has an id, and notes that it was found.
func (rm *room) claimPin(id string) bool {
	_, pinned := rm.pins[id]
	if pinned {
		rm.pins[id] = true
	}
	return pinned
}

// refOf reads a ts, which is both a time and an id within a room. It returns zero for a malformed one.
func refOf(ts string) record.Ref {
	whole, fraction, _ := strings.Cut(ts, ".")
	seconds, err := strconv.ParseUint(whole, 10, 33)
	micros, fractionErr := strconv.ParseUint((fraction + "000000")[:6], 10, 32)
	if err != nil || fractionErr != nil || seconds == 0 {
		return record.Ref{}
	}
	if len(fraction) != 6 {
		ts = fmt.Sprintf("%d.%06d", seconds, micros)
	}
	return record.Ref{Time: time.Unix(int64(seconds), int64(micros)*1000).UTC(), Key: ts}
}

// hasAlias reports whether a bot has posted under another name than its own, as bridges and webhooks do.
func (r *reader) hasAlias(m *message) bool {
	return m.Bot != "" && m.Username != "" && (m.User == "" || m.Subtype == "bot_message") &&
		!strings.EqualFold(m.Username, m.BotProfile.Name) && !strings.EqualFold(m.Username, r.usernames[r.botUsers[m.Bot]])
}

func (r *reader) authorOf(m *message) string {
	switch key := cmp.Or(m.User, m.Comment.User, r.botUsers[m.Bot], m.Bot); {
	case r.hasAlias(m):
		return m.Bot + ":" + strings.ToLower(m.Username)
	case key != "":
		return key
	case m.Username != "":
		return "bot:" + m.Username
	case m.Subtype == "tombstone":
		return slackbot
	}
	return ""
}

// introduce sends an author that no list has, if the message describes them.
func (r *reader) introduce(at record.Place, key string, m *message) error {
	if _, known := r.usernames[key]; known {
		return nil
	}
	switch p := m.Profile; {
	case key == slackbot:
		return r.sendPerson("", record.Person{Place: at, Key: key, Username: "slackbot", Name: "Slackbot"})
	case r.hasAlias(m):
		return r.sendPerson("", record.Person{Place: at, Key: key, Shared: r.identity("", m.Bot), Username: m.Username, Name: m.Username, Bot: true})
	case p != profile{} && key == m.User:
		return r.sendPerson(p.Team, record.Person{Place: at, Key: key, Username: p.Name, Name: cmp.Or(p.RealName, p.DisplayName), Outsider: true, Disabled: true})
	case m.Subtype == "bot_message" || m.User == "" && m.Comment.User == "":
		name := cmp.Or(m.BotProfile.Name, m.Username, "bot")
		return r.sendPerson("", record.Person{Place: at, Key: key, Username: name, Name: name, Bot: true})
	}
	return nil
}

// blocks returns nil for a typed message whose text has the same content: one block with one section of plain text.
func (m *message) blocks() (list []any) {
	plain := m.ClientID != "" && m.Text != "" && !strings.ContainsAny(m.Text, "*_~`<>&:@•\n\\]") && !strings.ContainsAny(m.Text[:1], " -#0123456789") &&
		bytes.Count(m.Blocks, []byte(`"type"`)) <= 3 && bytes.Contains(m.Blocks, []byte(`"rich_text_section"`))
	if len(m.Blocks) > 0 && !plain {
		_ = json.Unmarshal(m.Blocks, &list, lenient) // without them, the text is used
	}
	return list
}

// dropParts removes the previews from a message, and reports them and all else that its text will lack.
func (r *reader) dropParts(at record.Place, m *message, blocks []any) (err error) {
	all := len(m.Attachments)
	m.Attachments = slices.DeleteFunc(m.Attachments, isPreview)
	for range all - len(m.Attachments) {
		err = cmp.Or(err, r.sink.Skip(at, record.KindOther, record.Preview, ""))
	}
	for _, kind := range markup.Omitted(blocks, m.Attachments) {
		err = cmp.Or(err, r.sink.Skip(at, record.KindOther, record.NeedsApp, kind))
	}
	return err
}

func (r *reader) textOf(m *message, blocks []any, in *room) string {
	if m.Subtype == "tombstone" { // a deleted message, which stays as the start of its thread
		return "_This message was deleted._"
	}
	removeMarks(blocks)
	removeMarks(m.Attachments)
	return markup.Slack(record.Plain(m.Text), blocks, m.Attachments, func(sign, id, label string) (string, bool) {
		if sign == "@" {
			return record.Mention(id), id != ""
		}
		return r.channelName(id, label, in)
	})
}

// isPreview reports whether Slack made an attachment from a link. A forwarded message is not a preview.
func isPreview(attachment any) bool {
	a, _ := attachment.(map[string]any)
	return a["is_share"] != true && (a["from_url"] != nil || a["original_url"] != nil || a["app_unfurl_url"] != nil)
}

// removeMarks applies record.Plain to the strings in decoded JSON. It changes lists and objects in place.
func removeMarks(decoded any) any {
	switch v := decoded.(type) {
	case string:
		if plain := record.Plain(v); len(plain) < len(v) {
			return plain
		}
	case []any:
		for i := range v {
			v[i] = removeMarks(v[i])
		}
	case map[string]any:
		for name, field := range v {
			v[name] = removeMarks(field)
		}
	}
	return decoded
}

func (r *reader) addReactions(out *record.Message, m *message) error {
	for _, reaction := range m.Reactions {
		emoji, ok := shortcodes.Emoji(reaction.Name)
		if !ok {
			name, _, _ := strings.Cut(reaction.Name, "::")
			emoji = ":" + name + ":"
		}
		for _, person := range reaction.Users {
			out.Reactions = append(out.Reactions, record.Reaction{Person: person, Emoji: emoji})
		}
		if unnamed := reaction.Count - len(reaction.Users); unnamed > 0 {
			detail := fmt.Sprintf("%d of %s", unnamed, emoji)
			if err := r.sink.Skip(out.Place, record.KindReaction, "is by people that the export does not name", detail); err != nil {
				return err
			}
		}
	}
	return nil
}
