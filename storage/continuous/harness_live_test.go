package continuous

import (
	"cmp"
	"context"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// live runs a test with a chat on the clock of package synctest. Its backup starts with node.run.
func live(t *testing.T, test func(*testing.T, *node)) {
	synctest.Test(t, func(t *testing.T) {
		test(t, (&site{t: t, live: true, objects: map[string]object{}}).newChat())
	})
}

// run starts the backup's goroutines, with the default interval.
func (n *node) run() {
	cfg := n.backup.cfg
	cfg.Every = 10 * time.Second
	n.backup = Start(n.repository(), cfg)
	n.t.Cleanup(n.kill)
	n.pass(time.Second)
}

// kill stops the backup without its last upload.
func (n *node) kill() {
	n.backup.cancel()
	n.backup.running.Wait()
}

// fault delays or refuses a request. size is that of an upload, whose response has the method STORED.
type fault func(ctx context.Context, method, name string, size int) error

func (s *site) setFault(f fault) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fault = f
}

func (s *site) admit(ctx context.Context, method, name string, size int) error {
	s.mu.Lock()
	f := s.fault
	s.mu.Unlock()
	if f == nil {
		return ctx.Err()
	}
	return cmp.Or(f(ctx, method, name, size), ctx.Err())
}

func stall(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err()
}

// megabit is a link of 1 Mbit/s.
func megabit(ctx context.Context, _, _ string, size int) error {
	return stall(ctx, time.Duration(size)*8*time.Microsecond)
}

// frozen returns a copy of the bucket without faults.
func (s *site) frozen() *site {
	s.mu.Lock()
	defer s.mu.Unlock()
	return &site{t: s.t, live: true, objects: maps.Clone(s.objects)}
}

// lose removes the objects whose names contain a text.
func (s *site) lose(part string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.objects, func(name string, _ object) bool { return strings.Contains(name, part) })
}

// noise returns bytes that do not compress.
func noise(seed, size int) []byte {
	b := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{byte(seed), byte(seed >> 8)}).Read(b)
	return b
}

// isCurrent expects that the node reports a complete backup, and that this is true.
func (n *node) isCurrent() {
	n.t.Helper()
	if s := n.backup.Stats(); s.Lag != 0 || s.Problem != nil || s.Verified.IsZero() || n.now().Sub(s.Current) > time.Minute {
		n.t.Fatalf("at %s: %+v", n.now(), s)
	}
	n.restoresWhole(Selection{})
}
