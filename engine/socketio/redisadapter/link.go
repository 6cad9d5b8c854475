package redisadapter

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// The pause between attempts to connect doubles from minBackoff to maxBackoff.
const (
	minBackoff = 50 * time.Millisecond
	maxBackoff = 2 * time.Second
)

// remindEvery is how often the log repeats that an outage continues.
const remindEvery = time.Minute

// run keeps a link to Redis until ctx ends.
func (a *Adapter) run(ctx context.Context) {
	defer close(a.done)
	defer a.queue.setDown(errClosed)
	var logged time.Time
	for backoff := minBackoff; ; backoff = retry.Next(backoff, minBackoff, maxBackoff) {
		l := a.newLink(ctx)
		address := l.client.Options().Addr
		err := a.config.redact(l.serve(func() {
			a.changeStats(func(s *Stats) { s.Connected = true })
			a.queue.setDown(nil)
			a.config.Logger.Info("connected to Redis", "address", address)
			backoff, logged = minBackoff, time.Time{}
		}))
		a.changeStats(func(s *Stats) { *s = Stats{} })
		if ctx.Err() != nil {
			return
		}
		a.queue.setDown(err)
		if time.Since(logged) > remindEvery {
			logged = time.Now()
			a.config.Logger.Warn("no connection to Redis: trying again", "address", address, "err", err)
		}
		if retry.Sleep(ctx, retry.Jitter(backoff)) != nil {
			return
		}
	}
}

// link is a connection for subscriptions, one for the server's role and, once it is needed, one
// for publishing. It ends with the first failure of any.
type link struct {
	*Adapter
	ctx      context.Context
	fail     context.CancelCauseFunc
	client   *redis.Client
	pubsub   *redis.PubSub
	confirms chan struct{} // the reader has seen the response to confirm's ping

	// Owned by serve.
	subscribed map[string]bool // by namespace: whether as a server
	published  bool
}

func (a *Adapter) newLink(ctx context.Context) *link {
	l := &link{Adapter: a, client: a.config.NewClient(), confirms: make(chan struct{}, 1), subscribed: map[string]bool{}}
	l.ctx, l.fail = context.WithCancelCause(ctx)
	l.client.AddHook(closeWith{l.ctx})
	l.pubsub = l.client.Subscribe(l.ctx)
	a.mu.Lock()
	defer a.mu.Unlock()
	clear(a.changed)
	for _, s := range a.subscriptions {
		a.changed[s.namespace] = true
	}
	return l
}

// serve uses the link until it fails, and returns why. It calls connected when Redis has
// confirmed the subscriptions.
func (l *link) serve(connected func()) error {
	var readers sync.WaitGroup
	// The role comes first: if the address moves in between, the old server is the one watched.
	role, closeRole := l.roleConn()
	defer closeRole()
	replica, unknown := l.isReplica(role)
	err := connectionError(unknown)
	if err == nil {
		err = l.pubsub.Ping(l.ctx) // connects
	}
	if err == nil {
		readers.Go(func() { l.fail(l.read()) })
		if unknown == nil {
			readers.Go(func() { l.fail(l.watchRole(role, replica)) })
		}
		err = l.write(func() {
			if connected(); unknown != nil {
				l.config.Logger.Info("Redis does not report its role, so a failover may go unnoticed", "err", l.config.redact(unknown))
			}
		})
	}
	l.fail(err)
	_ = l.pubsub.Close() // its connection may be closed already
	readers.Wait()
	_ = l.client.Close()
	return context.Cause(l.ctx)
}

// confirmPing marks the ping that follows a change of the subscriptions.
const confirmPing = "confirm"

func (l *link) read() error {
	for {
		received, err := l.pubsub.ReceiveTimeout(l.ctx, 3*l.config.Timeout) // write pings more often
		if err != nil {
			return err
		}
		switch m := received.(type) {
		case *redis.Message:
			l.receive(m)
		case *redis.Pong:
			if m.Payload == confirmPing {
				l.confirms <- struct{}{} // has room: only one is under way
			}
		}
	}
}

func (l *link) write(connected func()) error {
	if err := l.updateSubscriptions(true); err != nil {
		return err
	}
	connected()
	heartbeat := time.NewTicker(l.config.Timeout)
	defer heartbeat.Stop()
	for {
		entries := l.queue.take() // first, so that the subscriptions are at least as new
		if err := l.updateSubscriptions(false); err != nil {
			l.queue.fail(entries, l.config.redact(err))
			return err
		}
		if err := l.publish(entries); err != nil {
			return err
		}
		select {
		case <-l.queue.ready:
		case <-heartbeat.C:
			if err := l.ping(); err != nil {
				return err
			}
		case <-l.ctx.Done():
			return context.Cause(l.ctx)
		}
	}
}

