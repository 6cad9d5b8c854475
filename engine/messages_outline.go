package engine

import (
	"regexp"
	"strings"
)

// Outline is what a message refers to, without its content. A cached page keeps it beside the encoded
// message, so that the page's details need no second read.
type Outline struct {
	ID           ID
	ReplyTo      ID
	Mentions     []ID
	Participants []ID         // the first few of its thread
	Links        []MessageRef // the last few links to messages
	HasLink      bool         // the body may have a link of any kind
	HasData      bool
}

const maxQuotations, maxParticipants = 3, 3 // that the page shows below a message

// messageLink matches what web/src/markdown/message-link.ts does, at any host.
var messageLink = regexp.MustCompile(`#/room/(\w{26})/(?:thread/(?:\w{26}/)?)?(\w{26})`)

// MayHaveLink is a quick test that most bodies fail.
func MayHaveLink(body string) bool {
	return strings.Contains(body, "://") || strings.Contains(body, "www.")
}

// OutlineOf returns the outline of a message.
func OutlineOf(m *Message) Outline {
	o := Outline{ID: m.ID, ReplyTo: m.ReplyTo, Mentions: m.Mentions, HasLink: MayHaveLink(m.Body), HasData: len(m.Data) > 0}
	if t := m.Thread; t != nil {
		o.Participants = t.Participants[:min(len(t.Participants), maxParticipants)]
	}
	if !o.HasLink {
		return o
	}
	links := messageLink.FindAllStringSubmatch(m.Body, -1)
	for _, link := range links[max(0, len(links)-maxQuotations):] {
		room, err1 := ParseID(link[1])
		id, err2 := ParseID(link[2])
		if err1 == nil && err2 == nil {
			o.Links = append(o.Links, MessageRef{room, id})
		}
	}
	return o
}
