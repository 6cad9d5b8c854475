package twofactor

import (
	"cmp"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// waysIn lists the factors. They end together, and the recovery codes count as a part of each.
func waysIn(_ *engine.Engine, from engine.Reader, user engine.ID) (ways []feature.WayIn, _ error) {
	a, err := load(from, user)
	for _, f := range a.factors {
		ways = append(ways, feature.WayIn{
			Kind: "factor", Name: cmp.Or(f.Name, f.Kind), Since: max(f.CreatedAt, a.recovery.ID.Time()), Recovery: feature.Optional,
			Version: f.ID.String() + a.recovery.ID.String(), End: a.removeAll,
		})
	}
	return ways, err
}

func (a *account) removeAll(b *engine.Batch) error {
	for _, f := range a.factors {
		if err := factors.RemoveIn(b, engine.OfUser(a.user.ID), f.key()); err != nil {
			return err
		}
	}
	return recoverySets.RemoveIn(b, engine.OfUser(a.user.ID), "")
}
