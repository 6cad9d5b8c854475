package inbox

import (
	"context"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/polls"
)

// askBytes is the size after which a page gets no further ask. The rest of its budget is for its entries.
const askBytes = activityPageBytes / 2

// owedAsks returns the asks that wait for the reader of a page, and adds them to its budget.
func (p *pageBudget) owedAsks(ctx context.Context) ([]engine.Message, error) {
	owed, err := polls.OwedBy(ctx, p.engine, p.who.User)
	if err != nil {
		return nil, err
	}
	for i := range owed {
		if p.bytes >= askBytes {
			return owed[:i], nil
		}
		if err := p.add(&owed[i], &owed[i]); err != nil {
			return nil, err
		}
	}
	return owed, nil
}
