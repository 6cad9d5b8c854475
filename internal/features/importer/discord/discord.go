// Package discord reads what DiscordChatExporter writes with --format Json: a file for each channel or thread,
// or for each part of one. Its JsonMessageWriter.cs defines the format.
//
// An export has no list of people, no members and no permissions. So the people are those whom messages name,
// and a channel is private to those who wrote or reacted in it until the operator says otherwise.
//
// The files are read twice. The first pass collects people, channels and the time of each message, because
// a reply or thread names only an id. That takes about 40 bytes of memory for each message.
package discord

import (
	"cmp"
	"context"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/internal/features/importer/record"
)

// Detect returns the JSON files of an export, or nil if none is Discord's. If file is empty, it looks in all folders.
func Detect(fsys fs.FS, file string) (files []string) {
	_ = fs.WalkDir(fsys, cmp.Or(file, "."), func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			files = append(files, name) // Read fails on it
		case e.IsDir() && strings.HasSuffix(name, "_Files"): // attachments, which anybody may have written
			return fs.SkipDir
		case e.Type().IsRegular() && (name == file || strings.EqualFold(path.Ext(name), ".json")):
			files = append(files, name)
		}
		return nil
	})
	for _, name := range files {
		if f, _ := open(fsys, name); f != nil {
			f.Close()
			return files
		}
	}
	return nil
}

type reader struct {
	ctx  context.Context
	fsys fs.FS
	sink record.Sink

	people   map[string]record.Person // by key
	channels map[snowflake]*channel
	times    map[snowflake]int64 // of the messages that are imported, in milliseconds
	attached map[string]bool     // the paths of JSON files that are attachments
}

// Read passes the records in some files to a sink.
func Read(ctx context.Context, fsys fs.FS, files []string, sink record.Sink) error {
	r := &reader{ctx, fsys, sink, map[string]record.Person{}, map[snowflake]*channel{}, map[snowflake]int64{}, map[string]bool{}}
	for _, name := range files {
		if err := r.survey(name); err != nil {
			return err
		}
	}
	// With --media-dir attachments can be anywhere. One that looks like an export must not become history.
	if own := slices.DeleteFunc(slices.Clone(files), func(name string) bool { return r.attached[name] }); len(own) < len(files) {
		return Read(ctx, fsys, own, sink)
	}
	for _, key := range slices.Sorted(maps.Keys(r.people)) {
		if err := sink.Person(r.people[key]); err != nil {
			return err
		}
	}
	if err := r.sendRooms(); err != nil {
		return err
	}
	for _, name := range files {
		if err := r.sendMessages(name); err != nil {
			return err
		}
	}
	return nil
}

// survey is the first pass. The second reports what is skipped.
func (r *reader) survey(name string) error {
	f, err := open(r.fsys, name)
	if f == nil {
		return err
	}
	defer f.Close()
	c := r.addChannel(f)
	return f.each(r.ctx, func(at record.Place, m *message) error {
		for _, a := range m.attachments() {
			if strings.EqualFold(path.Ext(a.URL), ".json") {
				r.attached[r.file(name, a).Path] = true
			}
		}
		if m.refusal() != "" {
			return nil
		}
		r.times[m.ID], c.first = m.Time.UnixMilli(), min(cmp.Or(c.first, m.ID), m.ID)
		r.addPeople(at, c, m.Author)
		r.addPeople(at, nil, m.Mentions...)
		for _, reaction := range m.Reactions {
			r.addPeople(at, c, reaction.Users...)
		}
		return nil
	}, func(record.Place, record.Kind, string, string) error { return nil })
}

type user struct {
	ID            snowflake `json:"id"`
	Name          string    `json:"name"`
	Discriminator string    `json:"discriminator"`
	Nickname      string    `json:"nickname"`
	Bot           bool      `json:"isBot"`
}

// key tells the names of a webhook apart, which share its id. Unlike an app's bot it has no discriminator.
func (u user) key() string {
	if u.Bot && u.Discriminator == "0000" {
		return u.ID.String() + ":" + strings.ToLower(record.Plain(u.Name))
	}
	return u.ID.String()
}

// addPeople notes people, and that they could read a channel unless that is nil.
func (r *reader) addPeople(at record.Place, in *channel, users ...user) {
	for _, u := range users {
		key := u.key()
		if _, known := r.people[key]; !known {
			r.people[key] = record.Person{
				Place: at, Key: key, Identity: "discord:" + key, Username: u.Name, Name: cmp.Or(u.Nickname, u.Name), Bot: u.Bot,
				Disabled: strings.HasPrefix(u.Name, "Deleted User") || strings.HasPrefix(u.Name, "deleted_user_"),
			}
		}
		if in != nil {
			in.readers[key] = true
		}
	}
}
