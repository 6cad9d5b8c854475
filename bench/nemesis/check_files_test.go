package nemesis

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"
)

// fileStory extends story with a file in A2, two avatars of Ann, searches and a backup.
type fileStory struct {
	*story
	upload, download, repeat, avatar, hit, miss *Op
	backup                                      *backup
}

var annsFile, annsAvatar = filePath("ID3"), avatarPath("users", ann)

func newFileStory() *fileStory {
	s := &fileStory{story: newStory()}
	s.h.Sessions = nil
	s.upload = &Op{Kind: formUpload, Node: 1, Outcome: Done, file: "file"}
	s.a2.upload, s.a2.file, s.a2.Value = s.upload, "file", commonWord
	s.a3.file = "deleted with its message"
	s.download = s.op(0, Op{Seq: 9, Kind: download, file: "file", Saw: "file"})
	s.repeat = s.op(0, Op{Seq: 10, Kind: repeat, Of: s.a2, Saw: "ID3"})
	s.op(0, Op{Seq: 11, Kind: avatar, Value: "old", Base: 1})
	s.avatar = s.op(0, Op{Seq: 12, Kind: avatar, Value: "new", Base: 1})
	s.hit = s.op(0, Op{Seq: 13, Kind: search, Of: s.a2, Saw: "ID3", Base: 1})
	s.miss = s.op(0, Op{Seq: 14, Kind: search, Of: s.remove, Saw: missing, Base: 1})
	node := func(i int) *NodeAnswers {
		n := s.node(i)
		n.Rooms[hall][2].Body = commonWord
		n.avatars = map[string]string{annsAvatar: "new"}
		n.files = map[string]string{annsFile: "file", annsAvatar: "new"}
		n.found = map[string]bool{"ID3": true}
		return &n
	}
	s.a.Nodes = []NodeAnswers{*node(0), *node(1)}
	s.h.backups = []backup{{before: node(0), restored: node(2)}}
	s.backup = &s.h.backups[0]
	return s
}

// lose removes a file from all nodes after faults of node 1, which come a minute apart.
func (s *fileStory) lose(path string, troubles ...Trouble) {
	for _, t := range troubles {
		s.fault(t, 1)
	}
	for _, n := range s.a.Nodes {
		delete(n.files, path)
	}
}

func (s *fileStory) fault(t Trouble, victim int) {
	at := time.Duration(1+len(s.h.Faults)) * time.Minute
	s.h.Faults = append(s.h.Faults, Struck{Fault: Fault{Trouble: t, Victim: victim}, Start: at, Healed: at + 1, Converged: at + 2})
}

// refuseUpload adds a post of the upload that gets 422 after a fault.
func (s *fileStory) refuseUpload(t Trouble, victim int) {
	s.fault(t, victim)
	o := s.op(0, Op{Seq: 15, Kind: Post, Nonce: "a4", upload: s.upload})
	o.Outcome, o.Why, o.End = Refused, "invalid_field", time.Hour
}

func (s *fileStory) revertAvatar() {
	s.wipe()
	for _, n := range s.a.Nodes {
		n.avatars[annsAvatar], n.files[annsAvatar] = "old", "old"
	}
}

