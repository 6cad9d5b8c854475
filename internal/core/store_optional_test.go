package core_test

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

func TestOpenNamesWhatAStoreLacks(t *testing.T) {
	t.Parallel()
	for _, wrapped := range []bool{false, true} {
		var log strings.Builder
		openNode(t, func(c *engine.Config) {
			if c.Logger = slog.New(slog.NewTextHandler(&log, nil)); wrapped {
				c.Store = struct{ engine.Store }{c.Store}
			}
		}).Stop()
		if strings.Contains(log.String(), "lacks") != wrapped || strings.Contains(log.String(), "Blocklist") != wrapped {
			t.Errorf("wrapped=%v: %s", wrapped, &log)
		}
	}
}
