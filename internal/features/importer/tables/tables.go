// Package tables reads an app's own chat from the results of four SQL queries: users, rooms, memberships and
// messages, each as CSV or JSON lines. docs/run/import-tables.md describes the columns.
//
// The first three decide who reads what, so any fault in them ends the reading, before anything is stored. So
// does an unknown column: it may be one such as left_at, without which a row means its opposite. A message with
// a bad value is skipped and reported.
//
// Ids are compared byte for byte, as subjects and keys are. A message's text is not converted, because the
// app's own clients will show it. Rows may have any order, and no message is kept in memory.
package tables

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/internal/features/importer/record"
)

// BadValue is the reason for skipping a message that a corrected query would bring.
const BadValue = "has a value that cannot be read"

// table describes one of the files.
type table struct {
	name               string
	required, optional []string // columns
}

var (
	users       = table{"users", []string{"id", "username"}, []string{"sub", "display_name", "disabled"}}
	rooms       = table{"rooms", []string{"id"}, []string{"key", "title", "topic", "private", "direct", "archived"}}
	memberships = table{"memberships", []string{"room_id", "user_id"}, []string{"role"}}
	messages    = table{"messages", []string{"id", "room_id", "user_id", "body", "created_at"}, []string{"edited", "reply_to", "reply_to_created_at"}}
)

// files returns the files that have the table's name.
func (t table) files(fsys fs.FS) (names []string) {
	entries, _ := fs.ReadDir(fsys, ".") // a folder that cannot be read has none
	for _, e := range entries {
		name, extension, _ := strings.Cut(strings.ToLower(e.Name()), ".")
		if name == t.name && slices.Contains([]string{"csv", "jsonl", "ndjson", "json"}, extension) {
			names = append(names, e.Name())
		}
	}
	return names
}

// Detect reports whether a folder has tables or, if file is not empty, whether that is one of them.
func Detect(fsys fs.FS, file string) bool {
	found := slices.Concat(users.files(fsys), rooms.files(fsys), memberships.files(fsys), messages.files(fsys))
	if len(found) == 1 && path.Ext(found[0]) == ".json" { // exports of other chats have such files too
		return false
	}
	return len(found) > 0 && (file == "" || slices.Contains(found, file))
}

type reader struct {
	sink record.Sink
	warn func(string)

	users, subjects, keys map[string]int          // the line of each
	rooms                 map[string]*record.Room // by id
	anonymous, zoneless   bool                    // a message had no author, or no time zone
}

// Read passes the tables in a folder to a sink. It calls warn with each assumption that the operator should check.
func Read(ctx context.Context, fsys fs.FS, sink record.Sink, warn func(string)) error {
	r := &reader{sink: sink, warn: warn, users: map[string]int{}, subjects: map[string]int{}, keys: map[string]int{}, rooms: map[string]*record.Room{}}
	for _, step := range []struct {
		table
		add     func(*row) error
		without string // what follows if it has no rows; empty: it must have some
	}{
		{users, r.user, ""},
		{rooms, r.room, ""},
		{memberships, r.membership, "private rooms get no members, and public rooms get their authors"},
		{messages, r.message, "no history is imported"},
	} {
		n, err := step.read(ctx, fsys, step.add, warn)
		switch {
		case err != nil:
			return err
		case n == 0 && step.without == "":
			return fmt.Errorf("%s.csv or %[1]s.jsonl is missing or has no rows: write it as docs/run/import-tables.md describes", step.name)
		case n == 0:
			warn(fmt.Sprintf("%s.csv or %[1]s.jsonl is missing or has no rows, so %s", step.name, step.without))
		}
	}
	for _, room := range r.rooms {
		if err := sink.Room(*room); err != nil {
			return err
		}
	}
	r.warnOfPublicRooms()
	return nil
}

// warnOfPublicRooms names the smallest first: a query that forgets a kind of room most often opens direct conversations.
func (r *reader) warnOfPublicRooms() {
	const maxNamed = 20
	public := slices.DeleteFunc(slices.Collect(maps.Values(r.rooms)), func(room *record.Room) bool { return room.Access != record.Public })
	slices.SortFunc(public, func(a, b *record.Room) int {
		return cmp.Or(len(a.Members)-len(b.Members), cmp.Compare(a.Place.Line, b.Place.Line))
	})
	var names []string
	for _, room := range public[:min(len(public), maxNamed)] {
		names = append(names, fmt.Sprintf("%.40q (id %.40q, members: %d)", room.Title, room.ID, len(room.Members)))
	}
	if len(public) > maxNamed {
		names = append(names, fmt.Sprintf("and %d more", len(public)-maxNamed))
	}
	if len(names) > 0 {
		r.warn("every user can read these rooms, because their column private is false: " + strings.Join(names, ", "))
	}
}

