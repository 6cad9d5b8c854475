package slack

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"

	"github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/text/markup"
)

type channel struct {
	ID       string   `json:"id"`
	Name     string   `json:"name"`
	Creator  string   `json:"creator"`
	Members  []string `json:"members"`
	Archived bool     `json:"is_archived"`
	Private  bool     `json:"is_private"`
	General  bool     `json:"is_general"`
	IM       bool     `json:"is_im"`
	MPIM     bool     `json:"is_mpim"`
	Topic    value    `json:"topic"`
	Purpose  value    `json:"purpose"`
	Pins     []struct {
		ID string `json:"id"` // the ts of a message, or the id of a file
	} `json:"pins"`
}

type value struct {
	Value string `json:"value"`
}

type room struct {
	record.Room
	pins    map[string]bool // by id: whether a message has it
	general bool
}

// workspace is a folder with lists.
type workspace struct {
	team    string // the name of its folder; empty at the top
	people  []*user
	rooms   []*room
	claims  []claim
	folders []*folder
	damaged bool // a list may have had more rooms
}

// claim is a name that a room's folder may have.
type claim struct {
	name string
	room *room // nil if the room is not imported
}

type folder struct {
	name     string
	spelling string   // of its name, as folded returns it
	days     []string // paths
	room     *room
	heldBack string // why it has no room
}

func (r *reader) readRooms(w *workspace, file string, listed record.Access) error {
	before := r.damaged
	defer func() { w.damaged = w.damaged || r.damaged > before }()
	return readList(r, file, record.KindRoom, func(at record.Place, c *channel) error {
		if c.ID == "" {
			w.claims = append(w.claims, claim{c.Name, nil})
			return r.sink.Skip(at, record.KindRoom, "has no id", "")
		}
		access := listed
		if c.IM || c.MPIM {
			access = record.Direct
		} else if c.Private && listed == record.Public {
			access = record.Private
		}
		rm, twice := r.rooms[c.ID]
		if !twice {
			rm = newRoom(at, c, access)
			r.rooms[c.ID], w.rooms = rm, append(w.rooms, rm)
		}
		w.claims = append(w.claims, claim{c.ID, rm}, claim{c.Name, rm})
		if !twice {
			return nil
		}
		if rm.Access == record.Public && access != record.Public {
			*rm = *newRoom(rm.Place, c, access)
		}
		return r.sink.Skip(at, record.KindRoom, "is listed twice", c.ID)
	})
}

func newRoom(at record.Place, c *channel, access record.Access) *room {
	rm := &room{record.Room{Place: at, Key: c.ID, ID: c.ID, Access: access, Archived: c.Archived}, map[string]bool{}, c.General}
	rm.Members = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(c.Members))), func(id string) bool { return id == "" })
	if access != record.Direct {
		rm.Name, rm.Topic = cmp.Or(c.Name, c.ID), record.Topic(c.Topic.Value, c.Purpose.Value)
		if slices.Contains(rm.Members, c.Creator) {
			rm.Moderators = []string{c.Creator}
		}
	}
	for _, pin := range c.Pins {
		rm.pins[pin.ID] = false
	}
	return rm
}

// sendRooms runs after all lists are read, because topics refer to people and channels.
func (r *reader) sendRooms(w *workspace) error {
	for _, rm := range w.rooms {
		rm.Topic = markup.Slack(record.Plain(rm.Topic), nil, nil, func(sign, id, label string) (string, bool) {
			if sign == "@" {
				return "@" + record.Plain(r.usernames[id]), r.usernames[id] != ""
			}
			return r.channelName(id, label, rm)
		})
		if err := r.sink.Room(rm.Room); err != nil {
			return err
		}
	}
	return nil
}

// channelName returns the text for a reference to a channel. As in Slack, it does not reveal the name
// of a private one in another room.
func (r *reader) channelName(id, label string, in *room) (string, bool) {
	switch rm := r.rooms[id]; {
	case rm == nil || rm.Access == record.Direct:
		return "", false
	case rm.Access == record.Public || rm == in || rm.Doubt != "" && rm.Team != "" && rm.Team == in.Team:
		return "#" + record.Plain(rm.Name), true
	}
	return "#" + cmp.Or(label, "private-channel"), true
}

func (r *reader) reportPins(w *workspace) error {
	for _, rm := range w.rooms {
		for _, id := range slices.Sorted(maps.Keys(rm.pins)) {
			if !rm.pins[id] {
				if err := r.sink.Skip(rm.Place, record.KindPin, "is of a message that is not imported", id); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// matchFolders finds the room of each folder. Archivers and file systems change the case and the
// Unicode form of names, and merge folders whose names differ only so. A folder is held back if it
// could have the messages of a room other than the one that it seems to name.
func (w *workspace) matchFolders() {
	claims, similar, exists := map[string][]claim{}, map[string]int{}, map[string]bool{}
	for _, c := range w.claims {
		claims[folded(c.name)] = append(claims[folded(c.name)], c)
	}
	for _, f := range w.folders {
		f.spelling = folded(path.Base(f.name))
		similar[f.spelling]++
		exists[path.Base(f.name)] = true
	}
	for _, f := range w.folders {
		name := path.Base(f.name)
		rivals := claims[f.spelling]
		if len(rivals) == 0 {
			f.heldBack = "is in a folder that no list of rooms names"
			continue
		}
		exact := slices.IndexFunc(rivals, func(c claim) bool { return c.name == name })
		best := rivals[max(exact, 0)].room
		contested := slices.ContainsFunc(rivals, func(c claim) bool {
			return c.room != best && (exact < 0 || c.name == name || !exists[c.name])
		})
		if best == nil || contested || exact < 0 && (w.damaged || similar[f.spelling] > 1) {
			f.heldBack = "is in a folder that could belong to another room"
		} else {
			f.room = best
		}
	}
	w.reportUnreadable(claims, similar)
}

// Unreadable is the reason for the messages in a folder whose name an archiver has garbled. Slack's zips
// lack the flag for UTF-8, and Windows writes names in a code page without saying which.
const Unreadable = "is in a folder whose name has an unknown encoding"

// reportUnreadable marks the folders that probably belong to a room which has none. folders counts them by spelling.
func (w *workspace) reportUnreadable(claims map[string][]claim, folders map[string]int) {
	if !slices.ContainsFunc(w.rooms, func(r *room) bool { return !isASCII(r.Name) && folders[folded(r.Name)]+folders[folded(r.Key)] == 0 }) {
		return
	}
	for _, f := range w.folders {
		// Slack puts the comments on a canvas into FC:id:title.
		if name := path.Base(f.name); claims[f.spelling] == nil && !isASCII(name) && !strings.HasPrefix(name, "FC") {
			f.heldBack = Unreadable
		}
	}
}

func isASCII(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf })
}

// folded returns what all spellings of a folder's name have in common.
func folded(name string) string {
	return norm.NFKC.String(cases.Fold().String(norm.NFKC.String(name)))
}
