package bench

import (
	"math"
	"time"
)

// The search for the highest rate: in steps up to the first that fails, then
// between that and the last that held.
const (
	bigStep   = 4     // from one rate to the next
	smallStep = 1.16  // from a rate that is thought to be near; one bisection reaches the precision
	longStep  = 1.075 // between long trials; within the precision
	precision = 1.08
	attempts  = 2 // a rate has failed when it fails this often in a row: others use this machine too
	leastRate = 1
	mostRate  = 1e6
)

// Trial is one rate that was tried.
type Trial struct {
	Rate       float64 `json:"posts_per_second"`
	Deliveries float64 `json:"deliveries_per_second"`
	P50        float64 `json:"p50_ms"`
	P99        float64 `json:"p99_ms"`
	CPU        float64 `json:"cpu_us_per_delivery,omitempty"` // the server's; 0 where it is unknown
	Held       bool    `json:"held"`
	Why        string  `json:"why,omitempty"` // it did not
	Steal      float64 `json:"steal"`
	Bottleneck string  `json:"bottleneck,omitempty"` // why it measured the generator
}

// search is one search in progress.
type search struct {
	bound time.Duration // of p99
	try   func(rate float64) (Result, error)

	near bool // the first rate is thought to be near the highest: steps grow from the given one
	once bool // a rate has failed when it fails once

	trials []Trial
	good   float64 // the highest rate that held; 0: none has
	best   Result  // its result, or the last where none has held
}

// run tries the given rates in order, then each step times the one before, up to
// the first that fails.
func (s *search) run(step float64, rates ...float64) error {
	rate, rates := rates[0], rates[1:]
	for bad := math.Inf(1); rate <= mostRate; {
		held, err := s.holds(rate)
		if err != nil {
			return err
		}
		if !held {
			bad = rate
		}
		switch {
		case math.IsInf(bad, 1) && len(rates) > 0:
			rate, rates = rates[0], rates[1:]
		case math.IsInf(bad, 1):
			rate *= step
		case s.good == 0 && bad <= leastRate, s.good > 0 && bad/s.good <= precision:
			return nil
		case s.good == 0 && s.near:
			rate = max(leastRate, rate/step)
		case s.good == 0:
			rate = max(leastRate, rate/bigStep)
		default:
			rate = math.Sqrt(s.good * bad)
		}
		if s.near {
			step = min(bigStep, step*smallStep)
		}
	}
	return nil
}

// confirm searches with long trials, which are not repeated, from a rate that earlier ones suggest.
func (s *search) confirm(rate float64, earlier []Trial) error {
	s.near, s.once, s.trials = true, true, earlier
	return s.run(longStep, rate)
}

// holds tries a rate, more than once where it fails.
func (s *search) holds(rate float64) (bool, error) {
	for range attempts {
		res, err := s.try(rate)
		if err != nil {
			return false, err
		}
		if s.good == 0 {
			s.best = res
		}
		why := res.broken(s.bound)
		s.trials = append(s.trials, Trial{
			Rate: rate, Deliveries: res.DeliveryRate, P50: res.P50, P99: res.P99, CPU: res.CPUPerDelivery(),
			Held: why == "", Why: why, Steal: res.Usage.Steal, Bottleneck: res.Bottleneck,
		})
		if why == "" {
			s.good, s.best = rate, res
		}
		if why == "" || s.once {
			return why == "", nil
		}
	}
	return false, nil
}
