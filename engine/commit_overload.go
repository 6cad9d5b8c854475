package engine

import "time"

// A node that receives more posts than it can store refuses the rest at once, so that those it accepts
// stay fast. A burst or a short stall of the disk is no overload: the queue must stay long for a while.
const (
	overloadWrites = 1024 // waiting writes
	overloadGrace  = 500 * time.Millisecond
	overloadReport = time.Minute // between two warnings in the log
)

var errOverloaded = &Error{
	Code: CodeUnavailable, RetryAfter: time.Second,
	Message: "the node is overloaded and has not stored this post: send it again in a moment",
}

// overload is guarded by committer.mu.
type overload struct {
	since    time.Time // when a post first met a long queue; zero after the committer has met a short one
	reported time.Time
}

// AdmitPost returns an error with a retry hint while the node is overloaded. Protocols call it before
// they spend anything on a client's post. Other writes, such as sign-ins and bans, are not refused.
func (e *Engine) AdmitPost() error {
	refuse, report := e.committer.overloaded(e.now)
	if report {
		e.log.Warn("the node is overloaded and refuses some posts: give it more CPU or a faster disk, or lower --rate-limit")
	}
	if refuse {
		return errOverloaded
	}
	return nil
}

func (k *committer) overloaded(clock func() time.Time) (refuse, report bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if len(k.waiting) < overloadWrites {
		return false, false
	}
	o, now := &k.overload, clock()
	if o.since.IsZero() {
		o.since = now
	}
	refuse = now.Sub(o.since) >= overloadGrace
	if report = refuse && now.Sub(o.reported) >= overloadReport; report {
		o.reported = now
	}
	return refuse, report
}

// taking receives the length of the queue at the start of each batch.
func (o *overload) taking(waiting int) {
	if waiting < overloadWrites/8 {
		o.since = time.Time{}
	}
}
