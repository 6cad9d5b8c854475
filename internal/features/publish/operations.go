package publish

import (
	"context"
	"fmt"
	"strconv"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// Feature is the feature.
var Feature = feature.Feature{
	Name: "room", Records: lifecycle.List(listed), CatchUp: true,
	Operations: []feature.Operation{{
		ID: "adminPublishRoom", Access: feature.Admin, Summary: "Let anybody read a public room on the web, without an account",
		Method: "PUT", Path: "/admin/rooms/{room}/publication", Optional: true, Errors: feature.Conflict, Handler: feature.Handle(publish),
		Command: "publish", Usage: "let anybody read a public room on the web", Samples: []string{"help", "help --earlier --yes"}, Example: `{"earlier":false}`,
		Help:    "The room gets pages for search engines, and an Atom feed. Making it private ends that permanently.",
		Confirm: describePublishing,
	}, {
		ID: "adminUnpublishRoom", Access: feature.Admin, Revokes: true, Summary: "Remove a room's pages from the web",
		Method: "DELETE", Path: "/admin/rooms/{room}/publication", Handler: feature.Handle(unpublish),
		Command: "unpublish", Samples: []string{"help"}, Done: "{room} is not published",
		Confirm: describeUnpublishing,
	}, {
		ID: "adminListPublishedRooms", Access: feature.Admin, Summary: "The rooms that are published on the web, latest first",
		Method: "GET", Path: "/admin/publications", Paged: true, Handler: feature.Handle(list),
		Command: "published", Usage: "list the rooms that are published on the web",
	}},
}

func describePublishing(typed map[string]any) string {
	messages := "the messages that are written from now on"
	if typed["earlier"] == true {
		messages = "all its messages, even those that were imported or written while it was private or unpublished"
	}
	return fmt.Sprintf("show %v to anybody on the web: its name, its topic and %s, with their files and authors' names. "+
		"Search engines will keep copies that no deletion reaches", typed["room"], messages)
}

func describeUnpublishing(typed map[string]any) string {
	return fmt.Sprintf("remove the pages of %v from the web, but not the copies of search engines. "+
		"Only publishing its whole history can bring them back", typed["room"])
}

// PublicationChoice says which messages of a room to publish. A room that is published already keeps its start.
type PublicationChoice struct {
	// Earlier adds the whole history: also what has been imported, and what was written while the room was
	// private or unpublished.
	Earlier bool `json:"earlier,omitempty" flag:"earlier" usage:"also publish all earlier messages, which were not written for the web"`
}

// Publication is a room that anybody can read on the web.
type Publication struct {
	Room    engine.ID   `json:"room"`
	Name    string      `json:"name"`
	Since   engine.Time `json:"since"`   // when it was published
	Earlier bool        `json:"earlier"` // messages from before that time are published too
	Path    string      `json:"path"`    // the URL of its page, relative to the server's
}

// Fields implements feature.Details.
func (p *Publication) Fields(server string) []string {
	return []string{"room", p.Name, "since", feature.TimeText(p.Since), "earlier messages", strconv.FormatBool(p.Earlier), "address", server + "/" + p.Path}
}

// PublicationList is a page of the published rooms.
type PublicationList feature.List[Publication]

// Rows implements feature.Table.
func (l *PublicationList) Rows() [][]string {
	return feature.Rows("NAME,SINCE,EARLIER,PATH", l.Items, func(p Publication) []string {
		return []string{p.Name, feature.TimeText(p.Since), strconv.FormatBool(p.Earlier), "/" + p.Path}
	})
}

func describe(room engine.Room, p engine.Publication) Publication {
	return Publication{Room: room.ID, Name: room.Name, Since: p.Since.Time(), Earlier: p.Earlier, Path: roomPath(room.ID)}
}

// OlderNodes is the type of the Slot that reports whether the cluster has a node of an older release.
type OlderNodes func() bool

func conflict(message string) error {
	return &engine.Error{Code: engine.CodeConflict, Message: message}
}

var (
	errAppMode    = conflict("a server in app mode cannot publish rooms")
	errNotPublic  = conflict("only a public room can be published: this one is private or direct")
	errOlderNodes = conflict("a node of the cluster runs an older release, which would not tell people that the room is published: upgrade all nodes first")
	errTooMany    = conflict(fmt.Sprintf("a server may publish %d rooms: unpublish one first", maxRooms))
)

func publish(ctx context.Context, c *feature.Call, in PublicationChoice) (Publication, error) {
	e := c.Engine
	if e.AppMode() {
		return Publication{}, errAppMode
	}
	if older := engine.Slot[OlderNodes](e).Load(); older != nil && (*older)() {
		return Publication{}, errOlderNodes
	}
	wanted := engine.Publication{Earlier: in.Earlier}
	if in.Earlier {
		wanted.LastImport = lastImport(e.Position())
	}

	var result Publication
	receipt, err := e.Manage(ctx, c.Who, engine.WriteOverhead, func(b *engine.Batch) (err error) {
		result, err = store(b, c.Room, wanted)
		return err
	})
	if err != nil {
		return Publication{}, err
	}
	c.Receipt = receipt
	return result, nil
}

// lastImport returns the origin of the latest import, which is the lowest; zero if there was none.
func lastImport(p engine.Position) engine.Origin {
	var last engine.Origin
	for origin := range p.All() {
		if origin.Imported() && (last == 0 || origin < last) {
			last = origin
		}
	}
	return last
}

// store writes a room's publication, and gives it its start.
func store(b *engine.Batch, id engine.ID, p engine.Publication) (Publication, error) {
	room, err := b.Tx.Room(id)
	if err != nil {
		return Publication{}, err
	}
	if room.Private || room.Direct {
		return Publication{}, errNotPublic
	}
	old, _, err := engine.Publications.GetOf(b.Tx, id, "")
	if err != nil {
		return Publication{}, err
	}
	p.Since = old.Since
	if room.PublishedFrom.IsZero() {
		p.Since = b.Id(b.Stamp())
	}
	if err := addToList(b, id); err != nil {
		return Publication{}, err
	}
	if p != old {
		if err := engine.Publications.SetIn(b, engine.OfRoom(id), "", p); err != nil {
			return Publication{}, err
		}
	}
	return describe(room, p), nil
}

func unpublish(ctx context.Context, c *feature.Call, _ feature.None) (feature.None, error) {
	return c.Done(c.Engine.Manage(ctx, c.Who, engine.WriteOverhead, func(b *engine.Batch) error {
		if err := engine.Publications.RemoveIn(b, engine.OfRoom(c.Room), ""); err != nil {
			return err
		}
		return listed.RemoveIn(b, engine.OfServer, c.Room.String())
	}))
}

func list(_ context.Context, c *feature.Call, _ feature.None) (PublicationList, error) {
	if err := c.Engine.Administers(c.Who); err != nil {
		return PublicationList{}, err
	}
	rooms, err := publishedRooms(c.Engine, new(engine.Marks))
	if err != nil {
		return PublicationList{}, err
	}
	var items []Publication
	for _, room := range rooms {
		p, found, err := engine.Publications.GetOf(c.Engine.Store(), room.ID, "")
		if err != nil {
			return PublicationList{}, err
		}
		if found {
			items = append(items, describe(room, p))
		}
	}
	items, err = feature.Cut(c, items, func(p Publication) (engine.Time, engine.ID) { return p.Since, p.Room })
	if err != nil {
		return PublicationList{}, err
	}
	return feature.NewList(items, c.Next), nil
}
