package engine_test

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// appendMany writes events without any check.
func (n *node) appendMany(count int, event func(i int) *engine.Event) {
	n.t.Helper()
	for i := 0; i < count; {
		_, err := n.Write(bg, func(b *engine.Batch) (err error) {
			for end := min(count, i+2000); i < end && err == nil; i++ {
				err = b.Append(event(i))
			}
			return err
		})
		if err != nil {
			n.t.Fatal(err)
		}
	}
}

func numberedID(i int) engine.ID { return engine.MakeID(engine.Stamp(i+1), 1) }

func markerEvent(room, user, message engine.ID) *engine.Event {
	return &engine.Event{Kind: engine.KindRead, Room: room, User: user, Payload: &engine.Read{Message: message}}
}

func memberEvent(room, user engine.ID) *engine.Event {
	return &engine.Event{Kind: engine.KindMemberSet, Room: room, User: user, Payload: &engine.MemberSet{Role: engine.RoleMember}}
}

type optedOutSink struct{ sink }

func (optedOutSink) DirectMarkersOnly() bool { return true }

// BenchmarkResumeInCompany restarts a node after an hour of the company of 10,000 people, in 2,000 rooms of 100.
// Each second has 384 markers, and 64 posts in place of all other events. An operation is one session in 20 rooms.
func BenchmarkResumeInCompany(b *testing.B) {
	const hour, perSecond = 3600, 448
	disk, rng := vfs.NewMem(), rand.New(rand.NewPCG(1, 1))
	n := openNodeOn(b, disk)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	rooms := make([]engine.ID, 2000)
	for i := range rooms {
		rooms[i] = n.AddRoom(fmt.Sprint("room-", i), ann)
	}
	n.appendMany(20, func(i int) *engine.Event { return memberEvent(rooms[i], bob.User) })
	n.appendMany(hour*perSecond, func(i int) *engine.Event {
		room := rooms[rng.IntN(len(rooms))]
		if i%7 == 0 {
			return &engine.Event{Kind: engine.KindPosted, Room: room, User: ann.User, Payload: &engine.Posted{Body: "hi"}}
		}
		return markerEvent(room, numberedID(rng.IntN(100)), numberedID(i))
	})
	b.Run("start", func(run *testing.B) {
		for run.Loop() {
			n.Stop()
			n = openNodeOn(b, disk)
		}
	})
	for _, seconds := range []uint64{45, 200, hour} {
		cursor := n.Position().With(n.Writer(), n.written()-seconds*perSecond).String()
		var before, after runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&before)
		begun := time.Now()
		if can, reason := n.CanResume(bg, cursor); !can {
			b.Fatal(reason)
		}
		waited := time.Since(begun)
		runtime.GC()
		runtime.ReadMemStats(&after)
		for i, conn := range []engine.Conn{optedOutSink{}, sink{}} {
			b.Run(fmt.Sprintf("away=%ds/all-markers=%v", seconds, i > 0), func(b *testing.B) {
				for b.Loop() {
					s, err := n.Connect(bg, bob, conn, plain{}, cursor)
					if err != nil {
						b.Fatal(err)
					}
					s.Close()
				}
				b.ReportMetric(float64(waited.Milliseconds()), "first-ms")
				b.ReportMetric((float64(after.HeapAlloc)-float64(before.HeapAlloc))/(1<<20), "more-MiB")
			})
		}
	}
}