func (r *reader) user(w *row) error {
	p := record.Person{Place: w.place, Key: w.unique("id", r.users), Username: w.text("username"), Name: w.text("display_name"), Disabled: w.flag("disabled", false)}
	p.Subject = w.unique(w.columnOr("sub", "id"), r.subjects)
	if p.Identity = "subject " + p.Subject; w.fault != "" {
		return w.err()
	}
	return r.sink.Person(p)
}

func (r *reader) room(w *row) error {
	id, keyColumn := w.id("id"), w.columnOr("key", "id")
	if first := r.rooms[id]; first != nil {
		w.repeats("id", first.Place.Line)
	}
	room := &record.Room{Place: w.place, ID: id, Title: w.text("title"), Topic: w.text("topic"), Archived: w.flag("archived", false)}
	private := w.flag("private", true)
	if r.rooms[id] = room; w.flag("direct", false) {
		room.Key, room.Access = "conversation "+id, record.Direct
		return w.err()
	}
	room.AppKey = w.unique(keyColumn, r.keys)
	room.Key, room.Name = "key "+room.AppKey, room.AppKey
	if strings.HasPrefix(room.AppKey, "key:") || strings.HasPrefix(room.AppKey, "sub:") {
		w.fail(keyColumn, "%.40q begins with a prefix of klatch: leave out key: or sub:", room.AppKey)
	}
	if !private {
		room.Access = record.Public
	} else if !w.has("private") {
		room.Doubt = "is private, because the column private is missing"
	}
	return w.err()
}

func (r *reader) membership(w *row) error {
	id, user, role := w.id("room_id"), w.id("user_id"), strings.ToLower(w.word("role"))
	if role != "" && role != "member" && role != "owner" {
		w.fail("role", "%.40q is not a role: write owner or member, and leave out the rows of people who may not read the room", role)
	}
	room := r.rooms[id]
	switch {
	case w.fault != "":
		return w.err()
	case room == nil:
		return r.sink.Skip(w.place, record.KindOther, "is a membership of a room that the export does not list", id)
	case role == "owner":
		room.Moderators = append(room.Moderators, user)
	}
	room.Members = append(room.Members, user)
	return nil
}

// nobody is the key of the author of messages without one. No id begins with a space.
const nobody = " unknown"

func (r *reader) message(w *row) error {
	id, at := w.id("room_id"), r.time(w, "created_at")
	m := record.Message{Place: w.place, Ref: refOf(w.id("id"), at), Author: nobody, Text: record.Plain(w.text("body")), Edited: w.flag("edited", false)}
	var err error
	if m.Order, err = strconv.ParseInt(m.Key, 10, 64); err != nil {
		m.Order = int64(at.Nanosecond())
	}
	if w.text("user_id") != "" {
		m.Author = w.id("user_id")
	}
	if w.word("reply_to") != "" && !w.has("reply_to_created_at") {
		w.fail("reply_to", "it needs the column reply_to_created_at: select the created_at of that message with a LEFT JOIN")
		return w.err()
	}
	if w.word("reply_to_created_at") != "" {
		m.Parent, m.Broadcast = refOf(w.id("reply_to"), r.time(w, "reply_to_created_at")), true
	}
	switch {
	case w.fault != "":
		return r.sink.Skip(w.place, record.KindMessage, BadValue, w.fault)
	case r.rooms[id] == nil:
		return r.sink.Skip(w.place, record.KindMessage, "is in a room that the export does not list", id)
	}
	if m.Room = r.rooms[id].Key; m.Author == nobody && !r.anonymous {
		r.anonymous = true
		return cmp.Or(r.sink.Person(record.Person{Place: w.place, Key: nobody, Identity: "tables" + nobody, Username: "unknown", Disabled: true}), r.sink.Message(m))
	}
	return r.sink.Message(m)
}

// refOf keeps only milliseconds, so that a later export may write times with fewer digits.
func refOf(id string, at time.Time) record.Ref {
	return record.Ref{Key: id, Time: at.Truncate(time.Millisecond)}
}

func (r *reader) time(w *row, column string) time.Time {
	text := w.word(column)
	at, zoned, ok := parseTime(text)
	if !ok {
		w.fail(column, "%.40q is not a time after 1980: write it as 2024-05-17T09:30:00Z, or as seconds or milliseconds since 1970", text)
	} else if !zoned && !r.zoneless {
		r.zoneless = true
		r.warn(fmt.Sprintf("%s: column %s: times without a zone, such as %q, are read as UTC. If they are local times, convert them in the query", w.place, column, text))
	}
	return at
}
