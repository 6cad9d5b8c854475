package redisadapter

import (
	"context"
	"errors"

	"github.com/redis/go-redis/v9"
	"golang.org/x/time/rate"

	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// A primary that becomes a replica keeps its connections, and accepts PING and PUBLISH. But
// what it is sent reaches only its own subscribers, and those hear the new primary only while
// replication works. So the link asks for the role, on a connection that is never dialled
// again: a new one might reach another server than the subscriptions did.
//
// The link leaves a replica only when its address leads to a primary. Until then the replica is
// better than nothing, and a listener may have been pointed at one on purpose.

var errDemoted = errors.New("the server is a replica, and its address now leads to a primary")

// Stats describes the connection to Redis.
type Stats struct {
	Connected bool // Redis has confirmed the subscriptions, and responds
	Replica   bool // it is a replica, so messages from and to other servers may be lost
}

// Stats returns the state of the connection.
func (a *Adapter) Stats() Stats {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.stats
}

func (a *Adapter) changeStats(change func(*Stats)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	change(&a.stats)
}

// watchRole returns when the link should end.
func (l *link) watchRole(conn *redis.Conn, replica bool) error {
	warning := rate.Sometimes{Interval: remindEvery}
	for {
		l.changeStats(func(s *Stats) { s.Replica = replica })
		if replica {
			if l.reachesPrimary() {
				return errDemoted
			}
			warning.Do(func() {
				l.config.Logger.Warn("Redis is a replica: events may be lost until its address leads to the primary", "address", l.client.Options().Addr)
			})
		}
		if retry.Sleep(l.ctx, l.config.roleInterval) != nil {
			return context.Cause(l.ctx)
		}
		if is, err := l.isReplica(conn); err == nil {
			replica = is
		} else if connectionError(err) != nil {
			return err
		}
	}
}

// reachesPrimary reports whether a new link would have a primary.
func (l *link) reachesPrimary() bool {
	conn, closeConn := l.roleConn()
	defer closeConn()
	replica, err := l.isReplica(conn)
	return err == nil && !replica
}

// roleConn returns a connection with a client of its own: the link's pool may have room for only one.
func (l *link) roleConn() (conn *redis.Conn, closeConn func()) {
	ctx, cancel := context.WithCancel(l.ctx)
	client := l.config.NewClient()
	client.AddHook(closeWith{ctx})
	return client.Conn(), func() { _ = client.Close(); cancel() }
}

// isReplica asks with HELLO, which no ACL can forbid, and before Redis 6 with ROLE. Replicas of
// a Redis Cluster do not count: they pass messages on like any node.
func (l *link) isReplica(conn *redis.Conn) (bool, error) {
	hello, err := conn.Hello(l.ctx, l.client.Options().Protocol, "", "", "").Result()
	if err == nil || connectionError(err) != nil {
		return hello["role"] == "replica" && hello["mode"] != "cluster", err
	}
	if role, _ := conn.Do(l.ctx, "role").Slice(); len(role) > 0 {
		return role[0] == "slave", nil
	}
	return false, err
}
