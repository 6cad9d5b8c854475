package mattermost

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"fmt"
	"path"
	"strconv"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/text/markup"
	"github.com/klatch-chat/klatch/internal/text/shortcodes"
)

// post is a post, a direct post or a reply.
type post struct {
	Team           string         `json:"team"`
	Channel        string         `json:"channel"`
	User           string         `json:"user"`
	Type           string         `json:"type"`
	Message        string         `json:"message"`
	ChannelMembers []string       `json:"channel_members"`
	CreateAt       int64          `json:"create_at"` // in milliseconds
	EditAt         int64          `json:"edit_at"`
	IsPinned       bool           `json:"is_pinned"`
	Props          jsontext.Value `json:"props"`
	Replies        []post         `json:"replies"`
	Reactions      []struct {
		User      string `json:"user"`
		EmojiName string `json:"emoji_name"`
	} `json:"reactions"`
	Attachments []struct {
		Path string `json:"path"`
	} `json:"attachments"`
}

// thread returns the post of a line and its room. If the room is nil, noRoom is the reason.
func (r *reader) thread(l *line) (root *post, in *room, noRoom string) {
	if l.Type == "direct_post" {
		return &l.DirectPost, r.directRoom(l.DirectPost.ChannelMembers), "is in a conversation without members"
	}
	return &l.Post, r.channelRoom(l.Post.Team, l.Post.Channel), "has no team or channel"
}

// all yields a post and then its replies.
func (p *post) all(yield func(*post) bool) { p.walk(yield) }

func (p *post) walk(yield func(*post) bool) bool {
	more := yield(p)
	for i := 0; more && i < len(p.Replies); i++ {
		more = p.Replies[i].walk(yield)
	}
	return more
}

func (p *post) identity(in *room, root *post) identity {
	id := identity{room: in.key, author: keyOf(p.User), time: p.CreateAt}
	if p != root {
		id.root = root.CreateAt
	}
	return id
}

// hasTime reports whether the time is between the years 1970 and 9999.
func (p *post) hasTime() bool { return p.CreateAt > 0 && p.CreateAt < 253_402_300_800_000 }

func (r *reader) surveyThread(at record.Place, l *line) {
	root, in, _ := r.thread(l)
	if in == nil {
		return
	}
	if in.firstPost.Line == 0 {
		in.firstPost = at
	}
	if l.Type == "direct_post" {
		in.noteUnlisted(at, root)
	}
	for p := range root.all {
		r.ordinals.note(p.identity(in, root))
	}
}