// ping detects a silent Redis, and keeps Redis from closing idle connections.
func (l *link) ping() error {
	if err := l.pubsub.Ping(l.ctx); err != nil || !l.published {
		return err
	}
	pipe := l.client.Pipeline() // pipelines may have a pool of their own
	pipe.Ping(l.ctx)
	_, err := pipe.Exec(l.ctx)
	return connectionError(err)
}

// updateSubscriptions makes Redis's subscriptions match the Adapter's, and waits for Redis
// to confirm that if there was a change, or if confirm is set.
func (l *link) updateSubscriptions(confirm bool) error {
	l.mu.Lock()
	wanted := make(map[string]*subscription, len(l.changed))
	for namespace := range l.changed {
		wanted[namespace] = l.subscriptions[l.key.pattern(namespace)]
	}
	clear(l.changed)
	l.mu.Unlock()
	if len(wanted) == 0 && !confirm {
		return nil
	}
	for namespace, s := range wanted {
		if err := l.update(namespace, s); err != nil {
			return fmt.Errorf("subscribe: %w", err)
		}
	}
	if err := l.pubsub.Ping(l.ctx, confirmPing); err != nil {
		return err
	}
	select {
	case <-l.confirms:
		return nil
	case <-l.ctx.Done():
		return context.Cause(l.ctx)
	}
}

// update subscribes to the channels of a namespace that s needs. s is nil for none.
func (l *link) update(namespace string, s *subscription) (err error) {
	wasServer, was := l.subscribed[namespace]
	isServer := s != nil && s.isServer
	switch pattern := l.key.pattern(namespace); {
	case s != nil && !was:
		err = l.pubsub.PSubscribe(l.ctx, pattern)
	case s == nil && was:
		err = l.pubsub.PUnsubscribe(l.ctx, pattern)
	}
	response := l.key.response(namespace)
	switch all := []string{l.key.request(namespace), response, response + l.uid + "#"}; {
	case err != nil:
	case isServer && !wasServer:
		err = l.pubsub.Subscribe(l.ctx, all...)
	case wasServer && !isServer:
		err = l.pubsub.Unsubscribe(l.ctx, all...)
	}
	if l.subscribed[namespace] = isServer; s == nil {
		delete(l.subscribed, namespace)
	}
	return err
}

// publish sends entries in one pipeline, and finishes them.
func (l *link) publish(entries []entry) error {
	if len(entries) == 0 {
		return nil
	}
	type commands struct {
		count   *redis.MapStringIntCmd
		publish *redis.IntCmd
	}
	sent := make([]commands, len(entries))
	pipe := l.client.Pipeline()
	for i, e := range entries {
		if e.channel == "" {
			continue
		}
		if e.done != nil { // the result of PUBLISH would include subscribers of patterns, who do not reply
			sent[i].count = pipe.PubSubNumSub(l.ctx, e.channel)
		}
		sent[i].publish, l.published = pipe.Publish(l.ctx, e.channel, e.payload), true
	}
	_, err := pipe.Exec(l.ctx)
	err = connectionError(err)
	for i, c := range sent {
		r := result{err: err}
		if c.publish != nil {
			r.err = cmp.Or(r.err, c.publish.Err())
		}
		if c.count != nil {
			r.subscribers, r.err = int(c.count.Val()[entries[i].channel]), cmp.Or(r.err, c.count.Err())
		}
		r.err = l.config.redact(r.err)
		l.queue.finish(&entries[i], r)
	}
	return err
}

// connectionError returns err unless it is Redis's refusal of one command.
func connectionError(err error) error {
	if _, refused := errors.AsType[redis.Error](err); refused {
		return nil
	}
	return err
}

// closeWith is a redis.Hook that closes a client's connections when a context ends. go-redis
// does not interrupt reads for a context, so Close would wait for a silent Redis.
type closeWith struct{ ctx context.Context }

// DialHook implements redis.Hook.
func (h closeWith) DialHook(dial redis.DialHook) redis.DialHook {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err == nil {
			context.AfterFunc(h.ctx, func() { _ = conn.Close() })
		}
		return conn, err
	}
}

// ProcessHook implements redis.Hook.
func (closeWith) ProcessHook(next redis.ProcessHook) redis.ProcessHook { return next }

// ProcessPipelineHook implements redis.Hook.
func (closeWith) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}
