package twofactor

import (
	"cmp"
	"context"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/email"
)

// FactorRequirement says who must have a second factor to sign in.
type FactorRequirement struct {
	RequiredOf string `json:"required_of" schema:"enum=nobody|admins|everyone" arg:"WHO"`
}

// Fields implements feature.Details.
func (r *FactorRequirement) Fields(string) []string { return []string{"required of", r.RequiredOf} }

func showRequirement(_ context.Context, c *feature.Call, _ feature.None) (FactorRequirement, error) {
	of, _, err := accounts.FactorRequirement.Get(c.Engine.Store(), engine.OfServer, "")
	return FactorRequirement{cmp.Or(of, accounts.RequiredOfNobody)}, err
}

func operatorOrFresh(c *feature.Call) error {
	if c.Who.Operator {
		return nil
	}
	return accounts.RequireFreshProof(c.Engine, c.Who)
}

func setRequirement(ctx context.Context, c *feature.Call, in FactorRequirement) (FactorRequirement, error) {
	if !slices.Contains([]string{accounts.RequiredOfNobody, accounts.RequiredOfAdmins, accounts.RequiredOfEveryone}, in.RequiredOf) {
		return in, feature.Invalid("required_of", "unknown", "a second factor can be required of nobody, admins or everyone")
	}
	if err := operatorOrFresh(c); err != nil {
		return in, err
	}
	return in, c.Update(ctx, func(u *engine.Update) error {
		if !c.Who.Operator && in.RequiredOf != accounts.RequiredOfNobody { // or the caller would lose the administration area
			if has, err := accounts.HasFactor(u, c.Who.User); err != nil || !has {
				return engine.FirstError(err, accounts.ErrFactorMissing)
			}
		}
		// Nothing reads the setting, but its change makes the sessions of every release read their rights again.
		return engine.FirstError(accounts.FactorRequirement.Set(u, engine.OfServer, "", in.RequiredOf), engine.Settings.Set(u, engine.OfServer, "two_factor", in.RequiredOf))
	})
}

// reset also ends the user's sessions, because a lost device may have one.
func reset(ctx context.Context, c *feature.Call, _ feature.None) (feature.None, error) {
	if err := operatorOrFresh(c); err != nil {
		return feature.None{}, err
	}
	defer email.Watch(ctx, c.Engine, c.User, waysIn)()
	return c.Done(c.Engine.Manage(ctx, c.Who, engine.WriteOverhead, func(b *engine.Batch) error {
		a, err := load(b.Tx, c.User)
		if err != nil || len(a.factors) == 0 {
			return err
		}
		if err := a.removeAll(b); err != nil {
			return err
		}
		return accounts.EndTokens(b, c.User)
	}))
}
