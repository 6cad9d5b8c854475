package redisadapter

import (
	"errors"
	"strings"

	"github.com/redis/go-redis/v9"

	"github.com/klatch-chat/klatch/engine/socketio"
)

// receive handles a message of any subscribed channel.
func (a *Adapter) receive(m *redis.Message) {
	var err error
	if m.Pattern != "" {
		err = a.receiveBroadcast(m.Pattern, m.Payload)
	} else if namespace, ok := strings.CutPrefix(m.Channel, string(a.key)+"-request#"); ok {
		err = a.receiveRequest(strings.TrimSuffix(namespace, "#"), m.Payload)
	} else {
		err = a.receiveResponse(m.Payload)
	}
	if err != nil {
		a.malformed.Do(func() { a.config.Logger.Warn("a message from Redis is malformed", "channel", m.Channel, "err", err) })
	}
}

func (a *Adapter) subscription(pattern string) *subscription {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.subscriptions[pattern]
}

func (a *Adapter) receiveBroadcast(pattern, payload string) error {
	s := a.subscription(pattern)
	// The sender follows two headers of one byte, so our own need not be decoded.
	if s == nil || len(payload) > 2 && strings.HasPrefix(payload[2:], a.uid) {
		return nil
	}
	c, err := decodeBroadcast([]byte(payload))
	if err == nil && c.Namespace == s.namespace { // the pattern of /a also matches /a#b
		s.handle(c, nil)
	}
	return err
}

func (a *Adapter) receiveRequest(namespace, payload string) error {
	request, err := decodeObject([]byte(payload))
	if err != nil || field[string](request, "uid") == a.uid {
		return err
	}
	c, err := decodeRequest(request)
	if err != nil {
		return err
	}
	c.Namespace = namespace
	reply := a.replier(namespace, request)
	s := a.subscription(a.key.pattern(namespace))
	switch {
	case c.Kind == socketio.CommandFetchSockets && reply == nil:
		return errors.New("the request has no ID")
	case s == nil || !s.isServer: // the namespace has just been removed, but the sender has counted it
		if reply != nil && (c.Kind == socketio.CommandFetchSockets || c.Kind == socketio.CommandEmit) {
			reply(socketio.Reply{})
		}
	case reply != nil && request.get("sid") != nil: // an older server waits for the one that has the socket
		s.handle(&socketio.Command{Kind: socketio.CommandFetchSockets, Namespace: namespace, Rooms: c.Rooms}, func(r socketio.Reply) {
			if len(r.Sockets) > 0 {
				s.handle(c, reply)
				reply(socketio.Reply{})
			}
		})
	default:
		s.handle(c, reply)
	}
	return nil
}

// replier returns the function that responds to a request; nil if it expects no response.
func (a *Adapter) replier(namespace string, request object) func(socketio.Reply) {
	id, ok := request.get("requestId").(string)
	if !ok {
		return nil
	}
	kind := field[int64](request, "type")
	return func(r socketio.Reply) {
		payload, err := encodeResponse(kind, id, r)
		if err != nil {
			a.drop(err)
			return
		}
		a.queue.put(message{a.key.response(namespace), payload}, nil)
	}
}

func (a *Adapter) receiveResponse(payload string) error {
	if !strings.Contains(payload, a.uid) { // most are for other servers, and our IDs start with uid
		return nil
	}
	response, err := decodeObject([]byte(payload))
	if err != nil {
		return err
	}
	a.mu.Lock()
	reply := a.waiting[field[string](response, "requestId")]
	a.mu.Unlock()
	if reply != nil {
		reply(decodeResponse(response))
	}
	return nil
}
