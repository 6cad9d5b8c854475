package engine

import "encoding/json"

// What a user sends to a room, every member has to receive. So a large message or signal counts as
// several against its sender's rate, by its size as JSON: that is up to six times what was sent. The
// protocols have taken the first token already. At the default rate a user causes at most 160 KiB a
// second of messages and 120 KiB of signals, and a burst of messages fills half of a client's queue.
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
	return e.charge(who, e.userRate, messageOf(ev, ev.Payload.(*Posted)), e.messageTokenBytes())
}

// chargeEdit is chargePost for a new body, which may be nil, and new data.
func (e *Engine) chargeEdit(who *Identity, edit *Edited, data AppData) error {
	return e.charge(who, e.userRate, []any{edit, string(data)}, e.messageTokenBytes())
}

func (e *Engine) chargeSignal(who *Identity, n *SignalNotice) error {
	return e.charge(who, e.signalRate, n, signalTokenBytes)
}

// charge takes a token for each unit of a value's size after the first. Only callers with a token have
// a rate: the program that embeds the engine has none.
func (e *Engine) charge(who *Identity, bucket *Limiter[ID], value any, unit int) error {
	key, rate := who.User, bucket.Rate()
	if own, ok := who.OwnRate(); ok {
		bucket, key, rate = e.tokenRate, who.Token, own
	}
	if rate.PerSecond <= 0 || who.Token.IsZero() && who.grant == nil {
		return nil
	}
	var size byteCounter
	encoder := json.NewEncoder(&size)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value)                 // the wire formats decide what can be sent
	more := min(int(size)/unit, rate.Burst-1) // a full bucket admits any size
	if more <= 0 {
		return nil
	}
	now, tokens := bucket.now(), bucket.bucket(key, rate)
	if tokens.AllowN(now, more) {
		return nil
	}
	bucket.refused.Add(1)
	return RateError(rate.refill(float64(more+1) - tokens.TokensAt(now)))
}

type byteCounter int

func (n *byteCounter) Write(p []byte) (int, error) {
	*n += byteCounter(len(p))
	return len(p), nil
}
