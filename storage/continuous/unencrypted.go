package continuous

import (
	"context"
	"errors"
	"slices"
)

var errUnencrypted = errors.New("the backup is not encrypted in this state, so anyone who can write to the bucket could have made it. If it is from before you set the key, leave out the key: unset KLATCH_BACKUP_KEY and KLATCH_BACKUP_KEY_FILE for this command")

// keyless returns the repository as a node without a key sees it.
func (r *Repository) keyless() *Repository { return &Repository{objects: r.objects} }

// of returns the repository that reads a generation.
func (r *Repository) of(g *generation) *Repository {
	if g.unencrypted {
		return r.keyless()
	}
	return r
}

// getList reads a list of files of any generation. A forged one could only keep files from being pruned.
func (r *Repository) getList(ctx context.Context, name string) ([]byte, error) {
	list, err := r.get(ctx, name)
	if errors.Is(err, errPlain) {
		return r.keyless().get(ctx, name)
	}
	return list, err
}

// checkKey refuses a writer that can read none of the encrypted generations. Unencrypted ones beside them
// must not let it add generations without the key, or with a second one.
func (r *Repository) checkKey(all []*generation) error {
	opens := func(g *generation) bool { return !g.unencrypted && !g.end.At.IsZero() }
	if r.key != nil && slices.ContainsFunc(all, opens) {
		return nil
	}
	return keyError(all)
}

// keyError returns errNeedsKey or errWrongKey if a generation is unusable for that reason.
func keyError(all []*generation) error {
	for _, g := range all {
		for _, err := range []error{errNeedsKey, errWrongKey} {
			if errors.Is(g.damage, err) {
				return err
			}
		}
	}
	return nil
}

func hasUnencrypted(all []*generation) bool {
	return slices.ContainsFunc(all, func(g *generation) bool { return g.unencrypted })
}

// HasUnencrypted reports whether a repository with a key has generations that were written without one.
func (r *Repository) HasUnencrypted(ctx context.Context) (bool, error) {
	all, err := r.catalog(ctx)
	return hasUnencrypted(all), err
}

// noteUnencrypted updates Stats.Unencrypted.
func (s *Service) noteUnencrypted(all []*generation) {
	var before bool
	now := hasUnencrypted(all)
	s.update(func() { before, s.unencrypted = s.unencrypted, now })
	if now && !before {
		s.cfg.Logger.Warn("the bucket still holds an unencrypted backup, from before the key was set")
	}
}

// Refusing returns a repository whose requests all fail with an error. It stands in for one whose key is
// unusable: the node reports the error, and uploads nothing unencrypted.
func Refusing(err error) *Repository {
	return new(Repository).through(func(context.Context, request) error { return err })
}
