package node

import (
	"flag"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/residue"
	"github.com/klatch-chat/klatch/internal/testenv/rig"
	"github.com/klatch-chat/klatch/internal/testenv/s3test"
)

var (
	healthyAwake = flag.Duration("healthy.awake", 3*time.Minute, "how long the nodes of TestHealthySetups run each day; with 24h they never stop")
	healthyDays  = flag.Int("healthy.days", 40, "the last day of TestHealthySetups, without -short")
)

const (
	wholeDay = 24 * time.Hour
	// keptVisits is the retention of the room news, in visits: messages age only while a node runs.
	keptVisits = 2
)

// visitedDays returns the days on which the nodes run. Those of make test lie beyond each threshold: a week
// without a backup, a month of a session, and the renewal of a certificate.
func visitedDays() (days []int) {
	if testing.Short() {
		return []int{0, 1, 2, 11, 21, 31, 40}
	}
	for day := range *healthyDays + 1 {
		days = append(days, day)
	}
	return days
}

// Each setup of the manual stays healthy for 40 days: no node ever lists a problem, and all erase on schedule.
//
// The nodes are those of klatch serve, with their own diagnosis and default intervals. Time, the network, the
// store's disk and all other servers are simulated. An idle node wakes several times a second, so by default the nodes
// run only for some minutes of a day. NATS is missing, because its server is a process on real time.
func TestHealthySetups(t *testing.T) {
	testenv.Bulk(t)
	s3test.Setenv(t)
	usual := config.Disk
	defer func() { config.Disk = usual }()
	for _, setup := range healthySetups {
		t.Run(setup.name, func(t *testing.T) {
			disk := &faultyDisk{FS: vfs.NewMem()}
			disk.free.Store(50 << 30)
			config.Disk = disk
			rig.Simulate(t, func(t *testing.T) {
				s := &installation{t: t, logs: &logText{}}
				defer func() {
					if t.Failed() {
						t.Logf("the log ends with:\n%s", s.logs.String()[max(0, len(s.logs.String())-8000):])
					}
				}()
				setup.install(s)
				s.live()
			})
		})
	}
}

// installation is a setup of the manual. Its fields are for healthySetups.
type installation struct {
	t       *testing.T
	configs []config.Config
	front   func() string  // returns the address that people use; nil: that of a node
	bucket  *s3mem.Backend // of the files; nil: none
	founded []func()       // run once, when ada has signed up
	daily   []func(day int)
	atEnd   []func()

	logs  *logText
	nodes []*examined // that run
	token string
}

func (s *installation) addNode(flags values) *config.Config {
	all := values{"session-lifetime": "60d"}
	for name, text := range flags {
		all[name] = text
	}
	s.configs = append(s.configs, nodeConfig(s.t, s.t.TempDir(), all))
	return &s.configs[len(s.configs)-1]
}

// start starts all nodes at once. A member is ready before it has met all others, so it also waits for that.
func (s *installation) start() {
	s.nodes = make([]*examined, len(s.configs))
	var starts sync.WaitGroup
	for i, c := range s.configs {
		starts.Go(func() {
			x := &examined{t: s.t, token: s.token}
			log, _ := newLogger(s.logs, c)
			x.node, x.stop = startConfigured(s.t, c, log.With("in", i))
			s.nodes[i] = x
		})
	}
	starts.Wait()
	for _, x := range s.nodes {
		await(s.t, "a ready node", func() bool { return x != nil && x.diagnosis.engine.Ready() })
		if len(s.nodes) > 1 {
			await(s.t, "a member to meet all others", func() bool { return x.knownMembers() == len(s.nodes) })
		}
	}
}

// knownMembers counts the members that a node can reach and whose store format it knows, including itself.
func (x *examined) knownMembers() (count int) {
	for _, m := range x.members.Members() {
		if m.Reachable() && m.Format > 0 {
			count++
		}
	}
	return count
}

func (s *installation) stop() {
	for _, x := range s.nodes {
		succeed(s.t, x.stop())
	}
	s.nodes = nil
}

func (s *installation) live() {
	begun, days := time.Now(), visitedDays()
	for visit, day := range days {
		if s.nodes == nil {
			time.Sleep(time.Until(begun.Add(time.Duration(day) * (wholeDay + *healthyAwake))))
			s.start()
		}
		end := time.Now().Add(*healthyAwake)
		if visit == 0 && *healthyAwake == wholeDay {
			end = end.Add(-wholeDay / 2) // so that no check meets an erasure
		}
		if visit == 0 {
			s.found()
		}
		s.chat(visit)
		for _, chore := range s.daily {
			chore(day)
		}
		time.Sleep(time.Until(end))
		s.check(visit, day)
		if *healthyAwake < wholeDay && visit < len(days)-1 {
			s.stop()
		}
	}
	for _, check := range s.atEnd {
		check()
	}
}

