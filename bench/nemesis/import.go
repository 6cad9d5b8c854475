package nemesis

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

// How many messages the export gains before an import.
const (
	fewMessages  = 50
	manyMessages = 3000 // several batches, so that a kill comes between two
)

// The export's public and private channel, and its people. The first person is mapped to the migrator.
var (
	importRooms  = [...]string{"annals", "vault"}
	importPeople = [...]string{"migrator", "scribe", "clerk"}
)

// migrator is an operator who imports a growing Slack export. Users do not enter its rooms, so only its
// own checks see them.
type migrator struct {
	user
	dir string

	mu   sync.Mutex // held during an import
	size int        // of the export
}

// importHistory is what the migrator has done and found.
type importHistory struct {
	runs, finished, interrupted, messages int
	wrong                                 []string
}

// imported is a message of the export.
type imported struct {
	room, author, body string
	at, root           int64 // in Unix milliseconds; root is 0 unless it is a reply
	reactions          int
	pinned             bool
}

// exported returns message i of the export. A third are replies, to a root far enough back for another batch.
func exported(i int) imported {
	at := func(i int) int64 { return 1_600_000_000_000 + 1001*int64(i) }
	m := imported{room: importRooms[i%2], author: importPeople[i/2%3], body: fmt.Sprint("history ", i, " @migrator"), at: at(i), pinned: i == 0}
	if i%6 >= 4 {
		m.root = at(i/18*6 + i%2)
	}
	if i%5 == 0 {
		m.reactions = 1
	}
	return m
}

// planImports adds an import to a round in the first third of a run, and keeps imports out of later ones
// unless they were asked for. They cause resets, and the checker forgets what a session missed before one.
func (r *run) planImports(round *round, done int) {
	early := done < max(1, r.config.Faults/3) || r.rec.now() < r.config.Time/3
	round.imports = early && r.migrator != nil
	for i, f := range round.faults {
		if f.Trouble != killImporting {
			continue
		}
		if round.imports = false; r.migrator == nil || !early && r.config.Only == "" {
			round.faults[i].Trouble = Kill
		}
	}
}

func (m *migrator) note(change func(*importHistory)) {
	m.rec.mu.Lock()
	defer m.rec.mu.Unlock()
	change(&m.rec.h.imports)
}

func (m *migrator) path(name ...string) string { return filepath.Join(m.dir, filepath.Join(name...)) }

// open makes the account, and the export without its messages. The caller waits until all nodes have the account.
func (m *migrator) open(ctx context.Context) error {
	err := m.register(ctx, m.fleet.nodes[0])
	for _, room := range importRooms {
		err = errors.Join(err, os.MkdirAll(m.path("slack", room), 0o700))
	}
	const channel = `[{"id":%q,"name":%q,"members":["Umigrator","Uscribe","Uclerk"]}]`
	for name, text := range map[string]string{
		"people.csv":          "id,account\nUmigrator,migrator\n",
		"slack/users.json":    `[{"id":"Umigrator","name":"old"},{"id":"Uscribe","name":"scribe"},{"id":"Uclerk","name":"clerk"}]`,
		"slack/channels.json": fmt.Sprintf(channel, "C1", importRooms[0]),
		"slack/groups.json":   fmt.Sprintf(channel, "G1", importRooms[1]),
	} {
		err = errors.Join(err, os.WriteFile(m.path(name), []byte(text), 0o600))
	}
	return err
}

func (m *migrator) growLocked(more int) (err error) {
	ts := func(ms int64) string { return fmt.Sprintf("%d.%03d000", ms/1000, ms%1000) }
	m.size += more
	days := map[string][]any{}
	for i := range m.size {
		e := exported(i)
		post := map[string]any{"type": "message", "ts": ts(e.at), "user": "U" + e.author, "text": strings.Replace(e.body, "@migrator", "<@Umigrator>", 1)}
		if e.root > 0 {
			post["thread_ts"] = ts(e.root)
		}
		if e.reactions > 0 {
			post["reactions"] = json.RawMessage(`[{"name":"+1","users":["Uclerk"],"count":1}]`)
		}
		if e.pinned {
			post["pinned_to"] = []string{"C1"}
		}
		days[e.room] = append(days[e.room], post)
	}
	for room, posts := range days {
		text, failed := json.Marshal(posts)
		err = errors.Join(err, failed, os.WriteFile(m.path("slack", room, "2020-09-13.json"), text, 0o600))
	}
	return err
}

