package bench

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/bench/company"
	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/internal/testenv/fakelivekit"
)

// The first rooms have calls throughout a run. Their participants connect through the nodes to a fake LiveKit,
// and all but one of each call come and go. In the end every page must show the right number in each call.
const (
	hallSeats   = 80
	roomSeats   = 4
	longestStay = 5 * time.Minute
	absence     = 4 * time.Second
)

// fakeTrack has about the size of a track in LiveKit's responses, which a node must skip.
var fakeTrack = json.RawMessage(fmt.Sprintf(`{"sid":"%01000d"}`, 0))

type companyCalls struct {
	livekit   fakelivekit.Server
	server    http.Server
	transport http.Transport
	flags     []string // of the nodes
	stop      context.CancelFunc
	seats     sync.WaitGroup
}

func (r *companyRun) startLiveKit() error {
	if most := len(r.Roster.Rooms) - 1; r.Calls > most {
		return fmt.Errorf("this company has only %d rooms for calls", most)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	c := &r.calls
	c.livekit.Tracks, c.server.Handler, c.transport.TLSClientConfig = []json.RawMessage{fakeTrack, fakeTrack}, &c.livekit, clientTLS
	c.flags = []string{"--livekit-url", "http://" + l.Addr().String(), "--livekit-secret", fakelivekit.Secret}
	go func() { _ = c.server.Serve(l) }() // until close
	return nil
}

func (c *companyCalls) close() {
	c.seats.Wait()
	c.transport.CloseIdleConnections()
	_ = c.server.Close() // the run has its result
}

// startCalls seats each person in at most one call.
func (r *companyRun) startCalls() error {
	ctx, stop := context.WithCancel(r.ctx)
	r.calls.stop = stop
	seated := map[int]bool{}
	for i, room := range slices.Backward(r.Roster.Rooms[:r.Calls]) {
		free, seats := slices.DeleteFunc(slices.Clone(room.Members), func(m int) bool { return seated[m] }), roomSeats
		if i == company.Hall {
			seats = hallSeats
		}
		if len(free) == 0 {
			return fmt.Errorf("this company has too few people for %d calls", r.Calls)
		}
		for place, m := range free[:min(seats, len(free))] {
			seated[m] = true
			conn, err := r.pages[m].joinCall(room.ID)
			if err != nil {
				return err
			}
			r.calls.seats.Go(func() { r.pages[m].attend(ctx, room.ID, conn, place > 0) })
		}
	}
	return nil
}

func (p *webPage) joinCall(room string) (io.ReadCloser, error) {
	return fakelivekit.Join(p.run.ctx, &p.run.calls.transport, p.client.base, p.Token, room)
}

// attend keeps a person in a call until ctx ends. They connect again after a restart.
func (p *webPage) attend(ctx context.Context, room string, conn io.ReadCloser, restless bool) {
	r := p.run
	for {
		if conn != nil {
			stay, cancel := context.WithTimeout(ctx, rand.N(longestStay))
			open := conn
			context.AfterFunc(stay, func() { open.Close() })
			_, _ = io.Copy(io.Discard, conn) // until either side closes
			if restless && stay.Err() == context.DeadlineExceeded {
				r.calls.livekit.Leave(room, p.ID)
			}
			cancel()
		}
		if retry.Sleep(ctx, absence/2+rand.N(absence)) != nil {
			return
		}
		var err error
		restarting := r.restarting.Load()
		if conn, err = p.joinCall(room); err != nil && !restarting && !r.restarting.Load() {
			r.on(p.shard.loop, func() { p.shard.fail("%v", err) })
		}
	}
}

func (p *webPage) callChanged(data []byte) {
	room := text(after(data, `"room":"`))
	if i := slices.IndexFunc(p.rooms, func(m membership) bool { return m.ID == string(room) }); i >= 0 {
		p.rooms[i].inCall = int(integer(after(data, `"count":`)))
	} else {
		p.shard.fail("a page received the call of another room: %s", upTo(data, 200))
	}
}

// checkCalls adds the pages that show a wrong number to the last phase.
func (r *companyRun) checkCalls() error {
	r.calls.stop()
	r.calls.seats.Wait()
	counts, wrong := map[string]int{}, 0
	for _, room := range r.Roster.Rooms[:r.Calls] {
		if r.calls.livekit.With(room.ID, func(in fakelivekit.Room) { counts[room.ID] = len(in) }); counts[room.ID] == 0 {
			return fmt.Errorf("a node has ended the call of room %s", room.ID)
		}
	}
	right := r.until(func() bool {
		wrong = 0
		r.eachShard(func(s *shard) {
			for _, p := range s.pages {
				if slices.ContainsFunc(p.rooms, func(m membership) bool { return m.inCall != counts[m.ID] }) {
					wrong++
				}
			}
		})
		return wrong == 0
	})
	if !right {
		r.report.Phases[len(r.report.Phases)-1].Problems[company.WrongTotals] += wrong
	}
	return nil
}