func (s *installation) found() {
	x := s.nodes[0]
	_, invite, _ := strings.Cut(x.command("invite", "add", "--admin"), "#invite=")
	x.setup = strings.Fields(invite)[0]
	s.token = x.signUp().token
	x.must("POST", "/rooms", object{"name": "news"})
	if format := x.diagnosis.store.Format(); format != 2 {
		s.t.Errorf("a new installation has the store format %d", format)
	}
	x.command("retention", "enable", "--yes")
	x.command("retention", "set", fmt.Sprintf("%.0fs", (keptVisits**healthyAwake).Seconds()), "--room", "news", "--yes")
	s.send(0, "POST", "/rooms/tea/messages", object{"body": "stayingword"})
	for _, prepare := range s.founded {
		prepare()
	}
}

// send makes a request to a node, or to what stands before it.
func (s *installation) send(node int, method, path string, body any) object {
	s.t.Helper()
	address := s.nodes[node].public.URL()
	if s.front != nil {
		address = s.front()
	}
	return parseObject(rig.At(s.t, address).As(s.token).Do(method, path, body).OK().Body)
}

func deletedWord(visit int) string { return fmt.Sprintf("deleted%02dx", visit) }
func fileWord(visit int) string    { return fmt.Sprintf("attached%02dx", visit) }
func agingWord(visit int) string   { return fmt.Sprintf("aging%02dx", visit) }

// chat posts a message that will expire, and deletes one with a file. The nodes alternate.
func (s *installation) chat(visit int) {
	node := visit % len(s.nodes)
	s.nodes[node].token = s.token
	s.send(node, "POST", "/rooms/news/messages", object{"body": agingWord(visit)})
	_, file := s.nodes[node].sendFile(fileWord(visit))
	id := s.send(node, "POST", "/rooms/tea/messages", object{"body": deletedWord(visit), "attachments": []object{{"id": file}}}).text("id")
	s.send(node, "DELETE", "/rooms/tea/messages/"+id, nil)
}

// check runs at the end of a visit. All that was deleted before that visit has had its erasure.
func (s *installation) check(visit, day int) {
	if line := grepText(s.logs.String(), "a problem has begun"); line != "" {
		s.t.Fatalf("by day %d: %s", day, line)
	}
	present, erased := []string{"stayingword", agingWord(visit)}, []string{}
	if visit == 0 {
		present = append(present, deletedWord(0), fileWord(0)) // the search below would find them
	} else {
		erased = append(erased, deletedWord(visit-1), fileWord(visit-1))
	}
	expired := visit - keptVisits - 2 // one visit to expire, and one to be erased
	if *healthyAwake < wholeDay {
		expired -= visit / 8 // retention remembers 16 downtimes, and merges further ones in favour of the messages
	}
	if expired >= 0 {
		erased = append(erased, agingWord(expired))
	}
	for i, c := range s.configs {
		places := s.search(c.Data, append(erased, present...))
		for _, word := range erased {
			if strings.Contains(places, word) {
				s.t.Fatalf("on day %d, node %d still has %s", day, i, grepText(places, word))
			}
		}
		for _, word := range present {
			if !strings.Contains(places, word) {
				s.t.Fatalf("on day %d, node %d lacks %s", day, i, word)
			}
		}
	}
	if visit > 0 {
		s.nodes[0].command("erase", "--status")
	}
}

// search returns a line for each place where a data directory has one of the words.
func (s *installation) search(data string, words []string) string {
	inStore, err := residue.Find(config.Disk, data, words...)
	succeed(s.t, err)
	inFiles, err := residue.Find(vfs.Default, data, words...)
	succeed(s.t, err)
	return strings.Join(slices.Concat(inStore, inFiles, s.searchBucket(words)), "\n")
}

func (s *installation) searchBucket(words []string) (found []string) {
	if s.bucket == nil {
		return nil
	}
	list, err := s.bucket.ListBucket(s3test.Bucket, nil, gofakes3.ListBucketPage{})
	succeed(s.t, err)
	for _, item := range list.Contents {
		stored, err := s.bucket.GetObject(s3test.Bucket, item.Key, nil)
		succeed(s.t, err)
		content, err := io.ReadAll(stored.Contents)
		succeed(s.t, err)
		for _, word := range words {
			if strings.Contains(string(content), word) {
				found = append(found, item.Key+": "+word)
			}
		}
	}
	return found
}
