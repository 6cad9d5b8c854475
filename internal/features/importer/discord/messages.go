package discord

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/text/markup"
	"github.com/klatch-chat/klatch/internal/text/shortcodes"
)

type message struct {
	ID     snowflake `json:"id"`
	Type   string    `json:"type"`
	Time   time.Time `json:"timestamp"`
	Edited string    `json:"timestampEdited"`
	Pinned bool      `json:"isPinned"`
	Author user      `json:"author"`
	content
	Forwarded content `json:"forwardedMessage"`
	Mentions  []user  `json:"mentions"`
	Emoji     []emoji `json:"inlineEmojis"`
	Reference struct {
		Type    string    `json:"type"`
		Channel snowflake `json:"channelId"`
		Message snowflake `json:"messageId"`
	} `json:"reference"`
	Reactions []struct {
		Emoji emoji  `json:"emoji"`
		Count int    `json:"count"`
		Users []user `json:"users"` // older versions have none
	} `json:"reactions"`

	notUTF8 bool // the file has invalid bytes in it
}

type content struct {
	Text        string           `json:"content"`
	Attachments []attachment     `json:"attachments"`
	Embeds      []jsontext.Value `json:"embeds"`
	Stickers    []emoji          `json:"stickers"`
}

func (c *content) isEmpty() bool {
	return strings.TrimSpace(c.Text) == "" && len(c.Attachments)+len(c.Embeds)+len(c.Stickers) == 0
}

type attachment struct {
	ID   snowflake `json:"id"`
	URL  string    `json:"url"` // with --media, a path
	Name string    `json:"fileName"`
}

type emoji struct {
	ID    snowflake `json:"id"` // zero for a standard one
	Name  string    `json:"name"`
	Code  string    `json:"code"`
	Image string    `json:"imageUrl"` // like the URL of an attachment
}

func (e emoji) String() string {
	if e.ID != 0 {
		return ":" + strings.ToLower(e.Name) + ":"
	}
	if full, _ := shortcodes.Emoji(e.Code); strings.ReplaceAll(full, "\uFE0F", "") == e.Name {
		return full // as the page would send it
	}
	return e.Name
}

func (m *message) attachments() []attachment {
	return slices.Concat(m.Attachments, m.Forwarded.Attachments)
}

// written lists the types that are no notices. The exporter has only numbers for the responses to commands.
var written = []string{"Default", "Reply", "19", "20", "23"}

func (m *message) endsPoll() bool { return m.Type == "46" || m.Type == "PollResult" }

// isReply reports whether the reference is that of a reply, which older exports give the type Default. Forwards and
// the posts of followed channels have a reference too.
func (m *message) isReply(in snowflake) bool {
	to := m.Reference
	if m.Type == "Default" {
		return to.Message != 0 && to.Type != "Forward" && m.Forwarded.isEmpty() && cmp.Or(to.Channel, in) == in
	}
	return to.Message != 0 && (m.Type == "Reply" || m.Type == "19")
}

// refusal returns why a message is skipped, if it is.
func (m *message) refusal() string {
	switch {
	case m.ID == 0 || m.Time.IsZero():
		return "has no id or time"
	case !slices.Contains(written, m.Type) && !m.endsPoll():
		return "is a system message"
	case m.Author.ID == 0:
		return "has no author"
	case m.isEmpty() && m.Forwarded.isEmpty():
		return "has no text or files"
	}
	return ""
}

// sendMessages is the second pass.
func (r *reader) sendMessages(h *header) error {
	f, err := open(r.fsys, h.name)
	if err != nil {
		return err
	}
	defer f.Close()
	return f.each(r.ctx, func(at record.Place, m *message) error {
		if m.notUTF8 {
			if err := r.sink.Skip(at, record.KindOther, record.NotUTF8, ""); err != nil {
				return err
			}
		}
		if err := r.sendEmoji(at, m); err != nil {
			return err
		}
		reason, reactions := m.refusal(), 0
		if newest := r.messages[m.ID].in; reason == "" && newest != nil && newest != h && newest.channel.ID == h.channel.ID {
			reason = "is also in a newer file, whose version counts"
		}
		if reason == "" {
			return r.sendMessage(at, m, r.channels[h.channel.ID])
		}
		for _, reaction := range m.Reactions {
			reactions += max(1, len(reaction.Users))
		}
		return record.SkipMessage(r.sink, at, reason, m.Type, reactions, len(m.attachments()))
	}, r.sink.Skip)
}

// sendEmoji sends those custom emoji of a message that --media has saved.
func (r *reader) sendEmoji(at record.Place, m *message) (err error) {
	used := m.Emoji
	for _, reaction := range m.Reactions {
		used = append(used, reaction.Emoji)
	}
	for _, e := range used {
		if e.ID == 0 {
			continue
		}
		if image := r.locate(at.File, e.Image); image != "" {
			err = cmp.Or(err, r.sink.Emoji(record.Emoji{Place: at, Name: strings.ToLower(e.Name), Path: image}))
		}
	}
	return err
}

