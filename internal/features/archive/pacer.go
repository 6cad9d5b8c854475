package archive

import (
	"context"
	"io"
	"time"
)

const (
	workSlice = 2 * time.Millisecond // after so much work an archive rests
	sendBytes = 64 << 10             // so much output is collected for one write to the client
	idleTime  = 15 * time.Second     // after so much silence the client gets a byte
	heldBytes = 256                  // enough for an hour
)

// pacer shares the node's turn with other archives, and buffers the output so that it is sent without the turn.
type pacer struct {
	ctx  context.Context
	to   io.Writer
	turn chan struct{}

	working bool          // it has the turn
	since   time.Time     // when it took the turn
	worked  time.Duration // before that, since the last rest
	held    []byte        // output that the client has not had
	sent    time.Time     // the last write to the client; zero before the first
}

func newPacer(ctx context.Context, to io.Writer, turn chan struct{}) *pacer {
	return &pacer{ctx: ctx, to: to, turn: turn}
}

// Pace rests, lets other archives work and serves the client, if it is time to. It is cheap otherwise.
func (p *pacer) Pace() error {
	if p.worked+time.Since(p.since) < workSlice && !p.mustSend() {
		return p.ctx.Err()
	}
	return p.wait(func() {})
}

// Write implements io.Writer.
func (p *pacer) Write(b []byte) (int, error) {
	p.held = append(p.held, b...)
	if len(p.held) < sendBytes {
		return len(b), nil
	}
	return len(b), p.Pace()
}

// wait runs something that may block, without the turn.
func (p *pacer) wait(blocking func()) error {
	p.release()
	if p.mustSend() {
		if err := p.send(max(1, len(p.held)-heldBytes)); err != nil {
			return err
		}
	}
	blocking()
	return p.acquire()
}

// mustSend is also true for the first bytes, so that the client sees the download begin.
func (p *pacer) mustSend() bool {
	return len(p.held) >= sendBytes || len(p.held) > 0 && time.Since(p.sent) >= idleTime
}

func (p *pacer) send(n int) error {
	_, err := p.to.Write(p.held[:n])
	p.held = p.held[:copy(p.held, p.held[n:])]
	p.sent = time.Now()
	return err
}

func (p *pacer) acquire() error {
	select {
	case p.turn <- struct{}{}:
	case <-p.ctx.Done():
		return p.ctx.Err()
	}
	p.working = true
	p.since = time.Now()
	return p.ctx.Err()
}

// release gives up the turn. It first keeps all archives waiting for as long as this one has worked.
func (p *pacer) release() {
	if !p.working {
		return
	}
	p.worked += time.Since(p.since)
	if p.worked >= workSlice {
		time.Sleep(p.worked)
		p.worked = 0
	}
	p.working = false
	<-p.turn
}

// finish sends the rest.
func (p *pacer) finish() error {
	p.release()
	if len(p.held) == 0 {
		return nil
	}
	return p.send(len(p.held))
}
