package node

import (
	"fmt"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lib/histogram"
)

// loadWindow is the time whose counters the problems of load judge. With loadAfter and the time between two
// looks, a problem is listed within a minute, however much fast work came before it.
const loadWindow, loadAfter = 30 * time.Second, 15 * time.Second

func (d *diagnosis) loadProblems() []feature.Problem {
	return []feature.Problem{{
		Name: "disk_slow", Title: "The disk is slow", After: loadAfter,
		Consequence: "Every post waits for it.",
		Remedy:      "Stop other programs that use the disk, or move the data directory to a faster one.",
		Find:        finding(func() string { return describeSlow("syncs", d.load.syncs, 100*time.Millisecond, .25) }),
	}, {
		Name: "posts_slow", Title: "Posts are slow", After: loadAfter, Find: finding(d.findSlowPosts),
		Consequence: "People wait until their messages are sent.",
		Remedy:      "`klatch admin stats` shows whether the disk or the CPU is the cause. Otherwise check the other nodes and the before-post webhook.",
	}, {
		Name: "cpu_busy", Title: "The CPU is at its limit", After: loadAfter, Find: finding(d.findBusyCPU),
		Consequence: "Responses and deliveries are late.",
		Remedy:      "Give the node more CPU, add a node, or reduce the load. `klatch admin stats` shows the costliest operations.",
	}, {
		Name: "memory_low", Title: "Memory is running out", After: 30 * time.Second,
		Consequence: "The node slows down, and the system may kill it.",
		Remedy:      "Give the node more memory, or lower `--memory`. If `GOMEMLIMIT` is set, raise it too. Then restart the node.",
		Find: finding(func() string {
			m := readMemory()
			return describeIf(m.limit > 0 && m.live > m.limit/10*9, "it needs %d MiB, and may use %d MiB", m.live>>20, m.limit>>20)
		}),
	}, {
		Name: "descriptors_low", Title: "File descriptors are running out", After: loadAfter,
		Consequence: "Without them the node accepts no connections, and cannot open files.",
		Remedy:      "Raise `LimitNOFILE=` in the systemd unit, or `ulimit -n`, and restart the node.",
		Find: func(_ *engine.Engine, now time.Time) string {
			limit, err := descriptorLimit()
			open := d.descriptors.read(now, limit)
			return describeIf(err == nil && float64(open) > .85*float64(limit), "%d of %d are open", open, limit)
		},
	}, {
		Name: "connections_refused", Title: "The node refuses connections", Critical: true, After: loadAfter,
		Consequence: "Some people cannot connect.",
		Remedy:      "Raise `--max-connections` and the limit of file descriptors, and restart the node. Or add a node.",
		Find: finding(func() string {
			return describeIf(d.load.turnedAway > 0, "%d refused in %s; the limit is %d connections", d.load.turnedAway, loadWindow, d.config.MaxConnections)
		}),
	}, {
		Name: "requests_failing", Title: "Requests fail", Critical: true, After: loadAfter,
		Consequence: "People see errors, or wait while their clients try again.",
		Remedy:      "Fix the other problems first. Otherwise the node's log has the cause, such as overload.",
		Find: finding(func() string {
			l := &d.load
			ready := l.at.Sub(d.unready) > loadWindow+2*lookEvery // 503 is normal while a member catches up
			return describeIf(ready && l.failed >= 10 && l.failed*100 >= l.reads.Count+l.posts.Count, "%d server errors in %s", l.failed, loadWindow)
		}),
	}, {
		Name: "requests_limited", Title: "Limits refuse many requests", After: loadAfter,
		Consequence: "A client is held back, or many people who share one address.",
		Remedy:      "With `--access-log on`, the log names the client. Stop it, or raise the limit that refuses it. Behind a proxy, set `--trusted-proxies`.",
		Find:        finding(d.findLimited),
	}}
}

// limitNames are in the order of loadSample.limits.
var limitNames = [...]string{
	"--rate-limit", "--max-address-connections", "--max-user-connections",
	"the fixed limits of an address for sign-ins and requests without a token",
}

func (d *diagnosis) findLimited() string {
	var causes []string
	for i, refused := range d.load.limits {
		if refused > 0 {
			causes = append(causes, fmt.Sprintf("%d by %s", refused, limitNames[i]))
		}
	}
	return describeIf(d.load.limited() >= 100, "%d refused in %s: %s", d.load.limited(), loadWindow, strings.Join(causes, ", "))
}

func (d *diagnosis) findSlowPosts() string {
	return describeSlow("posts", d.load.posts, time.Second, .1)
}

// describeSlow reports if a share of the values is above a bound of their histogram. One or two never are a problem.
func describeSlow(what string, times histogram.Distribution, bound time.Duration, share float64) string {
	slow := times.Count
	for i, b := range times.Bounds {
		if b <= bound.Seconds() {
			slow -= times.Counts[i]
		}
	}
	return describeIf(slow >= 3 && float64(slow) >= share*float64(times.Count), "%d of %d %s in %s took over %s; the mean is %.0f ms",
		slow, times.Count, what, loadWindow, bound, 1000*times.Sum/float64(times.Count))
}

// findBusyCPU blames other programs only if people notice: they may run at a low priority.
func (d *diagnosis) findBusyCPU() string {
	used, cores, machine := d.load.coresUsed(), d.meter.cores(), d.load.machineBusy()
	return describeIf(used >= .9*cores || machine >= .95 && d.findSlowPosts() != "",
		"the node uses %.2f of %.3g cores, and the machine is %.0f%% busy", used, cores, 100*machine)
}
