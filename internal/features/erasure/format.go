package erasure

import (
	"context"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// Store format 2 lets an erasure drop superseded read markers. Enabling retention needs that format, and does
// more: owners may set their room's retention, and the messages of deleted rooms expire without an order. So a
// store can have the format alone. Earlier releases know only both together, so a record marks the exception.
var formatOnly = engine.RecordType[bool]{Name: "retention.off", Owner: lifecycle.Server}

func (s *Service) hasFormat() bool { return s.engine.Store().Format() >= expiryFormat }

// enabled reports whether messages may expire.
func (s *Service) enabled() bool {
	if !s.hasFormat() {
		return false
	}
	from := s.engine.Store()
	if _, off, err := formatOnly.Get(from, server, ""); !off {
		return err == nil
	}
	keep, _ := shortest(from) // an earlier release may have set one
	return keep != 0
}

func (s *Service) enable(ctx context.Context) (engine.Receipt, error) {
	if !s.hasFormat() {
		return s.engine.EnableExpiry(ctx)
	}
	return s.engine.Update(ctx, func(u *engine.Update) error { return formatOnly.Remove(u, server, "") })
}

// changeFormatOnly writes the record first, because peers may receive the two events apart.
func (s *Service) changeFormatOnly(b *engine.Batch) error {
	if s.hasFormat() {
		return nil
	}
	if err := formatOnly.SetIn(b, server, "", true); err != nil {
		return err
	}
	return b.Append(&engine.Event{Kind: engine.KindExpired, Payload: &engine.Expired{}})
}

// startInFormat2 changes the format of a new installation, if this node would know of an earlier account and
// all members support it. Nodes that have started together know that before all of them are linked.
func (s *Service) startInFormat2(b *engine.Batch) error {
	all := s.members()
	if len(all) == 0 || s.engine.Serving() != nil || s.engine.Alone() || slices.ContainsFunc(all, func(m Member) bool { return m.Format < expiryFormat }) {
		return nil
	}
	return s.changeFormatOnly(b)
}
