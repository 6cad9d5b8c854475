package e2e_test

import (
	"bufio"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

var importSpeed = flag.Int("import.speed", 0, "how many messages TestImportSpeed imports; 0 skips it")

// writeBusySlack writes an export of 200 people in 20 channels, with 5,000 messages a day of about 100
// bytes. A fifth are replies, a tenth have a reaction, and a tenth a mention.
func writeBusySlack(t *testing.T, dir string, messages int) {
	const people, channels, daily = 200, 20, 250
	write := func(name string, list []map[string]any) {
		path := filepath.Join(dir, name)
		mustSucceed(t, os.MkdirAll(filepath.Dir(path), 0o700))
		f, err := os.Create(path)
		mustSucceed(t, err)
		w := bufio.NewWriter(f)
		mustSucceed(t, errors.Join(json.NewEncoder(w).Encode(list), w.Flush(), f.Close()))
	}
	rng := rand.New(rand.NewPCG(1, 2))
	words := rand.NewZipf(rng, 1.1, 2, 50_000)
	var users, rooms []map[string]any
	var ids []string
	for i := range people {
		ids = append(ids, fmt.Sprint("U", i))
		users = append(users, map[string]any{"id": ids[i], "name": fmt.Sprint("person", i)})
	}
	for c := range channels {
		name := fmt.Sprint("channel", c)
		rooms = append(rooms, map[string]any{"id": fmt.Sprint("C", c), "name": name, "members": ids})
		for day := range messages / channels / daily {
			var list []map[string]any
			start, root := time.Date(2015, 1, 1+day, 0, 0, 0, 0, time.UTC), ""
			for i := range daily {
				var text strings.Builder
				for text.Len() < 100 {
					fmt.Fprintf(&text, "w%x ", words.Uint64()*2654435761%(1<<24))
				}
				ts := fmt.Sprintf("%d.%06d", start.Unix()+int64(i*300+rng.IntN(300)), rng.IntN(1e6))
				m := map[string]any{"type": "message", "user": ids[rng.IntN(people)], "ts": ts, "text": text.String()}
				if i%5 == 4 {
					m["thread_ts"] = root
				} else {
					root = ts
				}
				switch rng.IntN(10) {
				case 0:
					m["reactions"] = []map[string]any{{"name": "+1", "count": 1, "users": []string{ids[rng.IntN(people)]}}}
				case 1:
					m["text"] = text.String() + "<@" + ids[rng.IntN(people)] + ">"
				}
				list = append(list, m)
			}
			write(filepath.Join(name, start.Format(time.DateOnly)+".json"), list)
		}
	}
	write("users.json", users)
	write("channels.json", rooms)
}

var peakMemory = regexp.MustCompile(`VmHWM:\s*(.*)`)

// peakOf returns the most memory that a process has used, on Linux; "" if it has ended.
func peakOf(pid int) string {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if m := peakMemory.FindSubmatch(status); m != nil {
		return string(m[1])
	}
	return ""
}

// TestImportSpeed measures an import into a node with the default memory, while a user posts 50 times a second.
func TestImportSpeed(t *testing.T) {
	if *importSpeed == 0 {
		t.Skip("set -import.speed")
	}
	dir := t.TempDir()
	writeBusySlack(t, filepath.Join(dir, "export"), *importSpeed)
	mustSucceed(t, exec.Command("sync").Run()) // or the node's first syncs would wait for the export
	n := newGroup(t, buildKlatch(t), 1, "--memory", "256MiB").nodes[0]
	ada := rest(t, n.url(), "ada", "tea")
	cmd := exec.Command(n.binary, "admin", "import", "--data", n.data, "--json", "export")
	var out strings.Builder
	cmd.Dir, cmd.Stdout = dir, &out
	start, ended := time.Now(), make(chan error, 1)
	mustSucceed(t, cmd.Start())
	go func() { ended <- cmd.Wait() }()
	var took []time.Duration
	var peak string
	var mu sync.Mutex
	var posts sync.WaitGroup
	for due := start; len(ended) == 0; due = due.Add(20 * time.Millisecond) {
		time.Sleep(time.Until(due))
		posts.Go(func() {
			if _, err := post(ada, "tea", posting{Body: "meanwhile"}); err != nil {
				t.Error(err)
			}
			mu.Lock()
			defer mu.Unlock()
			took = append(took, time.Since(due))
		})
		if now := peakOf(cmd.Process.Pid); now != "" {
			peak = now
		}
	}
	elapsed := time.Since(start)
	posts.Wait()
	var report struct {
		Counts struct{ Message struct{ Imported int } }
	}
	mustSucceed(t, errors.Join(<-ended, json.Unmarshal([]byte(out.String()), &report)))
	if report.Counts.Message.Imported != *importSpeed {
		t.Fatalf("the report is %s", &out)
	}
	slices.Sort(took)
	t.Logf("%.0f messages a second (%.1f s); live posts: p50 %s, p99 %s, at most %s; peak memory: command %s, node %s", float64(*importSpeed)/elapsed.Seconds(), elapsed.Seconds(),
		took[len(took)/2], took[len(took)*99/100], took[len(took)-1], peak, peakOf(n.process.Pid))
	for ; time.Since(start) < 10*elapsed; time.Sleep(time.Second) {
		var stats struct {
			Store struct {
				Unindexed int `json:"search_behind"`
			}
		}
		mustSucceed(t, json.Unmarshal([]byte(n.mustKlatch("admin", "stats", "--json")), &stats))
		if stats.Store.Unindexed < 1000 { // the indexer does not wake for a few
			t.Logf("search has it %.0f s later; peak memory of the node %s", (time.Since(start) - elapsed).Seconds(), peakOf(n.process.Pid))
			return
		}
	}
	t.Error("the search index does not catch up")
}
