package erasure

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// expiryFormat is the store format in which messages can expire, and erasure drops superseded events.
const expiryFormat = 2

// retentionOff exists from the switch to format 2 until an administrator enables retention. It marks the
// usual state, because stored data has format 2 without this record where retention is enabled.
var retentionOff = engine.RecordType[bool]{Name: "retention.off", Owner: lifecycle.Server}

func (s *Service) hasFormat() bool { return s.engine.Store().Format() >= expiryFormat }

// enabled reports whether messages may expire.
func (s *Service) enabled() bool {
	if !s.hasFormat() {
		return false
	}
	from := s.engine.Store()
	if _, off, err := retentionOff.Get(from, server, ""); !off {
		return err == nil
	}
	keep, _ := shortest(from) // an administrator may have set one while another node switched
	return keep != 0
}

// enable enables retention. In format 1 the caller must have called checkMembers.
func (s *Service) enable(ctx context.Context) (engine.Receipt, error) {
	if _, err := s.engine.EnableExpiry(ctx); err != nil {
		return engine.Receipt{}, err
	}
	return s.engine.Update(ctx, func(u *engine.Update) error { return retentionOff.Remove(u, server, "") })
}

// appendSwitch switches to format 2, and leaves retention off.
func (s *Service) appendSwitch(b *engine.Batch) error {
	if s.hasFormat() {
		return nil
	}
	keep, err := shortest(s.store)
	if err != nil {
		return err
	}
	if keep != 0 {
		return nil // the switch would put that retention in force
	}
	if err := retentionOff.SetIn(b, server, "", true); err != nil {
		return err
	}
	return b.Append(&engine.Event{Kind: engine.KindExpired, Payload: &engine.Expired{}})
}

// switchAtFirstAccount gives format 2 to a new installation. A node that has not caught up with its cluster
// cannot tell whether the installation is new.
func (s *Service) switchAtFirstAccount(b *engine.Batch) error {
	if len(s.members()) == 0 || s.engine.Serving() != nil {
		return nil
	}
	return s.appendSwitch(b)
}

// migrate switches a store of format 1 that has accounts, unless it must wait for a member.
func (s *Service) migrate(ctx context.Context) error {
	if s.hasFormat() || s.checkMembers() != nil {
		return nil
	}
	users, err := s.store.Users(engine.ID{}, 1)
	if err != nil || len(users) == 0 {
		return err
	}
	if err := s.catchUp(ctx); err != nil {
		return err
	}
	if _, err := s.engine.Write(ctx, s.appendSwitch); err != nil {
		return err
	}
	if s.hasFormat() {
		s.log.Info("the store has switched to format 2")
	}
	return nil
}

// runMigration repeats migrate until the store has format 2.
func (s *Service) runMigration(ctx context.Context) {
	wait := expirerPoll
	for !s.hasFormat() && retry.Sleep(ctx, wait) == nil {
		wait = expirerPoll
		err := s.migrate(ctx)
		if err != nil && ctx.Err() == nil && !errors.Is(err, engine.ErrUnavailable) {
			wait = expirerRetry
			s.log.Warn("could not switch the store to format 2; trying again", "in", wait, "err", err)
		}
	}
}

// blockers returns the members for which the switch to format 2 waits.
func (s *Service) blockers() []ErasureNode {
	list := []ErasureNode{}
	if s.hasFormat() {
		return list
	}
	for _, m := range s.members() {
		if !m.Reachable {
			list = append(list, ErasureNode{ID: m.ID, Name: m.Name, State: StateAway})
		}
	}
	return list
}

// checkMembers returns why the store cannot switch to format 2 now, or nil.
func (s *Service) checkMembers() error {
	if s.hasFormat() {
		return nil
	}
	var reasons []string
	for _, m := range s.blockers() {
		reasons = append(reasons, fmt.Sprintf("%s (%s) is not reachable: start it, or remove it with klatch cluster leave --node %[1]s", m.ID, m.Name))
	}
	if obstacle := s.obstacle(); len(reasons) == 0 && obstacle != "" {
		reasons = append(reasons, obstacle)
	}
	if len(reasons) == 0 {
		return nil
	}
	return &engine.Error{Code: engine.CodeConflict, Message: "retention needs store format 2, which waits for all members; " + strings.Join(reasons, "; ")}
}
