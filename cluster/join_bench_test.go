package cluster

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

var ownDisk = flag.Bool("cluster.own-disk", false, "keep the files of the node that joins in BenchmarkPostWhileJoining in memory, as if it had a disk of its own")

// BenchmarkPostWhileJoining posts at a steady rate to a node with -cluster.events events:
// alone, and while a new node joins and copies them. It reports the 99th percentile of both in
// milliseconds, their ratio, and how many posts were refused. Local waits for no peer: its ratio is what
// it costs to share a machine and a disk with the node that joins.
func BenchmarkPostWhileJoining(b *testing.B) {
	for _, concern := range []engine.Durability{engine.DurableLocal, engine.DurableOne, engine.DurableMajority} {
		b.Run(string(concern), func(b *testing.B) {
			for b.Loop() {
				benchmarkJoin(b, concern)
			}
		})
	}
}

func benchmarkJoin(b *testing.B, concern engine.Durability) {
	store := openStore(b, vfs.Default)
	bulkAppend(b, store, uint64(*catchUpEvents))
	first := startNode(b, store, func(c *Config) { c.Concern, c.Logger = concern, nil })
	defer first.Stop()
	ann := first.AddUser("ann")
	p := &steadyPoster{e: first.Engine, who: ann, room: first.AddRoom("hall", ann)}
	p.during(func() { time.Sleep(5 * time.Second) }) // the first posts warm it up
	calm, _ := p.during(func() { time.Sleep(10 * time.Second) })
	var second *node
	disk := vfs.Default
	if *ownDisk {
		disk = vfs.NewMem()
	}
	joining, refused := p.during(func() {
		begun := time.Now()
		second = startNode(b, openStore(b, disk), func(c *Config) {
			c.Concern, c.Join, c.Logger = concern, []string{first.cluster.Addr()}, nil
		})
		eventually(b, "caught up", func() bool { return second.store.Position().Seq(benchOrigin) >= uint64(*catchUpEvents) })
		b.ReportMetric(time.Since(begun).Seconds(), "join-s")
		time.Sleep(time.Second)
	})
	second.Stop()
	was, is := percentile99(calm), percentile99(joining)
	b.ReportMetric(was, "calm-p99-ms")
	b.ReportMetric(is, "join-p99-ms")
	b.ReportMetric(is/was, "ratio")
	b.ReportMetric(float64(refused), "refused")
}

// steadyPoster posts on a schedule, whether earlier posts have been answered or not.
type steadyPoster struct {
	e    *engine.Engine
	who  *engine.Identity
	room engine.ID
	n    int
}

const postsASecond = 200

// during posts while f runs, and returns how long each post took and how many were refused.
func (p *steadyPoster) during(f func()) (took []time.Duration, refused int) {
	done := make(chan struct{})
	go func() { defer close(done); f() }()
	var mu sync.Mutex
	var wg sync.WaitGroup
	t := time.NewTicker(time.Second / postsASecond)
	defer t.Stop()
	for {
		select {
		case <-done:
			wg.Wait()
			return took, refused
		case <-t.C:
		}
		p.n++
		body := fmt.Sprint("post ", p.n)
		wg.Go(func() {
			begun := time.Now()
			_, _, err := p.e.Post(context.Background(), p.who, engine.NewMessage{Room: p.room, Body: body, Nonce: body})
			mu.Lock()
			defer mu.Unlock()
			if took = append(took, time.Since(begun)); err != nil {
				refused++
			}
		})
	}
}

func percentile99(took []time.Duration) float64 {
	slices.Sort(took)
	return float64(took[len(took)*99/100]) / float64(time.Millisecond)
}
