package bench

import (
	"context"
	"fmt"
	"time"
)

// shortTrial is the duration of the trials that find the neighbourhood of the highest rate.
const shortTrial = 4 * time.Second

// findMax searches with short trials. Where the Config's duration is longer, it then searches
// again from that result, or from the Config's guess, with trials of the full duration.
func (r *run) findMax(ctx context.Context) error {
	s, step, first := r.search(ctx, min(r.cfg.Duration, shortTrial)), float64(bigStep), r.cfg.Rate
	if s.near = len(r.cfg.Rates) > 0; s.near {
		step, first = smallStep, r.cfg.posts(r.cfg.Rates)[0]
	}
	if r.cfg.Duration <= shortTrial {
		return r.found(s, s.run(step, first))
	}
	if !s.near {
		if err := s.run(step, first); err != nil || s.good == 0 {
			return r.found(s, err)
		}
		first = s.good
	}
	long := r.search(ctx, r.cfg.Duration)
	return r.found(long, long.confirm(first, s.trials))
}

func (r *run) search(ctx context.Context, each time.Duration) *search {
	return &search{bound: r.cfg.MaxP99, try: func(rate float64) (Result, error) { return r.try(ctx, rate, each) }}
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

func (r *run) try(ctx context.Context, rate float64, duration time.Duration) (Result, error) {
	if r.cfg.Kind == FindMax && duration > shortTrial {
		if err := r.restart(ctx); err != nil {
			return Result{}, err
		}
	}
	cfg := r.cfg
	cfg.Kind, cfg.Rate = Fanout, rate
	cfg.Duration = max(duration, time.Duration(minPosts/rate*float64(time.Second)))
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
	one.stopsEarly = r.cfg.Kind == FindMax
	err := one.fanout(ctx)
	one.result.judge()
	return one.result, err
}