func (m *migrator) importLocked(ctx context.Context, n *node, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	_, err := n.command(ctx, "admin", "import", "--people", m.path("people.csv"), "--links", m.path("links.csv"), m.path("slack"))
	m.note(func(h *importHistory) {
		if h.runs, h.messages = h.runs+1, m.size; err == nil {
			h.finished++
		}
	})
	return err
}

// bring adds messages to the export, and imports it on a node.
func (m *migrator) bring(ctx context.Context, n *node, more int, timeout time.Duration) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.growLocked(more); err != nil {
		return err
	}
	return m.importLocked(ctx, n, timeout)
}

// killImporting kills a node as soon as it shows a new message of an import, and repeats that on another.
func (m *migrator) killImporting(ctx context.Context, n *node) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	next := exported(m.size).at
	if err := m.growLocked(manyMessages); err != nil {
		return err
	}
	importing, ended := context.WithCancel(ctx)
	failed := make(chan error, 1)
	go func() { defer ended(); failed <- m.importLocked(ctx, n, reactionTimeout) }()
	begun := poll(importing, time.Millisecond, func() error {
		var page struct{ Items []struct{ At time.Time } }
		_, err := n.get(importing, "/rooms/"+importRooms[0]+"/messages?limit=1", m.token, &page)
		if err == nil && (len(page.Items) == 0 || page.Items[0].At.UnixMilli() < next) {
			err = errors.New("it has no new message")
		}
		return err
	}) == nil
	err := n.kill()
	if <-failed != nil && begun {
		m.note(func(h *importHistory) { h.interrupted++ })
	}
	_ = m.importLocked(ctx, m.fleet.other(n.index), reactionTimeout) // that node may have a fault too
	return err
}

// settle runs the last import, which must succeed, and compares every node with the export.
func (m *migrator) settle(ctx context.Context) error {
	if err := m.bring(ctx, m.fleet.any(), fewMessages, transferTimeout); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, convergePatience)
	defer cancel()
	return m.fleet.each(func(n *node) error {
		// An import has its own origins, so the warden's marks do not show that it has arrived.
		err := poll(ctx, 200*time.Millisecond, func() error { return m.compare(ctx, n) })
		m.note(func(h *importHistory) {
			if err != nil {
				h.wrong = append(h.wrong, fmt.Sprintf("node %d: %v", n.index, err))
			}
		})
		return nil
	})
}

// compare returns the first difference between a node and the export.
func (m *migrator) compare(ctx context.Context, n *node) error {
	for i, room := range importRooms {
		got, err := m.read(ctx, n, room)
		if err != nil {
			return err
		}
		for j, message := range got {
			if want := exported(2*j + i); message != want {
				return fmt.Errorf("message %d is %+v, want %+v", j, message, want)
			}
		}
		if len(got) != m.size/2 {
			return fmt.Errorf("%s has %d messages, want %d", room, len(got), m.size/2)
		}
	}
	var joined struct {
		Items []struct {
			Name             string
			Private          bool
			Unread, Mentions int
		}
	}
	a, err := n.get(ctx, "/rooms?filter=joined", m.token, &joined)
	for _, r := range joined.Items {
		if r.Unread > 0 || r.Mentions > 0 || r.Private != (r.Name == importRooms[1]) {
			return fmt.Errorf("%s is unread, or has other access: %s", r.Name, a.body)
		}
	}
	return err
}

// read returns the messages of a room in order.
func (m *migrator) read(ctx context.Context, n *node, room string) (list []imported, _ error) {
	w, shown := &warden{user: &m.user}, &NodeAnswers{Documents: map[string]string{}, pins: map[string]bool{}}
	var members struct {
		Items []struct{ ID, Username string }
	}
	_, err := n.get(ctx, "/rooms/"+room+"/members", m.token, &members)
	history, unread := m.history(ctx, n, room)
	if err = errors.Join(err, unread, w.readPins(ctx, n, room, shown)); err != nil {
		return nil, err
	}
	names, times := map[string]string{}, map[string]int64{}
	for _, member := range members.Items {
		names[member.ID] = member.Username
	}
	for _, s := range history {
		times[s.ID] = s.at
		list = append(list, imported{room, names[s.User], s.Body, s.at, times[s.root], s.Reactions["👍"], shown.pins[s.ID]})
	}
	return list, nil
}
