// Package mattermost reads a Mattermost bulk export: JSON Lines that begin with a version line,
// followed by teams, channels, users and posts. Replies are nested in their post.
//
// The file is read twice. The first pass collects people and rooms, so lines may be in any order. The
// second passes on the messages. Memory grows with people and rooms, and with the longest line, but not
// with the number of posts, except those of deactivated.go.
//
// An export has no ids. People are known by username, channels by team and name, conversations by their
// members, and messages by room, time and author (ordinals.go).
//
// In doubt, history stays hidden: a channel is public only if its line says so and anybody could join
// its team, and a direct post without members is skipped.
package mattermost

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/internal/features/importer/record"
)

// maxLine limits a line, which holds a whole thread.
const maxLine = 256 << 20

var bom = []byte("\uFEFF")

// Detect returns the name of the bulk export. If file is empty, it looks for one at the root.
func Detect(fsys fs.FS, file string) (name string, ok bool) {
	names := []string{file}
	if file == "" {
		names = []string{"import.jsonl"} // as Mattermost names it
		entries, _ := fs.ReadDir(fsys, ".")
		for _, e := range entries {
			if ext := strings.ToLower(path.Ext(e.Name())); ext == ".jsonl" {
				names = append(names, e.Name())
			}
		}
	}
	for _, name := range names {
		if beginsWithVersion(fsys, name) {
			return name, true
		}
	}
	return "", false
}

// Others returns the further bulk exports at the root, beside the one that Detect has found.
func Others(fsys fs.FS, found string) []string {
	names, _ := fs.Glob(fsys, "*.jsonl")
	return slices.DeleteFunc(names, func(name string) bool { return name == found || !beginsWithVersion(fsys, name) })
}

func beginsWithVersion(fsys fs.FS, name string) bool {
	f, err := fsys.Open(name)
	if err != nil {
		return false
	}
	defer f.Close()
	start, _ := io.ReadAll(io.LimitReader(f, 64<<10)) // Read reports errors
	first, _, _ := bytes.Cut(bytes.TrimSpace(bytes.TrimPrefix(start, bom)), []byte("\n"))
	var l struct{ Type string }
	return json.Unmarshal(first, &l) == nil && l.Type == "version"
}

// reader is the state of one Read.
type reader struct {
	fsys    fs.FS
	name    string
	sink    record.Sink
	maxLine int

	people   map[string]*person // by key
	rooms    map[string]*room   // by key
	teams    map[string]team    // by name
	ordinals *ordinals
	line     line
}

// Read passes every record of the export in the file name to sink.
func Read(ctx context.Context, fsys fs.FS, name string, sink record.Sink) error {
	return (&reader{fsys: fsys, name: name, sink: sink, maxLine: maxLine}).read(ctx)
}

func (r *reader) read(ctx context.Context) error {
	info, err := fs.Stat(r.fsys, r.name)
	if err != nil {
		return err
	}
	r.people, r.rooms, r.teams = map[string]*person{}, map[string]*room{}, map[string]team{}
	r.ordinals = newOrdinals(info.Size())
	if err := r.eachLine(ctx, r.survey); err != nil {
		return err
	}
	if err := r.restoreMembers(); err != nil {
		return err
	}
	if err := r.sendPeople(); err != nil {
		return err
	}
	if err := r.sendRooms(); err != nil {
		return err
	}
	return r.eachLine(ctx, r.sendPosts)
}

// eachLine calls do for each line that is not blank. The text is nil if the line is too long.
func (r *reader) eachLine(ctx context.Context, do func(at record.Place, text []byte) error) error {
	f, err := r.fsys.Open(r.name)
	if err != nil {
		return err
	}
	defer f.Close()
	in := bufio.NewReaderSize(f, 64<<10)
	var text []byte
	for at, size := (record.Place{File: r.name, Line: 1}), 0; ctx.Err() == nil; {
		chunk, err := in.ReadSlice('\n')
		if size += len(chunk); size <= r.maxLine {
			text = append(text, chunk...)
		}
		if err == bufio.ErrBufferFull {
			continue
		}
		if err != nil && err != io.EOF {
			return fmt.Errorf("read %s: %w", at, err)
		}
		last := err == io.EOF
		switch line := bytes.TrimSpace(bytes.TrimPrefix(text, bom)); {
		case size > r.maxLine:
			err = do(at, nil)
		case len(line) > 0:
			err = do(at, line)
		default:
			err = nil
		}
		if err != nil || last {
			return err
		}
		at.Line, size, text = at.Line+1, 0, text[:0]
	}
	return ctx.Err()
}