// Each rule for files, search and backups reports its violations, and nothing that is allowed.
func TestCheckFiles(t *testing.T) {
	failure := errors.New("exit status 1")
	for _, c := range []struct {
		name  string
		want  Crime
		spoil func(s *fileStory)
	}{
		{"all is well", "", func(*fileStory) {}},

		{"a file on two disks goes with one", lostFile, func(s *fileStory) { s.lose(annsFile, Wipe) }},
		{"a local file goes with its disk", "", func(s *fileStory) { s.a2.Level = "local"; s.lose(annsFile, Wipe) }},
		{"a local file goes with a leave", lostFile, func(s *fileStory) { s.a2.Level = "local"; s.wipe(); s.lose(annsFile, Replace) }},
		{"a local file goes a round later", lostFile, func(s *fileStory) { s.a2.Level = "local"; s.lose(annsFile, Kill, Wipe) }},
		{"an unacknowledged file goes with a disk", "", func(s *fileStory) { s.a2.Outcome = Unknown; s.lose(annsFile, Wipe) }},
		{"an unacknowledged file goes with a crash", lostFile, func(s *fileStory) { s.a2.Outcome = Unknown; s.lose(annsFile, Kill) }},
		{"one node lacks a file", uncopied, func(s *fileStory) { delete(s.a.Nodes[1].files, annsFile) }},
		{"one node has other bytes", corrupt, func(s *fileStory) { s.a.Nodes[1].files[annsFile] = "fi" }},
		{"a download has other bytes", corrupt, func(s *fileStory) { s.download.Saw = "fi" }},
		{"a download fails", "", func(s *fileStory) { s.download.Outcome, s.download.Saw = Unknown, "" }},

		{"the image of an avatar is lost", lostFile, func(s *fileStory) { s.lose(annsAvatar, Wipe) }},
		{"an avatar disappears", Lost, func(s *fileStory) { clear(s.a.Nodes[1].avatars) }},
		{"an avatar is undone", Lost, (*fileStory).revertAvatar},
		{"a local avatar is undone", "", func(s *fileStory) { s.avatar.Level = "local"; s.revertAvatar() }},
		{"an unacknowledged avatar wins", "", func(s *fileStory) { s.avatar.Outcome, s.avatar.Value = Unknown, "" }},

		{"422 while the upload's node is away", rejected, func(s *fileStory) { s.refuseUpload(Kill, 1) }},
		{"422 after another node left", rejected, func(s *fileStory) { s.refuseUpload(Replace, 0) }},
		{"422 after the upload's node left", "", func(s *fileStory) { s.refuseUpload(Replace, 1) }},
		{"422 for a repeat", rejected, func(s *fileStory) { s.repeat.Outcome, s.repeat.Why = Refused, "invalid_field" }},
		{"a repeat returns a new message", Doubled, func(s *fileStory) { s.repeat.Saw = "ID9" }},

		{"a search misses a post", badSearch, func(s *fileStory) { s.hit.Saw = missing }},
		{"a search without a position misses it", "", func(s *fileStory) { s.hit.Saw, s.hit.Base = missing, 14 }},
		{"a search finds a deleted message", badSearch, func(s *fileStory) { s.miss.Saw = "ID4" }},
		{"the last search misses a message", badSearch, func(s *fileStory) { clear(s.a.Nodes[1].found) }},
		{"the last search finds a deleted message", badSearch, func(s *fileStory) { s.a.Nodes[1].found["ID4"] = true }},
		{"a restored node misses a message", badSearch, func(s *fileStory) { clear(s.backup.restored.found) }},

		{"a backup does not restore", badBackup, func(s *fileStory) { s.backup.broken = failure }},
		{"a backup lacks a message", badBackup, func(s *fileStory) { s.backup.restored.Rooms[hall] = s.backup.restored.Rooms[hall][1:] }},
		{"a backup lacks an edit", badBackup, func(s *fileStory) { s.backup.restored.Rooms[hall][0].Body = "first" }},
		{"a backup has a later edit", "", func(s *fileStory) { s.backup.before.Rooms[hall][0].Body = "first" }},
		{"a backup lacks a deletion", badBackup, func(s *fileStory) { s.a3.file, s.backup.restored.Rooms[hall][3].Deleted = "", false }},
		{"a backup lacks a file", badBackup, func(s *fileStory) { delete(s.backup.restored.files, annsFile) }},
		{"a backup lacks an avatar", badBackup, func(s *fileStory) { clear(s.backup.restored.avatars) }},
		{"a backup fails during faults", "", func(s *fileStory) { s.backup.refused = failure }},
		{"a backup fails in a healthy cluster", badBackup, func(s *fileStory) { s.backup.refused, s.backup.quiet = failure, true }},
		{"a backup fails because a local file is lost", "", func(s *fileStory) {
			s.backup.refused, s.backup.quiet, s.a2.Level = failure, true, "local"
			s.lose(annsFile, Wipe)
		}},

		{"a full node keeps its clients", unhealthy, func(s *fileStory) { s.h.unhealthy = []string{"history returns 200"} }},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newFileStory()
			c.spoil(s)
			var want []string
			if c.want != "" {
				want = []string{"1 " + string(c.want)}
			}
			if v := Check(&s.h, &s.a); !slices.Equal(v.Guilty(), want) {
				t.Errorf("found %v, want %v\n%s", v.Guilty(), want, strings.Join(v.Details, "\n"))
			}
		})
	}
}
