package realtime

import (
	"fmt"
	"log/slog"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// targetLog logs the targets of broadcasts that nobody can be in. A fleet emits to many rooms that klatch does not
// have, so it logs each kind of target once in a period: one busy kind must not hide the others.
type targetLog struct {
	mu     sync.Mutex
	since  time.Time
	logged map[string]bool // by kind
}

const (
	targetPeriod   = 10 * time.Minute
	maxTargetLines = 20 // in one period
	maxTargetKind  = 32 // bytes
)

// socketID matches what may be the ID of a socket on another server.
var socketID = regexp.MustCompile(`^[\w-]{20}$`)

func (l *targetLog) check(e *engine.Engine, log *slog.Logger, now time.Time, targets []string) {
	for _, target := range targets {
		if socketID.MatchString(target) && target != strings.ToLower(target) {
			continue
		}
		if kind := kindOfTarget(target); l.isDue(kind, now, false) {
			if advice := engine.AdviseOnTarget(e, target); advice != "" && l.isDue(kind, now, true) {
				log.Warn("an event from Redis names a target that nobody can be in", "target", fmt.Sprintf("%.100s", target), "remedy", advice)
			} else if advice == "" && engine.IsAmbiguousTarget(e, target) && l.isDue(kind, now, true) {
				log.Warn("an event from Redis names a room that may be meant as a user", "target", target,
					"remedy", fmt.Sprintf("write key:%s for the room, or sub:%[1]s for the user", target))
			}
		}
	}
}

// kindOfTarget returns what user:2 and user:ada have in common. Numbers and UUIDs are one kind.
func kindOfTarget(target string) string {
	if strings.Trim(target, "0123456789abcdefABCDEF-") == "" {
		return ""
	}
	if end := strings.IndexAny(target, engine.TargetSeparators+"0123456789"); end >= 0 {
		target = target[:end]
	}
	return target[:min(len(target), maxTargetKind)]
}

// isDue reports whether a line about a kind may be logged. With take it counts that line.
func (l *targetLog) isDue(kind string, now time.Time, take bool) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if now.Sub(l.since) >= targetPeriod {
		l.since, l.logged = now, map[string]bool{}
	}
	due := !l.logged[kind] && len(l.logged) < maxTargetLines
	if due && take {
		l.logged[strings.Clone(kind)] = true
	}
	return due
}
