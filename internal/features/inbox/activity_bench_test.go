//go:build unix

package inbox_test

import (
	"fmt"
	"syscall"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/inbox"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/storage"
)

func cpuMicroseconds(b *testing.B) float64 {
	var r syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &r); err != nil {
		b.Fatal(err)
	}
	return float64(r.Utime.Nano()+r.Stime.Nano()) / 1000
}

// BenchmarkReplyAndActivity measures the CPU time of a reply and an activity: its author's, who has read all
// threads, or that of a user who has read none.
func BenchmarkReplyAndActivity(b *testing.B) {
	for _, size := range []struct{ threads, rooms int }{{30, 10}, {3000, 10}, {3000, 400}} {
		n := enginetest.New(b, "", storage.Options{Memory: 256 << 20}).Start(engine.Config{})
		ann, bob := n.AddUser("ann"), n.AddUser("bob")
		var rooms []engine.ID
		for i := range size.rooms {
			rooms = append(rooms, n.AddRoom(fmt.Sprint("room-", i), ann, bob))
		}
		var roots []engine.Message
		reply := func(who *engine.Identity, i int) {
			root := roots[i%len(roots)]
			_, _, err := n.Post(b.Context(), who, engine.NewMessage{Room: root.Room, Body: "answer", ReplyTo: root.ID, ThreadOnly: true})
			n.Must(err)
		}
		for i := range size.threads {
			roots = append(roots, n.AddPost(ann, rooms[i%len(rooms)], "question"))
			reply(bob, i)
			reply(ann, i)
		}
		for _, c := range []struct {
			name  string
			who   *engine.Identity
			brief bool
		}{{"brief", ann, true}, {"page", ann, false}, {"unread", bob, true}} {
			b.Run(fmt.Sprintf("threads=%d/rooms=%d/%s", size.threads, size.rooms, c.name), func(b *testing.B) {
				start := cpuMicroseconds(b)
				for i := 0; b.Loop(); i++ {
					reply(ann, i)
					n.Succeeds(inbox.SelectActivity(b.Context(), n.Engine, c.who, "", 50, inbox.ActivityOptions{Brief: c.brief}))
				}
				b.ReportMetric((cpuMicroseconds(b)-start)/float64(b.N), "cpu-µs/op")
			})
		}
		n.Stop()
	}
}
