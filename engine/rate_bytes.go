package engine

import (
	"fmt"

	"github.com/klatch-chat/klatch/internal/lib/jsondata"
	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
)

// What a member sends to a room, every member has to receive. So a large message or signal counts as
// several against its sender's rate, by its size as JSON: that is up to six times what was sent. The
// protocols have taken the first token already. At the default rate a member causes at most 160 KiB a
// second of messages and 120 KiB of signals, and three times that at once.
const (
	messageTokenBytes = 8 << 10 // or half of Config.MaxMessage, if that is more
	signalTokenBytes  = 2 << 10
)

func (e *Engine) messageTokenBytes() int { return max(messageTokenBytes, e.cfg.MaxMessage/2) }

// chargePost takes the further tokens for a post. Most are too small to be worth measuring.
func (e *Engine) chargePost(who *Identity, ev *Event) error {
	if len(ev.Data) < messageTokenBytes/8 {
		return nil
	}
	m := messageOf(ev, ev.Payload.(*Posted))
	return e.charge(who, e.userRate, jsondata.Size(m)/e.messageTokenBytes()+m.MentionCount/maxMentions)
}

// ChargeUserList takes the further tokens for storing a list of users, as chargePost does for mentions.
func (e *Engine) ChargeUserList(who *Identity, users int) error {
	return e.charge(who, e.userRate, users/maxMentions)
}

// chargeEdit is chargePost for a new body, which may be nil, and new data.
func (e *Engine) chargeEdit(who *Identity, edit *Edited, data AppData) error {
	return e.charge(who, e.userRate, jsondata.Size([]any{edit, string(data)})/e.messageTokenBytes())
}

// ChargeRoom is chargePost for a change of a room. Each of its events sends members the whole room.
func (e *Engine) ChargeRoom(who *Identity, r Room, c RoomChange) error {
	var sent []any
	for _, changed := range []bool{c.Name != nil || c.Topic != nil || c.Private != nil, c.Title != nil, c.Data != ""} {
		if changed {
			sent = append(sent, r, c)
		}
	}
	return e.charge(who, e.userRate, jsondata.Size(sent)/e.messageTokenBytes())
}

// ChargeArchiving takes the further tokens for archiving a room or bringing it back, which moves the room in
// every member's index.
func (e *Engine) ChargeArchiving(who *Identity, r Room) error {
	const membersPerToken = 50
	return e.charge(who, e.userRate, r.Members/membersPerToken)
}

// chargeAppend takes tokens as the text of a stream grows. Appends have taken none of the user's.
func (e *Engine) chargeAppend(who *Identity, st *stream, text string) error {
	size, unit := int64(jsondata.Size(text)), int64(e.messageTokenBytes())
	total := st.appended.Add(size)
	err := e.charge(who, e.userRate, int(total/unit-(total-size)/unit))
	if err != nil {
		st.appended.Add(-size)
	}
	return err
}

func (e *Engine) chargeSignal(who *Identity, n *SignalNotice) error {
	size := jsondata.Size(n)
	if err := e.admitNewcomerSignal(who.User, size); err != nil {
		return err
	}
	return e.charge(who, e.signalRate, size/signalTokenBytes)
}

// exempt reports whether a caller is a bot, an administrator, or the program that embeds the engine, whose
// identities have no token.
func (e *Engine) exempt(who *Identity) (bool, error) {
	if who.Token.IsZero() && who.grant == nil {
		return true, nil
	}
	return e.Trusted(who, RoleNone)
}

// charge takes all of some further tokens, or none. It takes none from callers who are exempt.
func (e *Engine) charge(who *Identity, limiter *ratelimit.Limiter[ID], tokens int) error {
	rate := limiter.Rate()
	tokens = min(tokens, rate.Burst-1) // a full bucket admits any size
	if tokens <= 0 || rate.PerSecond <= 0 {
		return nil
	}
	if exempt, err := e.exempt(who); err != nil || exempt {
		return err
	}
	wait, ok := limiter.TakeMore(who.User, tokens)
	if ok {
		return nil
	}
	return &Error{
		Code: CodeRateLimited, RetryAfter: wait,
		Message: fmt.Sprintf("because of its size this counts as %d requests, which exceeds your rate: wait, or send less", tokens+1),
	}
}
