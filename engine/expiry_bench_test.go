package engine_test

import (
	"context"
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"path/filepath"
	"runtime"
	"runtime/metrics"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/seen"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/storage"
)

var (
	erasedMessages = flag.Int("engine.erased", 1_000_000, "how many messages BenchmarkErasure removes")
	dailyMessages  = flag.Int("engine.daily", 400, "how many messages BenchmarkRetention posts a day")
)

// company is a node on a real disk, with people who talk in some rooms.
type company struct {
	*node
	dir   string
	clock *steppedClock
	users []*engine.Identity
	rooms []engine.ID
}

func openCompany(b *testing.B, memory int64) *company {
	c := &company{dir: b.TempDir(), clock: newSteppedClock()}
	c.node = startNode(b, enginetest.New(b, c.dir, storage.Options{Memory: memory}), c.clock.use)
	for i := range 20 {
		c.users = append(c.users, c.AddUser(fmt.Sprint("user", i)))
	}
	for i := range 10 {
		c.rooms = append(c.rooms, c.AddRoom(fmt.Sprint("room", i), c.users...))
	}
	return c
}

// talk posts messages of about 100 bytes, many at a time, and calls then for each.
func (c *company) talk(messages int, then func(rng *rand.Rand, who *engine.Identity, m engine.Message) error) {
	var all sync.WaitGroup
	for range 200 {
		all.Go(func() {
			rng := rand.New(rand.NewPCG(rand.Uint64(), 0))
			words := rand.NewZipf(rng, 1.1, 2, 50_000)
			for range messages / 200 {
				post := engine.NewMessage{Room: c.rooms[rng.IntN(len(c.rooms))], Nonce: fmt.Sprintf("%x", rng.Uint64())}
				for len(post.Body) < 100 {
					post.Body += fmt.Sprintf("w%x ", words.Uint64()*2654435761%(1<<24))
				}
				who := c.users[rng.IntN(len(c.users))]
				m, _, err := c.Post(context.Background(), who, post)
				if err == nil {
					err = then(rng, who, m)
				}
				if err != nil {
					c.t.Error(err)
					return
				}
			}
		})
	}
	all.Wait()
}

// size returns the bytes of the data directory, and how many of them are tables.
func (c *company) size() (all, tables float64) {
	_ = filepath.Walk(c.dir, func(path string, info fs.FileInfo, err error) error {
		if err == nil && !info.IsDir() && !strings.Contains(path, "ballast") {
			if all += float64(info.Size()); strings.HasSuffix(path, ".sst") {
				tables += float64(info.Size())
			}
		}
		return nil // a file has just been removed
	})
	return all, tables
}

// BenchmarkRetention keeps messages for 30 days, for ten such periods after the first, and erases once a
// day. Every message is read by somebody, and some get a reaction, an edit or a reply.
func BenchmarkRetention(b *testing.B) {
	const days, period = 30, 30 * 24 * time.Hour
	c := openCompany(b, 16<<20)
	c.enableExpiry()
	ctx := b.Context()
	var before, after []float64
	for day := range 11 * days {
		c.talk(*dailyMessages, func(rng *rand.Rand, who *engine.Identity, m engine.Message) (err error) {
			reader := c.users[rng.IntN(len(c.users))]
			switch rng.IntN(20) {
			case 0, 1:
				_, err = c.React(ctx, reader, m.Room, m.ID, "👍", false)
			case 2:
				_, _, err = c.Edit(ctx, who, m.Room, m.ID, m.Body+"!")
			case 3:
				if m, _, err = c.Post(ctx, reader, engine.NewMessage{Room: m.Room, Body: m.Body, ReplyTo: m.ID}); err == nil {
					_, err = seen.ReadThread(ctx, c.Engine, who, m.Room, m.ID)
				}
			}
			if err == nil {
				_, err = c.MoveMarker(ctx, reader, m.Room, m.ID, false)
			}
			return err
		})
		now := c.clock.pass(24 * time.Hour)
		for _, room := range c.rooms {
			c.expire(room, now-engine.Time(period.Milliseconds()))
		}
		full, _ := c.size()
		c.erase()
		if erased, _ := c.size(); day >= days {
			before, after = append(before, full), append(after, erased)
		}
	}
	b.ReportMetric(after[0]/1e6, "MB-first")
	b.ReportMetric(after[len(after)-1]/1e6, "MB-last")
	b.ReportMetric(slices.Max(after)/slices.Min(after), "max/min-after-erasure")
	b.ReportMetric(slices.Max(before)/slices.Min(before), "max/min-before-erasure")
	b.ReportMetric(slices.Max(before)/after[0], "peak/first")
}

// postWhile posts 200 messages a second during some work. It returns the p99 of their latency from the
// time at which each was due, and the most heap that was live.
func (c *company) postWhile(work func()) (p99 time.Duration, heap float64) {
	runtime.GC()
	done := make(chan struct{})
	go func() { defer close(done); work() }()
	var took []time.Duration
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for {
		select {
		case due := <-tick.C:
			c.AddPost(c.users[0], c.rooms[0], "a post in the meantime")
			took = append(took, time.Since(due))
			metrics.Read(live)
			heap = max(heap, float64(live[0].Value.Uint64()))
		case <-done:
			slices.Sort(took)
			return took[len(took)*99/100], heap
		}
	}
}

// BenchmarkErasure removes many messages while somebody posts, and compares with the time before.
func BenchmarkErasure(b *testing.B) {
	for _, how := range []string{"deleted", "expired"} {
		b.Run(how, func(b *testing.B) {
			c := openCompany(b, 256<<20)
			c.talk(*erasedMessages, func(_ *rand.Rand, who *engine.Identity, m engine.Message) (err error) {
				if how == "deleted" {
					_, err = c.Delete(b.Context(), who, m.Room, m.ID)
				}
				return err
			})
			for done, all := c.store.Indexed(); all-done > 1000; done, all = c.store.Indexed() {
				time.Sleep(100 * time.Millisecond)
			}
			_, err := c.store.Compact(b.Context(), nil)
			c.ok(err)
			_, size := c.size()
			cut := c.clock.pass(time.Hour)
			idle, idleHeap := c.postWhile(func() { time.Sleep(15 * time.Second) })
			start := time.Now()
			busy, heap := c.postWhile(func() {
				if how == "expired" {
					c.expireSlowly(cut)
				}
				c.erase()
			})
			_, left := c.size()
			b.ReportMetric(time.Since(start).Seconds(), "s")
			b.ReportMetric(idle.Seconds()*1000, "p99-ms-before")
			b.ReportMetric(busy.Seconds()*1000, "p99-ms")
			b.ReportMetric(idleHeap/1e6, "heap-MB-before")
			b.ReportMetric(heap/1e6, "heap-MB")
			b.ReportMetric(size/1e6, "tables-MB-before")
			b.ReportMetric(left/1e6, "tables-MB")
		})
	}
}

// expireSlowly expires all rooms at the pace of a node.
func (c *company) expireSlowly(before engine.Time) {
	c.enableExpiry()
	for _, room := range c.rooms {
		for more := true; more; {
			start := time.Now()
			var err error
			_, more, err = c.Expire(context.Background(), room, before)
			c.ok(err)
			time.Sleep(2 * time.Since(start))
		}
	}
}
