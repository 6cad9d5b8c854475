// Package slack reads an export of Slack, or of a tool that writes the same format, such as slackdump.
//
// An export has lists of people and rooms, and a folder for each room with a list of messages for each
// day. That of an Enterprise Grid organisation repeats this under teams/ for each workspace.
//
// # Guarantees
//
//   - Each element of each list reaches the sink once, as a record or through Skip. Authors that no
//     list has, such as bots, are further people.
//   - Messages go to a room only if their folder can belong to no other (rooms.go).
//   - Memory holds the people, rooms and names of files, and one message.
//
// # Rejected alternatives
//
// A streaming JSON decoder cannot continue after an error, or skip a value that is too large. So
// list.go finds where each element ends, and the decoder gets one element at a time.
package slack

import (
	"cmp"
	"context"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/internal/features/importer/record"
)

var (
	peopleLists = []string{"users.json", "org_users.json"}
	roomLists   = map[string]record.Access{
		"channels.json": record.Public, "groups.json": record.Private, "dms.json": record.Direct, "mpims.json": record.Direct,
	}
)

// Detect reports whether a folder looks like an export of Slack.
func Detect(fsys fs.FS) bool { return hasLists(fsys, ".") }

func hasLists(fsys fs.FS, dir string) bool {
	for _, name := range []string{"channels.json", "groups.json", "dms.json", "mpims.json", "org_users.json"} {
		if info, err := fs.Stat(fsys, path.Join(dir, name)); err == nil && !info.IsDir() {
			return true
		}
	}
	return false
}

type reader struct {
	ctx  context.Context
	fsys fs.FS
	sink record.Sink
	list splitter

	damaged   int               // the records so far that could not be decoded
	team      string            // the id of the exported workspace
	usernames map[string]string // by key, of all people that the sink has
	botUsers  map[string]string // the key of each bot's user, by the id of the bot
	rooms     map[string]*room  // by id
	uploads   map[string]string // the paths of included files, by id
}

// Read passes the records of an export to a sink. It fails only if the context ends, the sink fails,
// or a file cannot be read.
func Read(ctx context.Context, fsys fs.FS, sink record.Sink) error {
	r := reader{ctx: ctx, fsys: fsys, sink: sink,
		usernames: map[string]string{}, botUsers: map[string]string{}, rooms: map[string]*room{}, uploads: map[string]string{}}
	dirs := []string{"."}
	teams, _ := fs.ReadDir(fsys, "teams") // most exports have none
	for _, team := range teams {
		if dir := path.Join("teams", team.Name()); team.IsDir() && hasLists(fsys, dir) {
			dirs = append(dirs, dir)
		}
	}
	var all []*workspace
	for _, dir := range dirs {
		w, err := r.readWorkspace(dir)
		if err != nil {
			return err
		}
		all = append(all, w)
	}
	for _, w := range all {
		if err := r.sendRooms(w); err != nil {
			return err
		}
	}
	for _, w := range all {
		w.matchFolders()
		for _, f := range w.folders {
			if err := r.readFolder(f); err != nil {
				return err
			}
		}
	}
	for _, w := range all {
		if err := r.reportPins(w); err != nil {
			return err
		}
	}
	return nil
}

// readWorkspace reads the lists in a folder, and finds the messages and files below it.
func (r *reader) readWorkspace(dir string) (*workspace, error) {
	entries, err := fs.ReadDir(r.fsys, dir)
	if err != nil {
		return nil, err
	}
	w := &workspace{}
	for _, e := range entries {
		name := path.Join(dir, e.Name())
		access, hasRooms := roomLists[e.Name()]
		switch {
		case e.IsDir():
			err = r.findDays(w, name)
		case !isJSON(e):
		case slices.Contains(peopleLists, e.Name()):
			err = readList(r, name, record.KindPerson, r.readPerson)
		case hasRooms:
			err = r.readRooms(w, name, access)
		default: // canvases, lists, the log of integrations
			err = r.skipList(name, record.KindOther, "has no counterpart in klatch", "")
		}
		if err != nil {
			return nil, err
		}
	}
	return w, nil
}

func isJSON(e fs.DirEntry) bool {
	return e.Type().IsRegular() && strings.HasSuffix(e.Name(), ".json") && !strings.HasPrefix(e.Name(), ".")
}

type user struct {
	ID       string `json:"id"`
	Team     string `json:"team_id"`
	Name     string `json:"name"`
	RealName string `json:"real_name"`
	Deleted  bool   `json:"deleted"`
	Bot      bool   `json:"is_bot"`
	Guest    bool   `json:"is_restricted"`
	OneRoom  bool   `json:"is_ultra_restricted"` // a guest of a single channel
	Stranger bool   `json:"is_stranger"`         // of another organisation
	Profile  struct {
		profile
		Email string `json:"email"`
		Bot   string `json:"bot_id"`
	} `json:"profile"`
}

type profile struct {
	Name        string `json:"name"`
	RealName    string `json:"real_name"`
	DisplayName string `json:"display_name"`
	Team        string `json:"team"`
}

// slackbot has this id in every workspace, and is not marked as a bot.
const slackbot = "USLACKBOT"

func (r *reader) readPerson(at record.Place, u *user) error {
	if u.ID == "" {
		return r.sink.Skip(at, record.KindPerson, "has no id", "")
	}
	if _, listed := r.usernames[u.ID]; listed {
		return r.sink.Skip(at, record.KindPerson, "is listed twice", u.ID)
	}
	r.team = cmp.Or(r.team, u.Team)
	if u.Profile.Bot != "" {
		r.botUsers[u.Profile.Bot] = u.ID
	}
	return r.sendPerson(u.Team, record.Person{Place: at, Key: u.ID, Username: u.Name, Email: u.Profile.Email,
		Name: cmp.Or(u.RealName, u.Profile.RealName, u.Profile.DisplayName), Bot: u.Bot, Disabled: u.Deleted || u.Stranger,
		Guest: u.Guest || u.OneRoom, Outsider: u.Stranger})
}

func (r *reader) identity(team, key string) string {
	return "slack:" + cmp.Or(team, r.team) + ":" + key
}

func (r *reader) sendPerson(team string, p record.Person) error {
	p.Identity = r.identity(team, p.Key)
	p.Bot = p.Bot || p.Key == slackbot
	r.usernames[p.Key] = p.Username
	return r.sink.Person(p)
}
