package jwks

import (
	"cmp"
	"context"
	"crypto"
	"errors"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// The time between fetches that are not due by Cache-Control.
const (
	askEvery   = 10 * time.Second // for unknown keys in tokens
	retryFirst = 10 * time.Second // after a failure, doubled each time
	retryMost  = 10 * time.Minute
	maxWaiting = 256 // callers that wait for one fetch
)

// The reasons why there is no key.
var (
	// ErrUnknownKey: the issuer has no such key, according to a recent fetch.
	ErrUnknownKey = errors.New("the issuer has no such key")
	// ErrMisfit: the key exists, but does not verify this algorithm.
	ErrMisfit = errors.New("the key is not for this algorithm")
	// ErrNoAnswer: the key may exist, but the issuer cannot be asked now.
	ErrNoAnswer = errors.New("the JWKS endpoint does not respond")
)

// Config configures a Source. URL must have passed CheckURL; the other fields have
// defaults.
type Config struct {
	URL       string
	Now       func() time.Time
	Logger    *slog.Logger
	Transport http.RoundTripper

	ConfigureTransport func(*http.Transport) // may change the default transport, such as to set a proxy
}

// Source holds an issuer's keys. It is safe for concurrent use.
type Source struct {
	// Fixed after Open.
	url    string
	now    func() time.Time
	log    *slog.Logger
	client *http.Client
	wanted chan struct{} // requests a fetch
	cancel context.CancelFunc
	over   chan struct{} // closed when the fetching goroutine has ended

	mu      sync.Mutex
	keys    []key
	failed  bool          // of the last fetch
	begun   time.Time     // of the last fetch
	round   chan struct{} // closed at the end of the running or requested fetch; nil: there is none
	waiting int
}

// Open starts to fetch the keys and does not wait for them. The caller must call Close.
func Open(c Config) *Source {
	if c.Now == nil {
		c.Now = time.Now
	}
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	ctx, cancel := context.WithCancel(context.Background())
	s := &Source{
		url: c.URL, now: c.Now, log: c.Logger, client: newClient(c),
		wanted: make(chan struct{}, 1), cancel: cancel, over: make(chan struct{}),
		failed: true, round: make(chan struct{}), // callers before the first keys wait for them
	}
	go s.run(ctx)
	return s
}

// Close stops fetching. Keys that were fetched remain available.
func (s *Source) Close() error {
	s.cancel()
	<-s.over
	return nil
}

// Key returns the key that a token names. If it names none, Key returns the only key for
// its algorithm. It may wait for a fetch.
func (s *Source) Key(id, algorithm string) (crypto.PublicKey, error) {
	public, err := s.find(id, algorithm)
	if err == nil || errors.Is(err, ErrMisfit) {
		return public, err
	}
	round, crowded := s.ask()
	switch {
	case crowded:
		return nil, ErrNoAnswer
	case round == nil:
		return s.find(id, algorithm) // a fetch may have ended since the first look
	}
	<-round // this ends, because fetches have a time limit and Close ends them
	s.leave()
	return s.find(id, algorithm)
}

func (s *Source) find(id, algorithm string) (found crypto.PublicKey, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	misfit, fits := false, 0
	for i := range s.keys {
		switch k := &s.keys[i]; {
		case id != "" && k.id != id:
		case !k.verifies(algorithm):
			misfit = true
		default:
			found = k.public
			fits++
		}
	}
	switch {
	case fits == 1:
		return found, nil
	case fits > 1:
		return nil, ErrUnknownKey // there are several
	case misfit && id != "":
		return nil, ErrMisfit
	case s.failed:
		return nil, ErrNoAnswer
	}
	return nil, ErrUnknownKey
}

// ask requests a fetch and returns a channel that closes at its end. It returns nil if the
// last fetch is too recent for another.
func (s *Source) ask() (round <-chan struct{}, crowded bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.round == nil {
		if s.now().Sub(s.begun) < askEvery {
			return nil, false
		}
		s.round = make(chan struct{})
		s.wanted <- struct{}{} // does not block: begin empties it
	}
	if s.waiting >= maxWaiting {
		return nil, true
	}
	s.waiting++
	return s.round, false
}

func (s *Source) leave() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.waiting--
}

// run fetches at the start, when the keys are no longer fresh, and on request.
func (s *Source) run(ctx context.Context) {
	defer close(s.over)
	defer s.endLast()
	var backoff time.Duration
	for ctx.Err() == nil {
		s.begin()
		keys, next, err := s.fetch(ctx)
		if err == nil {
			backoff = 0
		} else {
			backoff = retry.Next(backoff, retryFirst, retryMost)
			next = backoff
		}
		s.end(ctx, keys, err)
		due := time.NewTimer(next)
		select {
		case <-due.C:
		case <-s.wanted:
		case <-ctx.Done():
		}
		due.Stop()
	}
}

func (s *Source) begin() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.begun = s.now()
	if s.round == nil {
		s.round = make(chan struct{})
	}
	select {
	case <-s.wanted: // requested at the same moment: this fetch serves both
	default:
	}
}

func (s *Source) end(ctx context.Context, keys []key, err error) {
	s.mu.Lock()
	had, failed := len(s.keys), s.failed
	if s.failed = err != nil; err == nil {
		s.keys = keys
	}
	close(s.round)
	s.round = nil
	s.mu.Unlock()
	switch {
	case ctx.Err() != nil:
	case err != nil && had == 0:
		s.log.Warn("cannot fetch the JWKS; its tokens are refused until that succeeds", "url", s.url, "err", err)
	case err != nil:
		s.log.Warn("cannot fetch the JWKS, keeping the old keys", "url", s.url, "err", err)
	case failed:
		s.log.Info("fetched the JWKS", "url", s.url, "keys", len(keys))
	}
}

// endLast wakes the callers that wait for a fetch that will not happen.
func (s *Source) endLast() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.round != nil {
		close(s.round)
	}
	s.round = make(chan struct{}) // later callers do not wait
	close(s.round)
}
