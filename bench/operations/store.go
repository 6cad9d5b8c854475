package operations

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/klatch-chat/klatch/bench/company"
	"github.com/klatch-chat/klatch/bench/company/seed"
	"github.com/klatch-chat/klatch/bench/corpus"
)

// UsualPeople is the size of the company for which the fill blocks give their numbers.
const UsualPeople = 300

// store is a data directory that nodes copy, and what is known about its content.
type store struct {
	data      string
	roster    *company.Roster
	texts     *corpus.Corpus
	variables map[string]string // those that last
	generated int               // by the node that filled it
}

// prepareStore seeds a store. A node then adds what only features can write.
func (r *run) prepareStore(ctx context.Context, factor int) (*store, error) {
	people := r.config.People * factor
	r.config.Progress(fmt.Sprintf("preparing a store of %d people", people))
	data, roster, err := seed.OpenMoved(ctx, r.config.Stores, people, r.config.Messages*factor, r.config.Seed)
	if err != nil {
		return nil, err
	}
	s := &store{data: data, roster: roster, texts: corpus.New(r.config.Seed), variables: lastingVariables(roster, r.services.site)}
	n, err := r.startNode(ctx, s, "")
	if err != nil {
		return nil, err
	}
	if err := errors.Join(n.fill(ctx, people), n.stop()); err != nil {
		return nil, fmt.Errorf("fill the store: %w", err)
	}
	s.data = n.server.Data
	s.generated = n.generated
	return s, nil
}

func (n *node) fill(ctx context.Context, people int) error {
	setup := n.newScope(ctx)
	if err := setup.enter(&n.catalog.setup); err != nil {
		return err
	}
	for _, st := range n.catalog.setup.before {
		for _, keep := range st.keep {
			variable, _, _ := strings.Cut(keep, "=")
			n.store.variables[variable] = setup.variables[variable]
		}
	}
	for _, b := range n.catalog.fills {
		for range min(b.atMost, max(1, b.timesPerUsual*people/UsualPeople)) {
			if err := n.newScope(ctx).enter(b); err != nil {
				return err
			}
		}
	}
	// The blocks that a call reads depend on the shape of the LSM tree.
	if err := setup.runAll([]step{{form: command, name: "admin compact"}}); err != nil {
		return err
	}
	return n.awaitIdle(ctx, n.config.pause(startPause))
}
