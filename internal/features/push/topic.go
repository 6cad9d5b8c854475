package push

import (
	"time"

	"github.com/klatch-chat/klatch/internal/features/calls"
	"github.com/klatch-chat/klatch/internal/features/notify"
)

// A push service keeps the notifications of an offline device. FCM discards all of them once it has 100
// without a Topic (RFC 8030, 5.4). Of those with one it keeps the last of four topics, and it may throttle
// them. See https://firebase.google.com/docs/cloud-messaging/customize-messages/collapsible-message-types.
//
// The sender does not know whether a device is online. So it sends without a topic until 80 notifications
// could be waiting, and then with one of four. Ordinary messages of a room always have theirs.

// topic is a class of notifications. Apple decodes it as base64, so its length is a multiple of four.
type topic string

const (
	topicMention topic = "ment"
	topicDirect  topic = "drct" // also missed calls
	topicThread  topic = "thrd"
	topicRoom    topic = "room"
)

const (
	maxWaiting    = 80 // leaves room for rings and tests, and for counts that a crash has lost
	waitingPeriod = 3 * time.Hour
)

func topicOf(c choice) topic {
	switch {
	case c.ring == calls.Ringing:
		return ""
	case c.InRoom.Direct:
		return topicDirect
	case c.isMention():
		return topicMention
	case c.reason == notify.Reply:
		return topicThread
	}
	return topicRoom
}

// collapses reports whether a request must name its topic.
func (t topic) collapses(w *waiting, now time.Time) bool {
	return t == topicRoom || t != "" && w.total(now) >= maxWaiting
}

// waiting counts the notifications without a topic that a device's push service may still have.
type waiting struct {
	Period int64                           `json:"period"` // of the first count, since 1970
	Counts [lifetime/waitingPeriod + 1]int `json:"counts"` // newest first
}

func periodOf(t time.Time) int64 { return t.Unix() / int64(waitingPeriod/time.Second) }

// advance forgets the counts that are too old in a period.
func (w *waiting) advance(period int64) {
	if period <= w.Period {
		return
	}
	shift := min(period-w.Period, int64(len(w.Counts)))
	copy(w.Counts[shift:], w.Counts[:])
	clear(w.Counts[:shift])
	w.Period = period
}

func (w *waiting) add(now time.Time) {
	w.advance(periodOf(now))
	w.Counts[0]++
}

func (w *waiting) total(now time.Time) (n int) {
	w.advance(periodOf(now))
	for _, count := range w.Counts {
		n += count
	}
	return n
}

// merge keeps the higher count of each period.
func (w *waiting) merge(other waiting) {
	w.advance(other.Period)
	other.advance(w.Period)
	for i, count := range other.Counts {
		w.Counts[i] = max(w.Counts[i], count)
	}
}
