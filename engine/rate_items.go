package engine

import (
	"fmt"

	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
)

// Some requests do the work of many, such as one that moves 500 read markers. They also take from a bucket of
// items, where an item is about the work of one write. The bucket is separate, so that a user who has marked
// everything as read can still post. It is large, because clients send all those markers at once.
const (
	itemsPerWrite = 5
	itemsAtOnce   = 10_000
)

func itemRate(r ratelimit.Rate) ratelimit.Rate {
	return ratelimit.Rate{PerSecond: itemsPerWrite * r.PerSecond, Burst: max(itemsAtOnce, itemsPerWrite*r.Burst)}
}

// ChargeItems takes all of a request's items from the caller's bucket, or none. Call it before the work.
func ChargeItems(e *Engine, who *Identity, items int) error {
	if items <= 0 || e.itemRate.Rate().PerSecond <= 0 {
		return nil
	}
	if exempt, err := e.exempt(who); err != nil || exempt {
		return err
	}
	wait, ok := e.itemRate.TakeMore(who.User, items)
	if ok {
		return nil
	}
	return &Error{
		Code: CodeRateLimited, RetryAfter: wait,
		Message: fmt.Sprintf("this counts as %d items of work, which exceeds your rate: wait, or ask for less at once", items),
	}
}

// freeWords is how many words a search may have without counting as items.
const freeWords = 4

// ChargeWords is ChargeItems for a search, which compares each of its words with many names or messages.
func ChargeWords(e *Engine, who *Identity, words int) error {
	return ChargeItems(e, who, words-freeWords)
}
