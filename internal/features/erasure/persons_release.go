package erasure

import (
	"context"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// PersonRelease lifts one hold on a person.
type PersonRelease struct {
	// Person is an id or a username. A name stands for the account on hold that has or had it.
	Person string `json:"person" arg:"USER"`
	// Case may be omitted if the person has only one hold.
	Case   string `json:"case,omitempty" schema:"maxLength=200" audit:"keep" flag:"case" usage:"the TEXT of the case; required if the person has several holds"`
	DryRun bool   `json:"dry_run,omitempty"` // change nothing, and return what a release would
}

// ReleasedHold is the result of a release.
type ReleasedHold struct {
	Released  bool         `json:"released"`  // false: there is no such hold
	Remaining []PersonHold `json:"remaining"` // the person's other holds
}

func releasePerson(ctx context.Context, c *feature.Call, in PersonRelease) (ReleasedHold, error) {
	caseText, err := oneLine("case", in.Case)
	if err != nil {
		return ReleasedHold{}, err
	}
	c.Engine.CatchUp(ctx) // another node may have placed this hold, or a second one
	holds, err := holdsToRelease(c, in.Person)
	if err != nil {
		return ReleasedHold{}, err
	}
	if caseText == "" && len(holds) > 1 {
		return ReleasedHold{}, feature.Invalid("case", "required", "the person has several holds, so name the case: klatch admin holds lists them")
	}
	at := slices.IndexFunc(holds, func(h PersonHold) bool { return caseText == "" || h.key == holdKey(h.User, caseText) })
	if at < 0 {
		return ReleasedHold{Remaining: holds}, unchanged(ctx, c)
	}
	if in.DryRun {
		return ReleasedHold{Released: true, Remaining: slices.Delete(holds, at, at+1)}, unchanged(ctx, c)
	}
	auditPerson(c, holds[at].User, holds[at].Case)
	if err := c.Update(ctx, func(u *engine.Update) error { return removeHold(u, holds[at].key) }); err != nil {
		return ReleasedHold{}, err
	}
	return ReleasedHold{Released: true, Remaining: slices.Delete(holds, at, at+1)}, nil
}

// holdsToRelease returns the holds on the person that a reference names.
func holdsToRelease(c *feature.Call, ref string) ([]PersonHold, error) {
	if ref == "" {
		return nil, errNoPerson
	}
	holds, err := personHoldsFor(c.Engine.Store(), c.Who)
	if err != nil {
		return nil, err
	}
	named, err := c.Engine.UserID(strings.TrimPrefix(ref, "@"))
	if engine.IgnoreNotFound(err) != nil {
		return nil, err
	}
	var candidates []engine.ID
	for _, h := range holds {
		if h.User == named || h.isNamed(ref) {
			candidates = append(candidates, h.User)
		}
	}
	if len(candidates) == 0 {
		if !named.IsZero() && named == c.Who.User {
			return nil, errOwnHold
		}
		return []PersonHold{}, nil
	}
	person, err := onlyOne(c.Engine.Store(), candidates)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(holds, func(h PersonHold) bool { return h.User != person }), nil
}

func removeHold(u *engine.Update, key string) error {
	extra, err := extraRooms.List(u, server)
	if err != nil {
		return err
	}
	for _, r := range extra {
		if !strings.HasSuffix(r.Key, "/"+key) {
			continue
		}
		if err := extraRooms.Remove(u, server, r.Key); err != nil {
			return err
		}
	}
	return personHolds.Remove(u, server, key)
}
