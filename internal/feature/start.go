package feature

import (
	"errors"
	"fmt"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// Settings holds the settings of a node's features. Each value has a type that its feature declares.
type Settings []any

// Starter starts a feature's service on one engine. It keeps the service in an engine.Slot if operations or
// later features need it. stop ends its goroutines and empties the slot; it is nil if nothing has started.
type Starter func(e *engine.Engine, settings Settings) (stop func() error, err error)

// With returns the Starter of a feature whose settings are an S. Without an S it starts nothing.
func With[S any](start func(*engine.Engine, S) (stop func() error, err error)) Starter {
	return func(e *engine.Engine, settings Settings) (func() error, error) {
		for _, s := range settings {
			if s, ok := s.(S); ok {
				return start(e, s)
			}
		}
		return nil, nil
	}
}

// Start starts features in order. stop stops them in reverse order; call it before the engine and its
// cluster close. After an error none of them runs.
func Start(e *engine.Engine, list []Feature, settings Settings) (stop func() error, err error) {
	var stops []func() error
	stop = func() (err error) {
		for _, stop := range slices.Backward(stops) {
			err = errors.Join(err, stop())
		}
		return err
	}
	for _, f := range list {
		if f.Start == nil {
			continue
		}
		stopOne, err := f.Start(e, settings)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("start the feature %s: %w", f.Name, err), stop())
		}
		if stopOne != nil {
			stops = append(stops, stopOne)
		}
	}
	return stop, nil
}

// Offer tells clients that an optional feature has started, in the field features of ready.
func Offer(e *engine.Engine, name string) {
	slot, names := engine.Slot[engine.Offered](e), engine.Offered{name}
	if before := slot.Load(); before != nil {
		names = slices.Concat(*before, names)
	}
	slot.Store(&names)
}
