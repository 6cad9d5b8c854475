package nemesis

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// preface is for readers who have not read the package's comment.
const preface = `# The nemesis report

Real klatch processes in network namespaces of their own, users who write and read on nodes chosen at random, one round
of faults after the other, and a checker that knows only what clients were told. ` + "`make check-nemesis`" + ` writes this
page; ` + "`go doc ./bench/nemesis`" + ` says how it works and what it cannot see. A run can be repeated with
` + "`go test ./bench/nemesis -run TestNemesis -nemesis.seed SEED -nemesis.nodes N -nemesis.concern C -nemesis.time T`" + `: the
same faults in the same order, though not the same instants. A run on NATS also needs ` + "`-nemesis.nats`" + `.

One node fails at a time with the write concerns one and local, a minority with majority. Convergence counts from the
moment when the last fault of a round was healed until every node shows what was last written on every other. What writes
acknowledged as local can lose is counted apart: they are on one disk, and some faults take disks away.

`

// Page is a Report as a document.
func Page(results []*Result) string { return preface + Report(results) }

// Report tells of runs in markdown.
func Report(results []*Result) string {
	var b strings.Builder
	for _, r := range results {
		r.write(&b)
	}
	return b.String()
}

func (r *Result) write(b *strings.Builder) {
	mode := "Write concern " + r.Config.Concern
	if r.Config.NATS {
		mode = "NATS"
	}
	if r.Config.StreamLimit > 0 {
		mode += fmt.Sprintf(" with a stream of at most %d messages", r.Config.StreamLimit)
	}
	fmt.Fprintf(b, "## %s, %d nodes, %s\n\n", mode, r.Config.Nodes, r.Network)
	fmt.Fprintf(b, "Seed %d; %s with %d faults; %d users.\n", r.Config.Seed, r.Length.Round(time.Second), len(r.History.Faults), r.Config.Users)
	r.crimes(b)
	r.losses(b)
	r.faults(b)
	r.operations(b)
	r.latencies(b)
}

func (r *Result) crimes(b *strings.Builder) {
	fmt.Fprint(b, "\n| found | count | |\n| --- | ---: | --- |\n")
	for _, c := range crimes {
		fmt.Fprintf(b, "| %s | %d | %s |\n", c.crime, r.Verdict.Crimes[c.crime], c.meaning)
	}
	v := r.Verdict
	fmt.Fprintf(b, "\n%d reads were held against the write before them, %d posts against what their author had seen. ", v.Reads, v.Ordered)
	fmt.Fprintf(b, "Sessions had to be told of %d messages, over %d resumes and %d resets. ", v.Expected, v.Resumes, v.Resets)
	fmt.Fprintf(b, "%d messages were told again on one connection, for a repeat of their nonce had come and gone. ", v.Repeated)
	fmt.Fprintf(b, "%d posts sort before a message that their author had seen elsewhere and that their node could not know of.\n", v.Unordered)
	fmt.Fprintf(b, "%d files were checked on every node, and %d searches against the write before them. ", v.files, v.searches)
	fmt.Fprintf(b, "%d posts went to private rooms by claims. ", r.History.privatePosts)
	fmt.Fprintf(b, "%d deleted messages were replayed, and a blocked user posted %d times. ", r.Verdict.deletedReplays, r.History.blockedPosts)
	fmt.Fprintf(b, "Watching clients were cut %d times and received %d folds; %d of their totals were compared. ", r.History.crowd.cuts, r.History.crowd.folds, r.History.crowd.compared)
	fmt.Fprintf(b, "%d streamed replies were finished, and %d interrupted; %d were taken over. ", r.History.streamed, r.History.interrupted, r.History.takenOver)
	fmt.Fprintf(b, "%d scheduled messages were sent once, and %d withdrawn ones never. ", r.History.scheduled, r.History.cancelled)
	fmt.Fprintf(b, "%d mentions had to notify, and %d notifications were repeated. ", r.History.mentions, r.History.repeatedPushes)
	if h := r.History.erasure; h.orders > 0 {
		fmt.Fprintf(b, "%d erasures were ordered, and kill -9 interrupted %d on purpose; they had to remove %d deleted and up to %d expired messages. ", h.orders, h.interrupted, h.deleted, h.expired)
	}
	if h := r.History.imports; h.runs > 0 {
		fmt.Fprintf(b, "%d of %d imports exited 0, and kill -9 interrupted %d on purpose; they had %d messages. ", h.finished, h.runs, h.interrupted, h.messages)
	}
	if h := r.History.webhook; h != nil {
		fmt.Fprintf(b, "The webhook delivered %d events and repeated %d; %d posts were checked against one that their node had. ", len(h.deliveries), h.repeats, v.deliveriesOrdered)
	}
	fmt.Fprintf(b, "%d of %d backups exited 0 and were restored.\n", v.restored, len(r.History.backups))
	if r.Config.NATS {
		fmt.Fprintf(b, "%d writes were tried without quorum, and %d tokens on a node at the end. ", v.inOutage, v.tokens)
		fmt.Fprintf(b, "%d times a session had received a message that was lost with its node, and then received a reset.\n", v.ghostsReset)
	}
	for _, backup := range r.History.backups {
		if backup.refused != nil {
			fmt.Fprintf(b, "The backup at %s failed: %.300q.\n", seconds(backup.start), backup.refused)
		}
	}
}