// sendPosts is the second pass. Replies are passed on even if their post is skipped.
func (r *reader) sendPosts(at record.Place, text []byte) error {
	l, _, err := r.decode(text)
	if err != nil || l.Type != "post" && l.Type != "direct_post" {
		return nil // the first pass has dealt with it
	}
	root, in, noRoom := r.thread(l)
	var parent record.Ref
	for p := range root.all {
		if in == nil {
			err = r.skip(at, p, noRoom, "")
		} else {
			id := p.identity(in, root)
			m := record.Message{Place: at, Ref: r.ref(id), Room: r.homeOf(in, at).key, Author: id.author, Parent: parent, Edited: p.EditAt > 0}
			if p == root && p.hasTime() {
				parent = m.Ref
			}
			err = r.sendMessage(withRealTimes(m), p)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (r *reader) ref(id identity) record.Ref {
	key := id.author + "/" + strconv.FormatInt(id.root, 10) + "/" + strconv.Itoa(r.ordinals.next(id))
	return record.Ref{Time: time.UnixMilli(id.time).UTC(), Key: key}
}

// inMillis corrects a time in seconds, which some converters write. As milliseconds it would be before 1974.
func inMillis(ref record.Ref) (_ record.Ref, changed bool) {
	if n := ref.Time.UnixMilli(); n >= 1e8 && n < 1e11 {
		return record.Ref{Time: time.Unix(n, 0).UTC(), Key: ref.Key}, true
	}
	return ref, false
}

// withRealTimes corrects the times of a message. Earlier versions imported it with the wrong ones.
func withRealTimes(m record.Message) record.Message {
	if ref, changed := inMillis(m.Ref); changed {
		m.Ref, m.Aliases = ref, []record.Ref{m.Ref}
		if !record.Plausible(ref.Time) {
			m.Withdrawn = "has a create_at that is plausible neither as milliseconds nor as seconds since 1970"
		}
	}
	if ref, changed := inMillis(m.Parent); changed {
		m.Parent, m.OtherParent = ref, m.Parent
	}
	return m
}

func (r *reader) skip(at record.Place, p *post, reason, detail string) error {
	return record.SkipMessage(r.sink, at, reason, detail, len(p.Reactions), len(p.Attachments))
}

// sendMessage adds the content of a post to m.
func (r *reader) sendMessage(m record.Message, p *post) (err error) {
	switch {
	case strings.HasPrefix(p.Type, "system_"):
		return r.skip(m.Place, p, "is a system message", fmt.Sprintf("%.40s", clean(p.Type)))
	case !p.hasTime():
		return r.skip(m.Place, p, "has no time", "create_at must be milliseconds since 1970")
	case m.Author == "":
		return r.skip(m.Place, p, "has no author", "")
	}
	attachments := cards(p.Props)
	for _, kind := range markup.Omitted(nil, attachments) {
		if err := r.sink.Skip(m.Place, record.KindOther, record.NeedsApp, kind); err != nil {
			return err
		}
	}
	m.Text, m.Pinned = markup.Mattermost(clean(p.Message), attachments, r.mention), p.IsPinned
	for _, a := range p.Attachments {
		m.Files = append(m.Files, r.file(a.Path))
	}
	if strings.TrimSpace(m.Text) == "" && len(m.Files) == 0 {
		return r.skip(m.Place, p, "has no text", "")
	}
	for _, reaction := range p.Reactions {
		who, name := keyOf(reaction.User), keyOf(reaction.EmojiName)
		if who == "" || name == "" {
			if err := r.sink.Skip(m.Place, record.KindReaction, "has no person or emoji", ""); err != nil {
				return err
			}
			continue
		}
		emoji, ok := shortcodes.Emoji(name)
		if !ok {
			emoji = ":" + name + ":"
		}
		m.Reactions = append(m.Reactions, record.Reaction{Person: who, Emoji: emoji})
	}
	if m.Author, err = r.authorOf(m.Place, p); err != nil {
		return err
	}
	return r.sink.Message(m)
}

// cards returns the message attachments that integrations put into a post's props.
func cards(props []byte) []any {
	if !bytes.Contains(props, []byte(`"attachments"`)) {
		return nil
	}
	var p struct{ Attachments []any }
	_ = json.Unmarshal(props, &p) // props are free-form: anything else is not a card
	plain(p.Attachments)
	return p.Attachments
}

// plain cleans every string of a JSON value in place.
func plain(v any) any {
	switch v := v.(type) {
	case string:
		return clean(v)
	case []any:
		for i := range v {
			v[i] = plain(v[i])
		}
	case map[string]any:
		for name := range v {
			v[name] = plain(v[name])
		}
	}
	return v
}

// file finds an attachment under data/, where Mattermost puts it, or beside the export.
func (r *reader) file(given string) record.File {
	given = path.Clean(strings.ReplaceAll(clean(given), `\`, "/"))
	f := record.File{Name: path.Base(given)}
	if given == "." {
		f.Name = "file"
	}
	for _, name := range []string{given, norm.NFD.String(given)} { // macOS decomposes names
		if found := record.Locate(r.fsys, name, "data", "."); found != "" && !strings.HasPrefix(name, "../") {
			f.Path = found
			return f
		}
	}
	f.Lost = "is not in the export"
	return f
}
