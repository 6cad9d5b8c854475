package moderation

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// A report stays until it is closed, but its records end with the message. So the write that deletes a reported
// message moves the report to a record of the server, as does the write in which an author deletes its room, or
// their account with its messages.
//
// If the author deletes, the report keeps its quotation as evidence. If anybody else does, they have judged the
// text and want it gone: the report loses the quotation, and stays so that they can still ban the author.
// A purge, and somebody else's deletion of the room, close the report, and are in the audit log.
//
// The node that deletes must have the report, and be of a release that keeps reports.
//
// Rejected: giving every report to the server. Older releases could not list it, and each other deletion would
// have to remove its text. Refusing the deletion: that tells the author of the report.

// quoteLifetime is how long a report keeps text that its author has deleted or replaced.
const quoteLifetime = 30 * 24 * time.Hour

var keptReports = engine.RecordType[keptReport]{
	Name: "server.kept-report", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.WeakUser, lifecycle.WeakMessage}, NoCopy: true,
	Refs:     lifecycle.Refs{"room": lifecycle.WeakRoom, "message": lifecycle.WeakMessage, "by": lifecycle.WeakUser, "author": lifecycle.WeakUser},
	Personal: true, Withheld: []string{"body", "author"},
}

type keptReport struct {
	reportRef
	reportRecord
	Author engine.ID `json:"author"` // zero unless it is from keptReports
}

func (r reportRef) keptKey() string { return r.By.String() + "/" + r.Message.String() }

// keepReports is the feature's feature.WithdrawalHook.
func keepReports(b *engine.Batch, by engine.ID, of engine.MessageRef) error {
	if !of.Room.IsZero() { // most deletions end here
		inRoom, err := b.Tx.Records(of.Room, reports.Name)
		if !slices.ContainsFunc(inRoom, func(r engine.RecordSet) bool { return of.Message.IsZero() || r.Message == of.Message }) {
			return err
		}
	}
	refs, err := allReports(b.Tx)
	if err != nil {
		return err
	}
	for _, ref := range refs {
		if cmp.Or(of.Room, ref.Room) != ref.Room || cmp.Or(of.Message, ref.Message) != ref.Message {
			continue
		}
		if err := engine.IgnoreNotFound(ref.keep(b, by, of)); err != nil {
			return err
		}
	}
	return nil
}

// keep moves a report to the server, if a user's deletion covers its message and does not close it.
func (r reportRef) keep(b *engine.Batch, by engine.ID, of engine.MessageRef) error {
	record, found, err := reports.Get(b.Tx, r.owner(), r.By.String())
	if err != nil || !found {
		return err
	}
	m, err := b.Tx.Message(r.Room, r.Message, engine.ID{})
	if err != nil {
		return err
	}
	if m.User != by && of.Message.IsZero() {
		return nil
	}
	if m.User != by {
		record.Body, record.Trimmed = "", true
	}
	if err := keptReports.SetIn(b, engine.OfServer, r.keptKey(), keptReport{r, record, m.User}); err != nil {
		return err
	}
	if err := reports.RemoveIn(b, r.owner(), r.By.String()); err != nil {
		return err
	}
	return reportIndex.RemoveIn(b, engine.OfServer, r.key())
}

// allReports lists the stored reports, open or not, in order of message.
func allReports(store engine.Reader) (refs []reportRef, _ error) {
	index, err1 := reportIndex.List(store, engine.OfServer)
	kept, err2 := keptReports.List(store, engine.OfServer)
	for _, r := range index {
		refs = append(refs, r.Value)
	}
	for _, r := range kept {
		refs = append(refs, r.Value.reportRef)
	}
	slices.SortFunc(refs, func(a, b reportRef) int { return cmp.Or(a.Message.Compare(b.Message), a.By.Compare(b.By)) })
	return slices.Compact(refs), cmp.Or(err1, err2)
}

// read returns a stored report, from wherever it is.
func (r reportRef) read(from engine.Reader) (keptReport, bool, error) {
	if record, found, err := reports.Get(from, r.owner(), r.By.String()); err != nil || found {
		return keptReport{reportRef: r, reportRecord: record}, found, err
	}
	return keptReports.Get(from, engine.OfServer, r.keptKey())
}

// quoteExpired reports whether the quotation is past its own lifetime, or the retention of its room.
func (r *keptReport) quoteExpired(e *engine.Engine) (bool, error) {
	before, err := e.Store().ExpiredBefore(r.Room)
	return e.Now().Sub(r.At.Std()) >= quoteLifetime || r.Message.Compare(before) < 0, err
}

// removeOldQuotes leaves expired quotations to the next erasure. Reads hide them without it.
func removeOldQuotes(ctx context.Context, e *engine.Engine) error {
	refs, err := allReports(e.Store())
	for i := 0; err == nil && i < len(refs); i++ {
		err = engine.IgnoreNotFound(refs[i].removeOldQuote(ctx, e))
	}
	return err
}

func (r reportRef) removeOldQuote(ctx context.Context, e *engine.Engine) error {
	old, _, err1 := r.read(e.Store())
	expired, err2 := old.quoteExpired(e)
	if err := cmp.Or(err1, err2); err != nil || old.Body == "" || !expired {
		return err
	}
	_, err := e.Update(ctx, func(u *engine.Update) error {
		now, _, err := r.read(u)
		if err != nil || now != old {
			return err
		}
		if now.Body, now.Trimmed = "", true; now.Author.IsZero() {
			return reports.Set(u, r.owner(), r.By.String(), now.reportRecord)
		}
		return keptReports.Set(u, engine.OfServer, r.keptKey(), now)
	})
	return err
}
