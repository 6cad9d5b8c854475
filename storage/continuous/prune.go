package continuous

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/internal/lib/parts"
)

// prune removes the expired generations, and then what no generation needs. It stops at a refused deletion:
// it begins with the oldest generation, whose lock ends first.
func (s *Service) prune(ctx context.Context) error {
	all, err := s.repo.catalog(ctx)
	if err != nil {
		return err
	}
	history, abandoned := s.classify(all)
	expired, err := s.expired(ctx, history)
	if err != nil {
		return err
	}
	for _, g := range all {
		if !slices.Contains(expired, g) && !slices.Contains(abandoned, g) {
			continue
		}
		// In this order each step leaves a generation that is whole, or none.
		for _, name := range []string{abandonedName(g.name), latestName(g.name), manifestName(g.name)} {
			if err := s.repo.objects.Remove(ctx, name); err != nil {
				return err
			}
		}
		if err := s.repo.removeAll(ctx, dataDir+g.name+"/"); err != nil {
			return err
		}
	}
	return s.sweep(ctx)
}

// classify returns the generations of any node that the current one continues, and then that one. It also
// returns those that belong only to histories that were abandoned more than Config.Keep ago.
func (s *Service) classify(all []*generation) (history, abandoned []*generation) {
	name := s.current.Load().name
	i := slices.IndexFunc(all, func(g *generation) bool { return g.name == name })
	if i < 0 || all[i].damage != nil {
		return nil, nil
	}
	ends, _, _ := Selection{AcceptLoss: true}.ends(all) // there is one at least
	var others []string
	for _, g := range all {
		has := func(end *generation) bool { return end == g || end.follows(g) }
		gaveUp := func(end *generation) bool {
			return has(end) && !end.abandoned.IsZero() && s.cfg.Now().Sub(end.abandoned) > s.cfg.Keep
		}
		switch {
		case g == all[i]:
		case all[i].follows(g):
			history = append(history, g)
		case slices.ContainsFunc(all, gaveUp) && !slices.ContainsFunc(ends, has):
			abandoned = append(abandoned, g)
		default:
			others = append(others, g.name)
		}
	}
	if len(others) > 0 {
		s.cfg.Logger.Info("the continuous backup leaves the generations of other histories in the bucket", "count", len(others), "newest", others[len(others)-1])
	}
	return append(history, all[i]), abandoned
}

// expired returns the generations of a history whose successor is older than Config.Keep, except the two
// newest that can be read back.
func (s *Service) expired(ctx context.Context, history []*generation) ([]*generation, error) {
	old := 0
	for old < len(history)-1 && s.cfg.Now().Sub(history[old+1].created) > s.cfg.Keep {
		old++
	}
	for i := len(history) - 2; i >= 0 && old > 0; i-- { // the newest has just been read back
		_, err := s.readBack(ctx, history[i])
		if !isDamage(err) {
			return slices.DeleteFunc(slices.Clone(history[:old]), func(g *generation) bool { return g == history[i] }), err
		}
		s.noteDamage(err)
	}
	return history[:old], nil
}

// sweep removes the data of generations that are not in the index, and the files that none names. It
// leaves what is less than a day old: another node may be writing it.
func (s *Service) sweep(ctx context.Context) error {
	if err := s.inTurn(ctx, func() error { clear(s.fresh); return nil }); err != nil {
		return err
	}
	stored, err := s.repo.objects.List(ctx, filesDir)
	if err != nil {
		return err
	}
	lists, err := s.removeUnindexed(ctx)
	if err != nil {
		return err
	}
	named := s.knownIDs() // their lists may have been lost
	err = parts.Read(ctx, len(lists), requestsAhead, func(ctx context.Context, i int) ([]byte, error) {
		return s.repo.getList(ctx, lists[i])
	}, func(list []byte) error {
		for id := range strings.SplitSeq(string(list), "\n") {
			if !named[id] {
				named[strings.Clone(id)] = true
			}
		}
		return nil
	})
	if isDamage(err) { // the files stay until that generation goes
		s.noteDamage(err)
		return nil
	}
	for name, written := range stored {
		if id, _, _ := strings.Cut(name, "."); err == nil && !named[id] && s.cfg.Now().Sub(written) > day {
			err = s.inTurn(ctx, func() error {
				if s.fresh[id] {
					return nil
				}
				return s.repo.objects.Remove(ctx, filesDir+name)
			})
		}
	}
	return err
}

// removeUnindexed removes the data of generations without an index. It returns the others' lists of files.
func (s *Service) removeUnindexed(ctx context.Context) (lists []string, err error) {
	data, err := s.repo.objects.List(ctx, dataDir)
	if err != nil {
		return nil, err
	}
	index, err := s.repo.objects.List(ctx, indexDir)
	if err != nil {
		return nil, err
	}
	live := map[string]bool{}
	for object := range maps.Keys(index) {
		name, _, _ := strings.Cut(object, "/")
		live[name] = true
	}
	for object, written := range data {
		name, _, _ := strings.Cut(object, "/")
		live[name] = live[name] || s.cfg.Now().Sub(written) <= day
	}
	for object := range data {
		if name, _, _ := strings.Cut(object, "/"); !live[name] {
			if err := s.repo.objects.Remove(ctx, dataDir+object); err != nil {
				return nil, err
			}
		} else if strings.HasPrefix(dataDir+object, listsDir(name)) {
			lists = append(lists, dataDir+object)
		}
	}
	return lists, nil
}

func (r *Repository) removeAll(ctx context.Context, prefix string) error {
	listing, err := r.objects.List(ctx, prefix)
	if err != nil {
		return err
	}
	names := slices.Collect(maps.Keys(listing))
	return parts.Read(ctx, len(names), requestsAhead, func(ctx context.Context, i int) (struct{}, error) {
		return struct{}{}, r.objects.Remove(ctx, prefix+names[i])
	}, func(struct{}) error { return nil })
}
