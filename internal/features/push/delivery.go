package push

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	webpush "github.com/ergochat/webpush-go/v2"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/features/calls"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
)

const (
	requestTimeout = 10 * time.Second
	maxBackoff     = 2 * time.Minute
	// pauseFactor times the rule's delay is how long a conversation is silent after a notification.
	pauseFactor = 4
	// recordSize is the size of every request's body. Firefox for Android refuses 4,096.
	recordSize = 2048
)

// run implements queue.run.
func (s *Sender) run(ctx context.Context, j *job, due []message, bulk bool) (done bool, pause time.Duration) {
	if bulk && s.pace.Wait(ctx) != nil {
		return false, 0
	}
	response, err := s.send(ctx, j, due)
	if bulk && (response.Status != 0 || err != nil) {
		s.pace.ReserveN(time.Now(), requestCost-1) // the next jobs wait for it
	}
	switch {
	case ctx.Err() != nil && err != nil:
		return false, 0
	case err == nil:
		if j.backoff = 0; response.Status == 0 {
			return true, 0
		}
		s.delivered.Add(1)
		s.attempts.Note(s.engine.Now(), nil)
		return true, pauseFactor * s.rule.Delay()
	}
	s.failed.Add(1)
	s.attempts.Note(s.engine.Now(), err)
	retry := isTemporary(response.Status, err)
	if _, ok := s.warnings.Allow(strconv.Itoa(response.Status)); ok {
		s.log.Warn("a push service did not take a notification", "user", j.user, "err", err, "retry", retry)
	}
	if !retry {
		s.refused.Add(1)
		return true, pauseFactor * s.rule.Delay()
	}
	j.backoff = min(max(2*j.backoff, time.Second), maxBackoff)
	return false, min(max(j.backoff, response.RetryAfter), retryFor)
}

// isTemporary reports whether another attempt may succeed. The status is zero without a response.
// Microsoft's service throttles with 406.
func isTemporary(status int, err error) bool {
	return status == 0 && !errors.Is(err, outbound.ErrBlocked) || status == http.StatusRequestTimeout ||
		status == http.StatusNotAcceptable || status == http.StatusTooManyRequests || status >= 500
}

// send makes one attempt. Without an error and a status, there was nothing to send.
func (s *Sender) send(ctx context.Context, j *job, due []message) (none outbound.Response, err error) {
	chosen, err := s.choose(j.user, due)
	if err != nil || chosen.reason == "" {
		return none, err
	}
	sub, found, err := subscriptions.Get(s.engine.Store(), ofUser(j.user), j.key)
	if err != nil || !found {
		return none, err
	}
	holder, _, err := holders.Get(s.engine.Store(), server, j.key)
	if err != nil {
		return none, err
	}
	if holder != j.user || sub.ended(s.engine, j.user) {
		s.end(ctx, j, sub, false)
		return none, nil
	}
	if sub.Gone {
		return none, nil
	}
	endpoint, err := url.Parse(sub.Endpoint)
	if err != nil {
		return none, errors.New("the stored endpoint is not a URL") // the error would quote it
	}
	request, err := s.request(j.user, &sub, endpoint, chosen)
	if err != nil {
		return none, err
	}
	response, err := s.client.Post(ctx, request)
	switch {
	case err != nil:
		return none, fmt.Errorf("%s: %w", endpoint.Host, err)
	case response.Status == http.StatusNotFound || response.Status == http.StatusGone:
		s.end(ctx, j, sub, true)
		return none, nil
	case response.Status/100 != 2:
		return response, fmt.Errorf("%s returned %d %s", endpoint.Host, response.Status, http.StatusText(response.Status))
	}
	return response, nil
}

// choice is a message, and why it notifies a user.
type choice struct {
	*notify.Subject
	reason notify.Reason // "": it does not
	ring   calls.Ring    // of a call's line
}

// choose returns the newest of some messages that notifies a user now, if any does. One that mentions
// them comes first.
func (s *Sender) choose(user core.ID, due []message) (best choice, _ error) {
	for _, m := range slices.Backward(due) {
		c, err := s.decide(m.News, user)
		if err != nil {
			return choice{}, err
		}
		if c.reason == "" {
			continue
		}
		mention, had := c.reason == notify.Mention, best.reason == notify.Mention
		if best.reason == "" || mention && !had || mention == had && c.At > best.At {
			best = c
		}
	}
	return best, nil
}

func (s *Sender) decide(news notify.News, user core.ID) (choice, error) {
	subject, err := s.rule.Load(news)
	if err != nil || subject == nil {
		return choice{}, err
	}
	if news.Call {
		return s.decideCall(subject, user)
	}
	reason, err := s.rule.Decide(subject, user)
	return choice{Subject: subject, reason: reason}, err
}

func (s *Sender) request(to core.ID, sub *subscription, endpoint *url.URL, c choice) (r outbound.Request, err error) {
	authors, err := s.engine.UsersIn(&core.Identity{User: to}, c.Room, []core.ID{c.Content.User})
	if err != nil {
		return r, err
	}
	var author core.User
	if len(authors) > 0 {
		author = authors[0]
	}
	p := newPayload(sub, c.Subject, author)
	if c.Call {
		p.markCall(c)
	}
	if strings.HasSuffix(endpoint.Hostname(), s.badgeHosts) {
		if p.AppBadge, err = s.rule.Badge(to); err != nil {
			return r, err
		}
		p.Notification.AppBadge = p.AppBadge
	}
	text, err1 := p.encode()
	device, err2 := webpush.DecodeSubscriptionKeys(sub.Keys.Auth, sub.Keys.P256dh)
	authorization, err3 := s.tokens.authorization(s.engine.Store(), sub.PublicKey, endpoint, s.config.Contact)
	if err := errors.Join(err1, err2, err3); err != nil {
		return r, err
	}
	urgency := "high" // wakes a phone that saves power
	if c.reason == notify.Message {
		urgency = "normal"
	}
	r = outbound.Request{URL: sub.Endpoint, Timeout: requestTimeout, Limit: 4 << 10, Header: http.Header{
		"Authorization":    {authorization},
		"Content-Encoding": {"aes128gcm"},
		"Content-Type":     {"application/octet-stream"},
		"Ttl":              {strconv.Itoa(int(lifetime.Seconds()))},
		"Urgency":          {urgency},
	}}
	r.Body, err = webpush.EncryptNotification(text, device, recordSize)
	return r, err
}

// end removes a subscription or marks it as gone, unless its device has renewed it. After an error the
// next message tries again.
func (s *Sender) end(ctx context.Context, j *job, sub subscription, gone bool) {
	_, err := s.engine.Update(ctx, func(u *core.Update) error {
		now, _, err := subscriptions.Get(u, ofUser(j.user), j.key)
		if err != nil || now != sub {
			return err
		}
		if now.Gone = true; gone {
			return subscriptions.Set(u, ofUser(j.user), j.key, now)
		}
		return remove(u, j.user, j.key)
	})
	if err == nil && !sub.Gone {
		s.ended.Add(1)
	}
}
