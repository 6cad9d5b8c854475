package engine_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

// sink is a connection that keeps nothing.
type sink struct{}

func (sink) Send([]byte)                    {}
func (sink) Drained(context.Context) error  { return nil }
func (sink) Close(engine.CloseCode, string) {}

// postMany posts to a room without waiting for each.
func (n *node) postMany(who *engine.Identity, room engine.ID, count int) {
	var all sync.WaitGroup
	slots := make(chan struct{}, 2000)
	for range count {
		slots <- struct{}{}
		all.Add(1)
		n.PostAsync(who, engine.NewMessage{Room: room, Body: "elsewhere", Nonce: ""}, func(_ engine.Message, _ engine.Receipt, err error) {
			if err != nil {
				n.t.Error(err)
			}
			<-slots
			all.Done()
		})
	}
	all.Wait()
}

// BenchmarkResume opens sessions of clients that missed events of rooms that are not
// theirs, and two messages of their own room. An operation is one session.
func BenchmarkResume(b *testing.B) {
	for _, away := range []int{990, 9_900, 99_000} {
		for _, how := range []string{"alone", "restarted", "cluster", "cluster-restarted"} {
			b.Run(fmt.Sprintf("events=%d/%s", away, how), func(b *testing.B) {
				fs := vfs.NewMem()
				n := openNodeOn(b, fs)
				ann, bob := n.AddUser("ann"), n.AddUser("bob")
				busy, own := n.AddRoom("busy", ann), n.AddRoom("own", ann, bob)
				writer := n
				if how == "cluster" || how == "cluster-restarted" {
					writer = openNode(b)
					handTo(b, n, writer)
				}
				n.AddPost(ann, own, "seen")
				cursor := n.Position().String()
				n.AddPost(ann, own, "missed")
				for range 9 {
					writer.postMany(ann, busy, away/9)
					if writer != n {
						handTo(b, writer, n)
					}
				}
				n.AddPost(ann, own, "missed too")
				if how == "restarted" || how == "cluster-restarted" {
					n.Stop()
					n = openNodeOn(b, fs)
				}
				for b.Loop() {
					s, err := n.Connect(bg, bob, sink{}, plain{}, cursor)
					if err != nil {
						b.Fatal(err)
					}
					s.Close()
				}
				if r := n.Stats().Resets; r > 0 {
					b.Errorf("%d resets", r)
				}
			})
		}
	}
}

// handTo applies what one node has and the other lacks.
func handTo(b testing.TB, from, to *node) {
	var events []*engine.Event
	for origin, seq := range from.store.Position().All() {
		for le, err := range from.store.Events(origin, to.Position().Seq(origin), seq) {
			if err != nil {
				b.Fatal(err)
			}
			ev, err := le.Load()
			if err != nil {
				b.Fatal(err)
			}
			if events = append(events, ev); len(events) == 4000 {
				to.give(events)
				events = nil
			}
		}
	}
	to.give(events)
}

// BenchmarkOpenIndex opens a node whose log is longer than what sessions can resume from.
func BenchmarkOpenIndex(b *testing.B) {
	fs := vfs.NewMem()
	n := openNodeOn(b, fs)
	ann := n.AddUser("ann")
	n.postMany(ann, n.AddRoom("busy", ann), 200_000)
	for b.Loop() {
		n.Stop()
		n = openNodeOn(b, fs)
	}
}

// BenchmarkPostWhileManyRoomsOpen posts while sessions of a user in many rooms open, side
// by side. An operation is one post; the metrics are its median and 99th percentile.
func BenchmarkPostWhileManyRoomsOpen(b *testing.B) {
	for _, rooms := range []int{0, 500, 4990} {
		b.Run(fmt.Sprintf("rooms=%d", rooms), func(b *testing.B) {
			n := openNode(b)
			ann, bot := n.AddUser("ann"), n.AddUser("bot")
			room := n.AddRoom("general", ann)
			n.many(bot, rooms)
			stop, opened := make(chan struct{}), sync.WaitGroup{}
			if rooms > 0 {
				for range 50 {
					opened.Go(func() {
						for {
							select {
							case <-stop:
								return
							default:
								s, err := n.Connect(bg, bot, sink{}, plain{}, "")
								if err != nil {
									b.Error(err)
									return
								}
								s.Close()
							}
						}
					})
				}
			}
			var took []time.Duration
			for b.Loop() {
				begun := time.Now()
				n.AddPost(ann, room, "hello")
				took = append(took, time.Since(begun))
			}
			close(stop)
			opened.Wait()
			slices.Sort(took)
			b.ReportMetric(float64(took[len(took)/2].Microseconds()), "p50-µs")
			b.ReportMetric(float64(took[len(took)*99/100].Microseconds()), "p99-µs")
		})
	}
}

// many puts a user into rooms.
func (n *node) many(who *engine.Identity, count int) {
	var all sync.WaitGroup
	slots := make(chan struct{}, 64)
	for i := range count {
		slots <- struct{}{}
		all.Go(func() {
			if _, _, err := rooms.CreateRoom(bg, n.Engine, who, rooms.NewRoom{Name: fmt.Sprint("room-", i)}); err != nil {
				n.t.Error(err)
			}
			<-slots
		})
	}
	all.Wait()
}
