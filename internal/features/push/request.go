package push

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	webpush "github.com/ergochat/webpush-go/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
)

const (
	requestTimeout = 10 * time.Second
	// recordSize is the size of every request's body. Firefox for Android refuses 4,096.
	recordSize = 2048
)

// notification is a payload, and how its push service must treat it.
type notification struct {
	*payload
	lifetime time.Duration // for which the service keeps it while the device is offline
	topic    topic         // empty if it has a short lifetime
}

// reply is what has become of a request.
type reply struct {
	PushResult
	temporary  bool // another attempt may succeed
	retryAfter time.Duration
}

// deliver makes one request, and notes its result for the device. A failure of the push service is a result,
// and no error.
func (s *Sender) deliver(ctx context.Context, to deviceID, sub *subscription, n notification) (reply, error) {
	before, err := s.statuses.read(to)
	if err != nil {
		return reply{}, err
	}
	request, err := s.request(sub, n)
	if err != nil {
		return reply{}, err
	}
	after, now := before, time.Now()
	collapses := n.topic.collapses(&after.Waiting, now)
	if collapses {
		request.Header.Set("Topic", string(n.topic))
	}
	response, err := s.client.Post(ctx, request)
	if err != nil && ctx.Err() != nil {
		return reply{}, ctx.Err()
	}
	r := replyOf(response, err)
	switch r.Result {
	case accepted:
		s.delivered.Add(1)
		s.attempts.Note(s.engine.Now(), nil)
		if n.topic != "" && !collapses {
			after.Waiting.add(now)
		}
	case gone:
		s.end(ctx, to, *sub, true)
	case unreachable:
		s.noteFailure(to, 0, fmt.Errorf("%s: %w", sub.service(), err), r.temporary)
	default:
		s.noteFailure(to, r.Status, fmt.Errorf("%s returned %d %s", sub.service(), r.Status, http.StatusText(r.Status)), r.temporary)
	}
	after.Last = r.PushResult
	s.statuses.note(to, before, after)
	return r, nil
}

// replyOf classifies the result of a request. Microsoft's service throttles with 406.
func replyOf(response outbound.Response, err error) reply {
	r := reply{PushResult: PushResult{At: engine.Time(time.Now().UnixMilli()), Status: response.Status}, retryAfter: response.RetryAfter}
	switch status := response.Status; {
	case err != nil: // a blocked address looks the same, so that users cannot learn which names the server's network has
		r.Result, r.temporary = unreachable, !errors.Is(err, outbound.ErrBlocked)
	case status/100 == 2:
		r.Result = accepted
	case status == http.StatusNotFound, status == http.StatusGone:
		r.Result = gone
	case status == http.StatusRequestTimeout, status == http.StatusNotAcceptable, status == http.StatusTooManyRequests, status >= 500:
		r.Result, r.temporary = failed, true
	default:
		r.Result = refused
	}
	return r
}

func (s *Sender) noteFailure(to deviceID, status int, err error, retry bool) {
	s.failed.Add(1)
	s.attempts.Note(s.engine.Now(), err)
	if _, ok := s.warnings.Allow(strconv.Itoa(status)); ok {
		s.log.Warn("a push service did not take a notification", "user", to.user, "err", err, "retry", retry)
	}
}

func (s *Sender) request(sub *subscription, n notification) (outbound.Request, error) {
	endpoint, err := url.Parse(sub.Endpoint)
	if err != nil {
		return outbound.Request{}, errors.New("the stored endpoint is not a URL") // the error would quote it
	}
	text, err := n.encode()
	if err != nil {
		return outbound.Request{}, err
	}
	device, err := webpush.DecodeSubscriptionKeys(sub.Keys.Auth, sub.Keys.P256dh)
	if err != nil {
		return outbound.Request{}, err
	}
	body, err := webpush.EncryptNotification(text, device, recordSize)
	if err != nil {
		return outbound.Request{}, err
	}
	authorization, err := s.tokens.authorization(s.engine.Store(), sub.PublicKey, endpoint, s.config.Contact)
	if err != nil {
		return outbound.Request{}, err
	}
	urgency := "high" // wakes a phone that saves power
	if n.topic == topicRoom {
		urgency = "normal"
	}
	return outbound.Request{URL: sub.Endpoint, Body: body, Timeout: requestTimeout, Limit: 4 << 10, Header: http.Header{
		"Authorization":    {authorization},
		"Content-Encoding": {"aes128gcm"},
		"Content-Type":     {"application/octet-stream"},
		"Ttl":              {strconv.Itoa(int(n.lifetime.Seconds()))},
		"Urgency":          {urgency},
	}}, nil
}

// liveSubscription returns a device's subscription if it may be notified, and removes one that has ended.
func (s *Sender) liveSubscription(ctx context.Context, to deviceID) (subscription, bool, error) {
	sub, found, err := subscriptions.Get(s.engine.Store(), ofUser(to.user), to.key)
	if err != nil || !found {
		return subscription{}, false, err
	}
	current, err := sub.isCurrent(s.engine, to)
	if err != nil {
		return subscription{}, false, err
	}
	if !current {
		s.end(ctx, to, sub, false)
	}
	return sub, current && !sub.Gone, nil
}

// end removes a subscription or marks it as gone, unless its device has renewed it. After an error the
// next message tries again.
func (s *Sender) end(ctx context.Context, to deviceID, sub subscription, gone bool) {
	_, err := s.engine.Update(ctx, func(u *engine.Update) error {
		now, _, err := subscriptions.Get(u, ofUser(to.user), to.key)
		if err != nil || now != sub {
			return err
		}
		if !gone {
			return remove(u, to.user, to.key)
		}
		now.Gone = true
		return subscriptions.Set(u, ofUser(to.user), to.key, now)
	})
	if err == nil && !sub.Gone {
		s.ended.Add(1)
	}
}
