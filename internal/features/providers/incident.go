package providers

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// No response tells a layoff from an outage, so a person decides: while many people would lose something for one
// cause, none of them does. Each sweep counts them anew, so an incident ends by itself when the provider recovers.

// many reports whether some people of a company are too many to lose something unasked.
func many(affected, company int) bool {
	return affected >= 2 && (2*affected >= company || affected >= max(5, company/50))
}

// incident has the causes whose losses are held.
type incident struct {
	Held []heldCause `json:"held"`
}

type heldCause struct {
	Cause  cause `json:"cause"`
	People int   `json:"people"`
}

func (i incident) holds(why cause) bool {
	return slices.ContainsFunc(i.Held, func(h heldCause) bool { return h.Cause == why })
}

// loss is the last time that a person lost something, or would have at a sign-on. It counts for one interval,
// so that an outage that reaches people one by one becomes an incident too.
type loss struct {
	At    engine.Time `json:"at"`
	Cause cause       `json:"cause"`
}

// approval is an administrator's order to apply the losses of an incident. It covers none that begin later.
type approval struct {
	At       engine.Time `json:"at"`
	Incident incident    `json:"incident"`
}

func (a approval) covers(l loss) bool { return l.At <= a.At && a.Incident.holds(l.Cause) }

var (
	incidents = engine.RecordType[incident]{Name: "provider.incident", Owner: lifecycle.Server}
	approvals = engine.RecordType[approval]{Name: "provider.approval", Owner: lifecycle.Server}
	losses    = engine.RecordType[loss]{Name: "provider.loss", Owner: lifecycle.User, Personal: true}
)

// causes has each cause, with what it means for the people whom it affects.
var causes = []struct {
	cause
	text string
}{
	{causeRevoked, "would be suspended because the provider rejects their refresh tokens"},
	{causeUnconfirmed, "would be suspended because their refresh fails or their claims cannot be read"},
	{causeNoToken, "would be suspended because their refresh token is missing or its response was lost, unless they sign on again"},
	{causeRules, "would be suspended because their claims no longer admit them"},
	{causeRights, "would lose a group or the role of administrator"},
}

// currentIncident returns what the last sweep has found. Without a Refresher, nothing would end it.
func currentIncident(e *engine.Engine, from engine.Reader) (incident, error) {
	if engine.Slot[Refresher](e).Load() == nil {
		return incident{}, nil
	}
	i, _, err := incidents.Get(from, engine.OfServer, "")
	return i, err
}

func (s *providedSignIn) noteLoss(b *engine.Batch, why cause) error {
	if engine.Slot[Refresher](s.e).Load() == nil {
		return nil
	}
	return losses.SetIn(b, engine.OfUser(s.user), "", loss{engine.Time(s.e.Now().UnixMilli()), why})
}

// pending returns the loss that an account faces, with the time since which it does. An account that only waits
// for a sign-on faces none before its deadline.
func (s *sweep) pending(a *watched) (loss, bool) {
	began := a.deadline.Since
	if began == 0 {
		began = a.deadline.At
	}
	return loss{began, a.deadline.Cause}, !a.suspended && began != 0 && began <= s.now()
}

func (s *sweep) approved(a *watched) bool {
	l, faces := s.pending(a)
	return faces && s.approval.covers(l)
}

