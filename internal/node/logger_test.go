package node

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/internal/node/config"
)

// TestLogSetsNoTitle: what strangers send, such as the ID of a request, cannot command the
// terminal in which somebody reads the log.
func TestLogSetsNoTitle(t *testing.T) {
	const sent = "\u009d0;title\u009c \u202etxt\x7f"
	for _, format := range []string{"json", "text"} {
		var out bytes.Buffer
		log, _ := newLogger(&out, config.Config{LogFormat: format})
		log.Info("request", "id", sent)
		if bytes.ContainsAny(out.Bytes(), "\u009d\u009c\u202e\x7f") {
			t.Errorf("%s: %q", format, out.String())
		}
		var line struct{ ID string }
		if format == "json" && (json.Unmarshal(out.Bytes(), &line) != nil || line.ID != sent) {
			t.Errorf("the id is %q in %s", line.ID, out.String())
		}
	}
}

// verboseError is an error that adds its stack for %+v, as those of Pebble do.
type verboseError struct{ error }

func (verboseError) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, "a long stack") }

func TestLogHasNoStacks(t *testing.T) {
	for _, format := range []string{"json", "text"} {
		var out bytes.Buffer
		log, _ := newLogger(&out, config.Config{LogFormat: format})
		log.Error("damaged", "err", verboseError{errors.New("mismatch")})
		if s := out.String(); !strings.Contains(s, "mismatch") || strings.Contains(s, "stack") {
			t.Errorf("%s: %s", format, s)
		}
	}
}
