package e2e_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/testenv"
)

var (
	webhookEvents = flag.Int("webhooks.events", 600, "how many events the receiver of TestWebhookBacklog misses")
	webhookRounds = flag.Int("webhooks.rounds", 0, "how often TestWebhookSpeed measures each case; 0: not at all")
	webhookPosts  = flag.Int("webhooks.posts", 50_000, "the posts of one such measurement")
)

const webhookWriters = 32

func startWebhookNode(t *testing.T) *groupNode {
	n := &groupNode{t: t, binary: buildKlatch(t), data: t.TempDir(), addr: freeAddress(t), ops: freeAddress(t)}
	n.args = []string{"--rate-limit", "off", "--memory", "16MiB", "--outbound-allow", "loopback"}
	n.environ = []string{"KLATCH_AUTH_JWT_SECRET=" + groupSecret}
	t.Cleanup(n.end)
	n.start()
	postOn(t, n, "this creates the room")
	return n
}

// postMany posts the numbers from first to end over WebSocket, each writer in its own room and in
// ascending order. It returns the posts a second.
func postMany(t *testing.T, n *groupNode, first, end int) float64 {
	var writers []*client.Client
	for i := range webhookWriters {
		c, err := client.Dial(t.Context(), client.Config{URL: n.url(), Token: groupToken(t, fmt.Sprint("user", i), fmt.Sprint("room", i)), OnEvent: func(client.Event) {}})
		mustSucceed(t, err)
		defer c.Close()
		writers = append(writers, c)
	}
	var all sync.WaitGroup
	begun := time.Now()
	for i, c := range writers {
		all.Go(func() {
			for number := first; number < end; number++ {
				if number%webhookWriters != i {
					continue
				}
				if _, err := c.Post(t.Context(), client.Post{Room: fmt.Sprint("room", i), Body: fmt.Sprintf("%0100d", number)}); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	all.Wait()
	return float64(end-first) / time.Since(begun).Seconds()
}

var heapAlloc = regexp.MustCompile(`(?m)^# HeapAlloc = (\d+)$`)

// liveHeap returns the MiB of a node's heap after a garbage collection.
func liveHeap(t *testing.T, n *groupNode) float64 {
	m := heapAlloc.FindStringSubmatch(fetch(t, "http://"+n.ops+"/debug/pprof/heap?gc=1&debug=1"))
	if m == nil {
		t.Fatal("the heap profile has no HeapAlloc")
	}
	bytes, _ := strconv.ParseFloat(m[1], 64)
	return bytes / (1 << 20)
}

// A receiver that was down gets every event, each room's in order. make check-webhooks also compares
// the node's heap with that of a node without webhooks: caches and indexes grow on both.
func TestWebhookBacklog(t *testing.T) {
	testenv.Long(t, "hundreds of posts to a real node")
	t.Parallel()
	n, events := startWebhookNode(t), *webhookEvents
	r := addWebhook(n)
	r.down.Store(true)
	heaps := func(n *groupNode) (mib []float64) {
		for quarter := range 4 {
			postMany(t, n, events*quarter/4, events*(quarter+1)/4)
			if *webhookRounds > 0 {
				mib = append(mib, liveHeap(t, n))
			}
		}
		return mib
	}
	waiting := heaps(n)
	if backlog := r.stateOn(n).Backlog; backlog < events {
		t.Errorf("the backlog is %d", backlog)
	}
	r.down.Store(false)
	n.mustKlatch("admin", "outgoing-webhook", "set", "--paused=false", r.id) // ends the backoff
	begun := time.Now()
	var sending []float64
	for part := range 20 {
		await(t, "the backlog", func() bool { return len(r.received()) >= events*(part+1)/20 })
		if *webhookRounds > 0 && part%5 == 3 {
			sending = append(sending, liveHeap(t, n))
		}
	}
	t.Logf("%d missed events arrived in %s", len(r.received()), time.Since(begun).Round(time.Millisecond))
	var next [webhookWriters]int
	for _, body := range r.received() {
		number, _ := strconv.Atoi(body)
		room := number % webhookWriters
		if number/webhookWriters != next[room] {
			t.Fatalf("post %d arrived as number %d of its room", number, next[room])
		}
		next[room]++
	}
	if *webhookRounds == 0 {
		return
	}
	n.stop()
	without := heaps(startWebhookNode(t))
	t.Logf("live heap in MiB after each quarter: without a webhook %.1f, with a dead receiver %.1f; while the backlog is sent %.1f", without, waiting, sending)
	// The bodies alone have 10 MB. Sending also fills the caches, which --memory bounds.
	if base := slices.Max(without); slices.Max(waiting) > base+4 || slices.Max(sending) > base+8 {
		t.Error("the backlog costs more than 4 MiB while it waits, or more than 8 MiB while it is sent")
	}
}

// A dead receiver costs posts at most a tenth of their speed.
func TestWebhookSpeed(t *testing.T) {
	if *webhookRounds == 0 {
		t.Skip("make check-webhooks runs this")
	}
	cases := []string{"no webhook", "a dead receiver", "a live receiver"}
	rates := make([][]float64, len(cases))
	for round := range *webhookRounds {
		for turn := range cases {
			i := (round + turn) % len(cases)
			n := startWebhookNode(t)
			if i > 0 {
				if r := addWebhook(n); i == 1 {
					r.Close()
				}
			}
			rates[i] = append(rates[i], postMany(t, n, 0, *webhookPosts))
			n.stop()
		}
	}
	median := func(i int) float64 { return slices.Sorted(slices.Values(rates[i]))[len(rates[i])/2] }
	for i, name := range cases {
		t.Logf("%-16s %6.0f posts/s, %3.0f %%; the median of %.0f", name, median(i), 100*median(i)/median(0), rates[i])
	}
	if median(1) < .9*median(0) {
		t.Error("a dead receiver costs more than 10 % of the speed")
	}
}

// A room whose events the receiver always refuses delays no other. make check-webhooks also checks the time.
func TestWebhookWithAFailingRoom(t *testing.T) {
	testenv.Long(t, "a thousand rooms on a real node")
	const rooms, latency = 1000, 20 * time.Millisecond
	var arrived atomic.Int64
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		<-time.After(latency)
		if body, _ := io.ReadAll(r.Body); bytes.Contains(body, []byte(`"name":"room0"`)) {
			w.WriteHeader(http.StatusBadRequest)
		} else {
			arrived.Add(1)
		}
	}))
	t.Cleanup(receiver.Close)
	n := startWebhookNode(t)
	var hook struct{ ID string }
	mustSucceed(t, json.Unmarshal([]byte(n.mustKlatch("admin", "outgoing-webhook", "add", "--json", "--paused", "--event", "message.posted", receiver.URL)), &hook))
	for i := range 1 + rooms {
		room := fmt.Sprint("room", i)
		_, err := post(client.REST{URL: n.url(), Token: groupToken(t, fmt.Sprint("user", i), room)}, room, posting{Body: "hello"})
		mustSucceed(t, err)
	}
	begun := time.Now()
	n.mustKlatch("admin", "outgoing-webhook", "set", "--paused=false", hook.ID)
	await(t, "the events of the other rooms", func() bool { return arrived.Load() == rooms })
	took := time.Since(begun).Round(time.Millisecond)
	if t.Logf("%d rooms arrived in %s at a receiver that takes %s", rooms, took, latency); *webhookRounds > 0 && took > 2*time.Second {
		t.Error("that is more than 2 s")
	}
}
