package continuous

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

// ErrHistories is returned if the operator must choose between generations.
var ErrHistories = errors.New("the backup has several histories, because a restore went back in time or two nodes wrote to it")

// abandonedName has the number of the last segment that the operator has given up. If the generation
// grows afterwards, its node still runs, and it counts again.
func abandonedName(generation string) string { return indexDir + generation + "/abandoned" }

// Abandon ends a history: restores no longer ask about it. Its states stay available for Config.Keep.
func (r *Repository) Abandon(ctx context.Context, name string) error {
	all, err := r.catalog(ctx)
	if err != nil {
		return err
	}
	ends, _, err := Selection{AcceptLoss: true}.ends(all)
	if err != nil {
		return err
	}
	if len(ends) == 1 {
		return errors.New("the backup has only one history: there is nothing to abandon")
	}
	i := slices.IndexFunc(ends, func(g *generation) bool { return g.name == name })
	if i < 0 {
		return fmt.Errorf("no history ends with the generation %s. These do:\n%s", name, describe(ends))
	}
	return r.of(ends[i]).putJSON(ctx, abandonedName(name), ends[i].end.Segment)
}

// checkHistories returns ErrHistories if a restore would need a choice.
func (s *Service) checkHistories(ctx context.Context) error {
	all, err := s.repo.catalog(ctx)
	if err != nil {
		return err
	}
	s.noteUnencrypted(all)
	ends, _, _ := Selection{AcceptLoss: true}.ends(all) // the read-back reports damage
	own := s.current.Load().name
	if i := slices.IndexFunc(ends, func(g *generation) bool { return g.name != own }); i >= 0 && len(ends) > 1 {
		return fmt.Errorf("%w. This node continues to upload, but a restore needs --generation. If this node's history is the right one, run klatch admin backup abandon URL %s", ErrHistories, ends[i].name)
	}
	return nil
}
