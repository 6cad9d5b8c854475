package bench

import (
	"context"
	"fmt"
	"time"
)

func (r *run) findMax(ctx context.Context) error {
	s := r.search(ctx)
	if s.near = len(r.cfg.Rates) > 0; s.near {
		return r.found(s, s.run(smallStep, r.cfg.posts(r.cfg.Rates)[0]))
	}
	return r.found(s, s.run(bigStep, r.cfg.Rate))
}

func (r *run) search(ctx context.Context) *search {
	return &search{bound: r.cfg.MaxP99, try: func(rate float64) (Result, error) { return r.try(ctx, rate) }}
}

// found ends a search for the highest rate, which must have found one.
func (r *run) found(s *search, err error) error {
	r.take(s)
	if err == nil && s.good == 0 {
		err = fmt.Errorf("not even %g posts a second keep p99 within %s", s.trials[len(s.trials)-1].Rate, r.cfg.MaxP99)
	}
	return err
}

// take makes the best trial the result, together with all trials.
func (r *run) take(s *search) {
	r.result = s.best
	r.result.Kind, r.result.Trials = r.cfg.Kind, s.trials
}

// minPosts is how many posts a trial measures at least: where a post reaches a
// thousand users, a low rate has few.
const minPosts = 20

func (r *run) try(ctx context.Context, rate float64) (Result, error) {
	cfg := r.cfg
	cfg.Kind, cfg.Rate = Fanout, rate
	cfg.Duration = max(cfg.Duration, time.Duration(minPosts/rate*float64(time.Second)))
	cfg.Progress = nil
	if tell := r.cfg.Progress; tell != nil {
		name := fmt.Sprintf("trying %.0f posts a second", rate)
		cfg.Progress = func(p Progress) {
			if p.Phase == phaseMeasuring {
				tell(Progress{name, p.Done})
			}
		}
	}
	one := newRun(cfg)
	err := one.fanout(ctx)
	one.result.judge()
	return one.result, err
}