// losses is what writes acknowledged as local went with a disk.
func (r *Result) losses(b *strings.Builder) {
	if r.Config.NATS || !slices.ContainsFunc(r.History.Faults, func(s Struck) bool { return s.Fault.wipes() }) {
		return
	}
	total := 0
	for _, n := range r.Verdict.LostLocal {
		total += n
	}
	fmt.Fprintf(b, "Of writes acknowledged as local, %d went with a disk: %v.\n", total, r.Verdict.LostLocal)
}

func (r *Result) faults(b *strings.Builder) {
	fmt.Fprint(b, "\n| fault | count | time in all | convergence p50 | max |\n| --- | ---: | ---: | ---: | ---: |\n")
	for _, t := range r.Config.troubles() {
		var total time.Duration
		var converged []time.Duration
		for _, s := range r.History.Faults {
			if s.Fault.Trouble == t {
				total += s.Healed - s.Start
				converged = append(converged, s.Converged-s.Healed)
			}
		}
		if len(converged) > 0 {
			fmt.Fprintf(b, "| %s | %d | %s | %s | %s |\n", t, len(converged), seconds(total), seconds(quantile(converged, 0.5)), seconds(quantile(converged, 1)))
		}
	}
}

// kinds is all operations in the order of reports.
var kinds = []Kind{Post, Edit, Delete, React, pin, statusText, roomBan, follow, readThread, Join, Leave, Mark, markAsync, Read, Look, formUpload, tusUpload, download, avatar, repeat, search, signIn, signOut}

func (r *Result) operations(b *strings.Builder) {
	fmt.Fprint(b, "\n| operation | done | refused | unknown | local | one | majority |\n| --- | ---: | ---: | ---: | ---: | ---: | ---: |\n")
	for _, k := range kinds {
		outcomes, levels := map[Outcome]int{}, map[string]int{}
		for _, o := range r.History.Ops {
			if o.Kind == k {
				outcomes[o.Outcome]++
				levels[o.Level]++
			}
		}
		fmt.Fprintf(b, "| %s | %d | %d | %d |", k, outcomes[Done], outcomes[Refused], outcomes[Unknown])
		for _, level := range []string{"local", "one", "majority"} {
			fmt.Fprintf(b, " %d |", levels[level])
		}
		fmt.Fprintln(b)
	}
	why := map[string]int{}
	for _, o := range r.History.Ops {
		if o.Outcome == Refused {
			why[o.Why]++
		}
	}
	fmt.Fprintf(b, "\nRefused because of: %v.\n", why)
}

// latencies compares the answers to writes that met a fault with the others.
func (r *Result) latencies(b *strings.Builder) {
	fmt.Fprint(b, "\n| acknowledged writes | count | p50 | p99 | max |\n| --- | ---: | ---: | ---: | ---: |\n")
	var calm, struck []time.Duration
	for _, o := range r.History.Ops {
		if !o.writes() || o.Outcome != Done || o.Kind == markAsync {
			continue
		}
		if r.met(o) {
			struck = append(struck, o.End-o.Start)
		} else {
			calm = append(calm, o.End-o.Start)
		}
	}
	for _, row := range []struct {
		name string
		list []time.Duration
	}{{"while nothing was wrong", calm}, {"during a fault", struck}} {
		if len(row.list) > 0 {
			fmt.Fprintf(b, "| %s | %d | %s | %s | %s |\n", row.name, len(row.list),
				seconds(quantile(row.list, 0.5)), seconds(quantile(row.list, 0.99)), seconds(quantile(row.list, 1)))
		}
	}
	fmt.Fprintln(b)
}

// met reports whether an operation overlaps a fault or the recovery from it.
func (r *Result) met(o *Op) bool {
	return slices.ContainsFunc(r.History.Faults, func(s Struck) bool { return o.Start < s.Converged && s.Start < o.End })
}

func quantile(list []time.Duration, q float64) time.Duration {
	slices.Sort(list)
	return list[int(q*float64(len(list)-1))]
}

func seconds(d time.Duration) string {
	if d < time.Second {
		return fmt.Sprintf("%.1f ms", float64(d)/float64(time.Millisecond))
	}
	return fmt.Sprintf("%.1f s", d.Seconds())
}
