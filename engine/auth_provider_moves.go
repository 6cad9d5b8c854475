package engine

import (
	"context"
	"encoding/json"
	"slices"
)

// ProviderMove says that a provider has a new issuer and the same subjects. An identity of the new
// issuer then opens the account of the same subject at the old one, and that sign-in relinks it.
//
// A move rewrites no account. It could not: earlier versions stored no subject, only an ID derived
// from it. So it is one small write for any number of users.
type ProviderMove struct {
	From string `json:"from" schema:"minLength=1,maxLength=255"` // the old issuer
	To   string `json:"to" schema:"minLength=1,maxLength=255"`   // the new issuer
}

var providerMoves = RecordType[[]ProviderMove]{Name: "provider.moves"} // of the server

// issuerAndFormer returns an issuer, then all that have moved to it, the nearest first.
func issuerAndFormer(in Reader, issuer string) ([]string, error) {
	moves, _, err := providerMoves.get(in, ID{}, "")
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
func (e *Engine) ProviderMoves(who *Identity) ([]ProviderMove, error) {
	if err := e.administers(who); err != nil {
		return nil, err
	}
	moves, _, err := providerMoves.get(e.store, ID{}, "")
	return moves, err
}

// MoveProvider adds a move. It replaces an earlier one with the same From.
func (e *Engine) MoveProvider(ctx context.Context, who *Identity, m ProviderMove) (Receipt, error) {
	if err := firstError(e.administers(who), checkText("from", m.From, 1, maxSubject), checkText("to", m.To, 1, maxSubject)); err != nil {
		return Receipt{}, err
	}
	if m.From == m.To {
		return Receipt{}, invalidField("to", "malformed", "the two issuers are the same")
	}
	return e.manage(ctx, who, writeOverhead, func(b *batch) error {
		moves, _, err := providerMoves.get(b.tx, ID{}, "")
		if err != nil {
			return err
		}
		moves = append(slices.DeleteFunc(moves, func(old ProviderMove) bool { return old.From == m.From }), m)
		if text, err := json.Marshal(moves); err != nil || len(text) > maxRecordValue {
			return firstError(err, &Error{Code: CodeConflict, Message: "there are too many moves: remove an old one first"})
		}
		return providerMoves.set(b, ofServer, "", moves)
	})
}

// RemoveProviderMove removes the move from an issuer. Accounts that have signed in since keep their
// new link.
func (e *Engine) RemoveProviderMove(ctx context.Context, who *Identity, from string) (Receipt, error) {
	if err := firstError(e.administers(who), checkText("from", from, 1, maxSubject)); err != nil {
		return Receipt{}, err
	}
	return e.manage(ctx, who, writeOverhead, func(b *batch) error {
		moves, _, err := providerMoves.get(b.tx, ID{}, "")
		i := slices.IndexFunc(moves, func(m ProviderMove) bool { return m.From == from })
		if err != nil || i < 0 {
			return firstError(err, ErrNotFound)
		}
		return providerMoves.set(b, ofServer, "", slices.Delete(moves, i, i+1))
	})
}
