package e2e_test

// This file reads exports of Slack and Mattermost for the checker in import_check_test.go.
// It shares no code with the importer, so that a mistake there is not repeated here.

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/json"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"
)

// chatSource is what an export holds.
type chatSource struct {
	records map[string]int // by the kinds of the report
	posts   []*sourcePost
}

type sourceRoom struct {
	name    string // empty for a conversation
	private bool
}

type sourcePost struct {
	room     *sourceRoom
	author   string // unique in the export
	username string // empty if the export does not list the author
	at       int64  // in milliseconds
	text     string
	parent   *sourcePost
	files    int
	optional bool // a notice, or without content
	invalid  bool // without a time or a room: it must not arrive
}

// readChatSource reads a folder, a zip or a .jsonl file.
func readChatSource(t *testing.T, name string) *chatSource {
	t.Helper()
	s := &chatSource{records: map[string]int{}}
	if filepath.Ext(name) == ".jsonl" {
		text, err := os.ReadFile(name)
		mustSucceed(t, err)
		s.readMattermost(t, text)
		return s
	}
	files := sourceFiles(t, name)
	for file, text := range files {
		if path.Base(file) == "channels.json" {
			s.readSlack(t, files, path.Dir(file))
			return s
		} else if path.Ext(file) == ".jsonl" {
			s.readMattermost(t, text)
			return s
		}
	}
	t.Fatalf("%s has no channels.json and no .jsonl file", name)
	return nil
}

// sourceFiles returns the JSON files of a folder or zip by their paths, without attachments.
func sourceFiles(t *testing.T, name string) map[string][]byte {
	t.Helper()
	root := os.DirFS(name)
	if filepath.Ext(name) == ".zip" {
		z, err := zip.OpenReader(name)
		mustSucceed(t, err)
		defer z.Close()
		root = z
	}
	files := map[string][]byte{}
	mustSucceed(t, fs.WalkDir(root, ".", func(file string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && strings.HasPrefix(path.Ext(file), ".json") && !strings.Contains(file, "__uploads/") {
			files[norm.NFKC.String(file)], err = fs.ReadFile(root, file)
		}
		return err
	}))
	return files
}

func (s *chatSource) readSlack(t *testing.T, files map[string][]byte, root string) {
	list := func(file string) (all []struct{ ID, Name string }) {
		if text, ok := files[path.Join(root, file)]; ok {
			mustSucceed(t, json.Unmarshal(text, &all))
		}
		return all
	}
	usernames, rooms, days := map[string]string{}, map[string]*sourceRoom{}, map[string][][]byte{}
	for _, u := range list("users.json") {
		usernames[u.ID] = u.Name
		s.records["person"]++
	}
	for _, file := range []string{"channels.json", "groups.json", "mpims.json", "dms.json"} {
		for _, c := range list(file) {
			room := &sourceRoom{private: file != "channels.json"}
			if file == "channels.json" || file == "groups.json" {
				room.name = c.Name
			}
			rooms[path.Join(root, norm.NFKC.String(cmp.Or(c.Name, c.ID)))] = room
			s.records["room"]++
		}
	}
	for file, text := range files {
		days[path.Dir(file)] = append(days[path.Dir(file)], text)
	}
	for folder, room := range rooms {
		s.readSlackDays(t, room, days[folder], usernames)
	}
}

func (s *chatSource) readSlackDays(t *testing.T, room *sourceRoom, days [][]byte, usernames map[string]string) {
	byTS, threads := map[string]*sourcePost{}, map[*sourcePost]string{}
	for _, day := range days {
		var messages []struct {
			TS, User, Text, Subtype, Username string
			Bot                               string `json:"bot_id"`
			Thread                            string `json:"thread_ts"`
			Files                             []struct{}
			Reactions                         []struct{ Users []string }
		}
		mustSucceed(t, json.Unmarshal(day, &messages))
		for _, m := range messages {
			seconds, fraction, _ := strings.Cut(m.TS, ".")
			at, _ := strconv.ParseInt(seconds+(fraction + "000")[:3], 10, 64) // 0 without a time
			notice := strings.HasPrefix(m.Subtype, "channel_") || strings.HasPrefix(m.Subtype, "group_")
			p := &sourcePost{room: room, author: cmp.Or(m.User, m.Bot+strings.ToLower(m.Username)), username: usernames[m.User], at: at, text: m.Text, files: len(m.Files), optional: notice}
			s.add(p)
			for _, r := range m.Reactions {
				s.records["reaction"] += len(r.Users)
			}
			if byTS[m.TS] = p; m.Thread != "" && m.Thread != m.TS {
				threads[p] = m.Thread
			}
		}
	}
	for p, ts := range threads {
		p.parent = byTS[ts]
	}
}

type mattermostPost struct {
	Team, Channel, User, Message, Type string
	Members                            []string `json:"channel_members"`
	At                                 int64    `json:"create_at"`
	Replies                            []mattermostPost
	Attachments, Reactions             []struct{}
}

func (s *chatSource) readMattermost(t *testing.T, text []byte) {
	rooms := map[string]*sourceRoom{}
	conversation := func(members []string) *sourceRoom {
		key := strings.Join(slices.Sorted(slices.Values(members)), ",")
		if rooms[key] == nil && len(members) > 0 {
			rooms[key] = &sourceRoom{private: true}
		}
		return rooms[key]
	}
	var add func(mattermostPost, *sourceRoom, *sourcePost)
	add = func(m mattermostPost, room *sourceRoom, parent *sourcePost) {
		notice := strings.HasPrefix(m.Type, "system_")
		p := &sourcePost{room: room, author: m.User, username: m.User, at: m.At, text: m.Message, parent: parent, files: len(m.Attachments), optional: notice}
		s.add(p)
		s.records["reaction"] += len(m.Reactions)
		for _, reply := range m.Replies {
			add(reply, room, p)
		}
	}
	for line := range bytes.Lines(bytes.TrimSpace(text)) {
		var l struct {
			Type       string
			Channel    struct{ Team, Name, Type string }
			Post       mattermostPost
			DirectPost mattermostPost `json:"direct_post"`
			Direct     struct {
				Members      []string
				Participants []struct{ Username string }
			} `json:"direct_channel"`
		}
		mustSucceed(t, json.Unmarshal(line, &l))
		switch l.Type {
		case "user", "bot":
			s.records["person"]++
		case "channel":
			rooms[l.Channel.Team+"/"+l.Channel.Name] = &sourceRoom{name: l.Channel.Name, private: l.Channel.Type != "O"}
			s.records["room"]++
		case "direct_channel":
			members := l.Direct.Members
			for _, p := range l.Direct.Participants {
				members = append(members, p.Username)
			}
			conversation(members)
			s.records["room"]++
		case "post":
			add(l.Post, rooms[l.Post.Team+"/"+l.Post.Channel], nil)
		case "direct_post":
			listed := len(rooms)
			add(l.DirectPost, conversation(l.DirectPost.Members), nil)
			s.records["room"] += len(rooms) - listed // a conversation that only its posts name
		}
	}
}

func (s *chatSource) add(p *sourcePost) {
	p.invalid = p.at <= 0 || p.room == nil
	p.optional = p.optional || strings.TrimSpace(p.text) == "" && p.files == 0
	s.posts = append(s.posts, p)
	s.records["message"]++
	s.records["file"] += p.files
}
