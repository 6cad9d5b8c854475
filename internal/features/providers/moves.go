package providers

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// ProviderMove says that a provider has a new issuer and the same subjects. An identity of the new
// issuer then opens the account of the same subject at the old one, and that sign-in relinks it.
//
// A move rewrites no account. It could not: earlier versions stored no subject, only an ID derived
// from it. So it is one small write for any number of users.
type ProviderMove struct {
	From string `json:"from" schema:"minLength=1,maxLength=255" audit:"keep"` // the old issuer
	To   string `json:"to" schema:"minLength=1,maxLength=255" audit:"keep"`   // the new issuer
}

var providerMoves = engine.RecordType[[]ProviderMove]{Name: "provider.moves", Owner: lifecycle.Server}

// issuerAndFormer returns an issuer, then all that have moved to it, the nearest first.
func issuerAndFormer(in engine.Reader, issuer string) ([]string, error) {
	moves, _, err := providerMoves.GetOf(in, engine.ID{}, "")
	issuers := []string{issuer}
	for i := 0; i < len(issuers); i++ {
		for _, m := range moves {
			if m.To == issuers[i] && !slices.Contains(issuers, m.From) {
				issuers = append(issuers, m.From)
			}
		}
	}
	return issuers, err
}

// ProviderMoves lists the moves, oldest first.
func ProviderMoves(e *engine.Engine, who *engine.Identity) ([]ProviderMove, error) {
	if err := e.Administers(who); err != nil {
		return nil, err
	}
	moves, _, err := providerMoves.GetOf(e.Store(), engine.ID{}, "")
	return moves, err
}

// MoveProvider adds a move. It replaces an earlier one with the same From.
func MoveProvider(ctx context.Context, e *engine.Engine, who *engine.Identity, m ProviderMove) (engine.Receipt, error) {
	if err := engine.FirstError(e.Administers(who), engine.CheckText("from", m.From, 1, engine.MaxSubject), engine.CheckText("to", m.To, 1, engine.MaxSubject)); err != nil {
		return engine.Receipt{}, err
	}
	if m.From == m.To {
		return engine.Receipt{}, engine.InvalidField("to", "malformed", "the two issuers are the same")
	}
	return e.Manage(ctx, who, engine.WriteOverhead, func(b *engine.Batch) error {
		moves, _, err := providerMoves.GetOf(b.Tx, engine.ID{}, "")
		if err != nil {
			return err
		}
		moves = append(slices.DeleteFunc(moves, func(old ProviderMove) bool { return old.From == m.From }), m)
		if text, err := json.Marshal(moves); err != nil || len(text) > engine.MaxRecordValue {
			return engine.FirstError(err, &engine.Error{Code: engine.CodeConflict, Message: "there are too many moves: remove an old one first"})
		}
		return providerMoves.SetIn(b, engine.OfServer, "", moves)
	})
}

// RemoveProviderMove removes the move from an issuer. Accounts that have signed in since keep their
// new link.
func RemoveProviderMove(ctx context.Context, e *engine.Engine, who *engine.Identity, from string) (engine.Receipt, error) {
	if err := engine.FirstError(e.Administers(who), engine.CheckText("from", from, 1, engine.MaxSubject)); err != nil {
		return engine.Receipt{}, err
	}
	return e.Manage(ctx, who, engine.WriteOverhead, func(b *engine.Batch) error {
		moves, _, err := providerMoves.GetOf(b.Tx, engine.ID{}, "")
		i := slices.IndexFunc(moves, func(m ProviderMove) bool { return m.From == from })
		if err != nil || i < 0 {
			return engine.FirstError(err, engine.ErrNotFound)
		}
		return providerMoves.SetIn(b, engine.OfServer, "", slices.Delete(moves, i, i+1))
	})
}