func (r *reader) ref(id snowflake) record.Ref {
	return record.Ref{Time: time.UnixMilli(cmp.Or(r.messages[id].millis, id.millis())).UTC(), Key: id.String()}
}

func (r *reader) sendMessage(at record.Place, m *message, in *channel) (err error) {
	out := record.Message{Place: at, Ref: r.ref(m.ID), Room: in.room(), Author: m.Author.key(), Edited: m.Edited != "", Pinned: m.Pinned}
	out.Withdrawn = r.messages[m.ID].whyWithdrawn()
	for _, a := range m.attachments() {
		out.Files = append(out.Files, r.file(at.File, a))
	}
	if out.Text, err = r.convert(&out, m, &m.content); err == nil && !m.Forwarded.isEmpty() {
		var forwarded string
		forwarded, err = r.convert(&out, m, &m.Forwarded)
		out.Text = strings.TrimLeft(out.Text+"\n\n"+markup.Forwarded("", forwarded), "\n")
	}
	r.placeInThread(&out, m, in)
	for _, s := range slices.Concat(m.Stickers, m.Forwarded.Stickers) {
		err = errors.Join(err, r.sink.Skip(at, record.KindOther, "is a sticker, of which only the name is kept", s.Name))
	}
	for _, reaction := range m.Reactions {
		for _, u := range reaction.Users {
			out.Reactions = append(out.Reactions, record.Reaction{Person: u.key(), Emoji: reaction.Emoji.String()})
		}
		if n := reaction.Count - len(reaction.Users); n > 0 {
			err = errors.Join(err, r.sink.Skip(at, record.KindReaction, "is by people that the export does not name", fmt.Sprintf("%d of %s", n, reaction.Emoji)))
		}
	}
	return errors.Join(err, r.sink.Message(out))
}

// convert returns the text of some content, and adds the saved images of its embeds to out.
func (r *reader) convert(out *record.Message, m *message, c *content) (_ string, err error) {
	mentioned := map[string]string{}
	for _, u := range m.Mentions {
		mentioned[cmp.Or(u.Nickname, u.Name)] = u.key()
	}
	var embeds []any
	for _, raw := range c.Embeds {
		var e map[string]any
		_ = raw.Format(lenient) // without escapes, for Plain
		_ = json.Unmarshal([]byte(record.Plain(string(raw))), &e, lenient)
		// Only bots write embeds. The others are previews of links.
		if link, _ := e["url"].(string); c.Text != "" && link != "" && (!m.Author.Bot || strings.Contains(c.Text, link)) {
			err = cmp.Or(err, r.sink.Skip(out.Place, record.KindOther, record.Preview, ""))
			continue
		}
		embeds = append(embeds, e)
		image, _ := e["image"].(map[string]any)
		address, _ := image["url"].(string)
		if saved := r.locate(out.Place.File, address); saved != "" {
			out.Files = append(out.Files, record.File{Name: path.Base(saved), Path: saved})
		}
	}
	text := markup.Discord(record.Plain(c.Text), embeds, mentioned, r.name)
	var spellings []string // the names of custom emoji have no capitals here
	for _, e := range m.Emoji {
		if e.ID != 0 {
			spellings = append(spellings, ":"+e.Name+":", e.String())
		}
	}
	if len(spellings) > 0 {
		text = strings.NewReplacer(spellings...).Replace(text)
	}
	for _, s := range c.Stickers {
		text += "\n*Sticker:* " + record.Plain(s.Name)
	}
	return strings.TrimPrefix(text, "\n"), err
}

// name implements markup.Names.
func (r *reader) name(sign, key, _ string) (string, bool) {
	var id snowflake
	if _ = id.UnmarshalText([]byte(key)); sign == "#" && r.channels[id] != nil {
		return "#" + record.Plain(r.channels[id].Name), true
	}
	_, known := r.people[key]
	return record.Mention(key), known && sign == "@"
}

func isWebAddress(text string) bool {
	return strings.HasPrefix(text, "https://") || strings.HasPrefix(text, "http://")
}

// locate finds what --media has saved for a JSON file. The path is absolute if --media-dir is outside that file's folder.
func (r *reader) locate(beside, given string) string {
	if given == "" || isWebAddress(given) {
		return ""
	}
	var dirs []string
	for dir := beside; dir != "."; {
		dir = path.Dir(dir)
		dirs = append(dirs, dir)
	}
	return record.Locate(r.fsys, given, dirs...)
}

func (r *reader) file(beside string, a attachment) record.File {
	f := record.File{Name: cmp.Or(a.Name, "file"), Path: cmp.Or(r.locate(beside, a.URL), r.saved[a.ID])}
	if f.Path == "" && isWebAddress(a.URL) {
		f.URL = a.URL
	} else if f.Path == "" {
		f.Lost = "is not in the export"
	}
	return f
}
