package discord

import (
	"maps"
	"slices"

	"github.com/klatch-chat/klatch/internal/features/importer/record"
)

// channel is a channel, a thread or a conversation.
type channel struct {
	ID         snowflake `json:"id"`
	Type       string    `json:"type"`
	Name       string    `json:"name"`
	Topic      string    `json:"topic"`
	Parent     snowflake `json:"categoryId"` // the category or, of a thread, the channel
	ParentName string    `json:"category"`

	place   record.Place
	readers map[string]bool // by key
	first   snowflake       // its oldest message
	whole   bool            // a file has it from its start
}

// isThread reports whether it becomes a thread. A private one has its own readers, so it becomes a room.
func (c *channel) isThread() bool {
	return (c.Type == "GuildPublicThread" || c.Type == "GuildNewsThread") && c.Parent != 0
}

func (c *channel) room() string {
	if c.isThread() {
		return "discord:" + c.Parent.String()
	}
	return "discord:" + c.ID.String()
}

func (r *reader) addChannel(f *file) *channel {
	c := r.channels[f.channel.ID]
	if c == nil {
		c = new(f.channel)
		c.place, c.readers, r.channels[c.ID] = record.Place{File: f.name}, map[string]bool{}, c
	}
	c.whole = c.whole || f.dates.After == ""
	return c
}

// root returns the first message of a thread. That has the thread's id, unless it was deleted or the thread
// began without one.
func (r *reader) root(thread *channel) snowflake {
	if _, exported := r.times[thread.ID]; exported || !thread.whole {
		return thread.ID
	}
	return thread.first
}

func (r *reader) sendRooms() error {
	for _, id := range slices.Sorted(maps.Keys(r.channels)) {
		if c := r.channels[id]; c.isThread() {
			if r.channels[c.Parent] == nil { // a forum has no file
				r.channels[c.Parent] = &channel{ID: c.Parent, Name: c.ParentName, place: c.place, readers: map[string]bool{}}
			}
			maps.Copy(r.channels[c.Parent].readers, c.readers)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(r.channels)) {
		c := r.channels[id]
		room := record.Room{Place: c.place, Key: c.room(), Name: c.Name, Topic: c.Topic, Members: slices.Sorted(maps.Keys(c.readers)), Partial: true}
		switch {
		case c.isThread():
			continue
		case c.Type == "DirectTextChat" && len(room.Members) == 2:
			room.Access, room.Name = record.Direct, ""
		case c.Type == "DirectTextChat": // its name is a person's, and would outlive their erasure
			room.Name = "conversation"
		case c.Type != "DirectGroupTextChat" && c.Type != "GuildPrivateThread":
			room.Category, room.Doubt = c.ParentName, "has no permissions in the export, and is private to those who wrote or reacted in it"
		}
		if err := r.sink.Room(room); err != nil {
			return err
		}
	}
	return nil
}