// findIncident counts the people whom each cause affects, among those who could show that it does not.
func (s *sweep) findIncident(ctx context.Context) incident {
	affected, facing := map[cause]int{}, map[cause]bool{}
	var confirmed, waiting int // for a sign-on
	for _, a := range s.accounts {
		l, faces := s.pending(a)
		if !faces && s.since(a.lastLoss.At) < s.Every {
			l = a.lastLoss
		} else if !faces {
			l = loss{}
		}
		if l.Cause != "" && !s.approval.covers(l) {
			affected[l.Cause]++
			facing[l.Cause] = facing[l.Cause] || faces
		}
		if a.hasConfirmedAccess() {
			confirmed++
		} else if !a.user.IsZero() && !a.suspended && !faces {
			waiting++
		}
	}
	var found incident
	for _, c := range causes {
		n := affected[c.cause]
		company := n + confirmed + waiting
		switch c.cause {
		case causeRevoked, causeUnconfirmed: // only a refresh shows these
			company = n + confirmed
		case causeRights: // the affected are among the others
			company = confirmed + waiting
		}
		unknown := c.cause == causeUnconfirmed || c.cause == causeNoToken
		if many(n, company) || unknown && facing[c.cause] && confirmed == 0 && !s.providerWorks(ctx) {
			found.Held = append(found.Held, heldCause{c.cause, n})
		}
	}
	return found
}

// providerWorks checks a provider that confirms nobody. It works if no refresh has failed, and somebody has just
// signed on, or it accepts this client and rejects a token that it has never issued.
func (s *sweep) providerWorks(ctx context.Context) bool {
	if s.failure != nil {
		return false
	}
	if slices.ContainsFunc(s.accounts, func(a *watched) bool { return s.since(a.deadline.SignedOn) < min(s.Every, unknownGrace) }) {
		return true
	}
	_, err := s.Ask(ctx, "", rand.Text())
	if errors.Is(err, ErrRevoked) || errors.Is(err, ErrBadRequest) {
		return true
	}
	s.failure = err
	return err == nil
}

// noteIncident stores what is held, and audits the beginning and the end of an incident.
func (s *sweep) noteIncident(ctx context.Context, found incident) error {
	was, _, err := incidents.Get(s.e.Store(), engine.OfServer, "")
	if err != nil || slices.Equal(was.Held, found.Held) {
		return err
	}
	if ctx.Err() != nil || !s.leads() {
		return errNotLeading
	}
	_, err = s.e.Write(ctx, func(b *engine.Batch) error {
		if len(found.Held) == 0 {
			if err := incidents.RemoveIn(b, engine.OfServer, ""); err != nil {
				return err
			}
			return engine.AuditIn(b, engine.AuditEntry{Action: "provider_recovery"})
		}
		if err := incidents.SetIn(b, engine.OfServer, "", found); err != nil || len(was.Held) > 0 {
			return err
		}
		return engine.AuditIn(b, engine.AuditEntry{Action: "provider_outage"})
	})
	return err
}

func applyHeld(ctx context.Context, c *feature.Call, _ feature.None) (feature.None, error) {
	e := c.Engine
	if err := e.Administers(c.Who); err != nil {
		return feature.None{}, err
	}
	return c.Done(e.Manage(ctx, c.Who, engine.WriteOverhead, func(b *engine.Batch) error {
		held, err := currentIncident(e, b.Tx)
		if err != nil {
			return err
		}
		order, _, err := approvals.Get(b.Tx, engine.OfServer, "")
		if err != nil {
			return err
		}
		if len(held.Held) > 0 { // otherwise a sweep may still be applying the last order
			order = approval{engine.Time(e.Now().UnixMilli()), held}
		}
		return approvals.SetIn(b, engine.OfServer, "", order)
	}))
}

var problems = []feature.Problem{{
	Name: "provider_changes_held", Title: "Many people would lose access or rights at once", Critical: true, Shared: true,
	Consequence: "klatch holds these changes, so people who have really left keep their access.",
	Remedy:      "If the identity provider or its directory is failing, fix it and wait: people recover by themselves. If the changes are right, as after a layoff, run `klatch admin provider apply`.",
	Find: func(e *engine.Engine, _ time.Time) string {
		held, _ := currentIncident(e, e.Store()) // a failing disk is a problem of its own
		var parts []string
		for _, c := range causes {
			for _, h := range held.Held {
				if h.Cause == c.cause {
					parts = append(parts, fmt.Sprintf("%d %s", h.People, c.text))
				}
			}
		}
		return strings.Join(parts, "; ")
	},
}}