// line is a line of any type. The member that the type names has its content.
type line struct {
	Type          string        `json:"type"`
	Version       int           `json:"version"`
	Team          team          `json:"team"`
	Channel       channel       `json:"channel"`
	DirectChannel directChannel `json:"direct_channel"`
	User          user          `json:"user"`
	Bot           user          `json:"bot"`
	Post          post          `json:"post"`
	DirectPost    post          `json:"direct_post"`
	Emoji         struct {
		Name  string `json:"name"`
		Image string `json:"image"`
	} `json:"emoji"`
}

var allowDuplicates = jsontext.AllowDuplicateNames(true) // the check takes time

// decode parses a line. A member of the wrong type stays empty, and wrongType names the first.
// The result is valid until the next call.
func (r *reader) decode(text []byte) (l *line, wrongType string, err error) {
	l = &r.line
	if *l = (line{}); jsonv2.Unmarshal(text, l, allowDuplicates) == nil {
		return l, "", nil
	}
	// encoding/json is slower, but continues after a wrong type and repairs invalid UTF-8.
	*l = line{}
	err = json.Unmarshal(text, l)
	if mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return l, mismatch.Field, nil
	}
	return l, "", err
}

// survey is the first pass. It reports everything that is skipped, except for messages.
func (r *reader) survey(at record.Place, text []byte) error {
	if text == nil {
		return r.sink.Skip(at, record.KindOther, "is too long", fmt.Sprintf("the limit of a line is %d MiB", r.maxLine>>20))
	}
	l, wrongType, err := r.decode(text)
	if err != nil {
		detail := "" // the error itself may quote a message
		if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
			detail = fmt.Sprintf("at byte %d", syntax.Offset)
		}
		return r.sink.Skip(at, record.KindOther, record.NotJSON, detail)
	}
	if !utf8.Valid(text) {
		if err := r.sink.Skip(at, record.KindOther, record.NotUTF8, ""); err != nil {
			return err
		}
	}
	if wrongType != "" {
		if err := r.sink.Skip(at, record.KindOther, "is a field of the wrong type", wrongType); err != nil {
			return err
		}
	}
	switch l.Type {
	case "channel":
		return r.addChannel(at, &l.Channel)
	case "direct_channel":
		return r.addDirectChannel(at, &l.DirectChannel)
	case "user":
		return r.addPerson(at, &l.User, false)
	case "bot":
		return r.addPerson(at, &l.Bot, true)
	case "post", "direct_post":
		r.surveyThread(at, l)
		return nil
	case "version":
		if l.Version > 1 {
			return fmt.Errorf("%s: the export has format version %d, and only version 1 is supported", at, l.Version)
		}
		return r.sink.Skip(at, record.KindOther, "is the version of the format", "")
	case "team":
		r.teams[keyOf(l.Team.Name)] = l.Team
		return r.sink.Skip(at, record.KindOther, "is a team", clean(l.Team.Name))
	case "emoji":
		if image := r.file(l.Emoji.Image); image.Path != "" {
			return r.sink.Emoji(record.Emoji{Place: at, Name: keyOf(l.Emoji.Name), Path: image.Path})
		}
		return r.sink.Skip(at, record.KindEmoji, "is not in the export", keyOf(l.Emoji.Name))
	case "role", "scheme":
		return r.sink.Skip(at, record.KindOther, "is a role or permission scheme", "")
	}
	return r.sink.Skip(at, record.KindOther, "has an unknown type", fmt.Sprintf("%.40q", l.Type))
}

// clean removes NUL characters, which Mattermost on MySQL stores, and false mentions.
func clean(text string) string {
	return record.Plain(strings.ReplaceAll(text, "\x00", ""))
}

// keyOf normalises a name. Mattermost ignores the letter case of names.
func keyOf(name string) string { return strings.ToLower(strings.TrimSpace(clean(name))) }
