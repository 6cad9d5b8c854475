package feature_test

import (
	"errors"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestStart(t *testing.T) {
	type suffix string
	var steps []string
	errStart, errStop := errors.New("cannot start"), errors.New("cannot stop")
	named := func(name string) feature.Feature {
		return feature.Feature{Start: feature.With(func(_ *engine.Engine, s suffix) (func() error, error) {
			steps = append(steps, "+"+name+string(s))
			return func() error { steps = append(steps, "-"+name); return errStop }, nil
		})}
	}
	broken := feature.Feature{Name: "broken", Start: feature.With(func(*engine.Engine, int) (func() error, error) { return nil, errStart })}
	list := []feature.Feature{named("a"), {}, named("b"), broken, named("c")}

	stop, err := feature.Start(nil, list, feature.Settings{"another type", suffix("1")}) // none for broken
	if err != nil || len(steps) != 3 {
		t.Fatalf("after the start: %v, %v", steps, err)
	}
	if err := stop(); !errors.Is(err, errStop) || strings.Join(steps, "") != "+a1+b1+c1-c-b-a" {
		t.Errorf("after the stop: %v, %v", steps, err)
	}
	steps = nil
	_, err = feature.Start(nil, list, feature.Settings{suffix("2"), 0})
	if !errors.Is(err, errStart) || !strings.Contains(err.Error(), "broken") || strings.Join(steps, "") != "+a2+b2-b-a" {
		t.Errorf("after a failure: %v, %v", steps, err)
	}
}
