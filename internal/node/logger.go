package node

import (
	"context"
	"io"
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/config"
)

// logTuning is the log's level and format. Both may change while others write to it.
type logTuning struct {
	level slog.LevelVar
	json  atomic.Bool
}

func newLogger(w io.Writer, c config.Config) (*slog.Logger, *logTuning) {
	t := &logTuning{}
	t.set(c)
	w = &lockedWriter{w: w}
	options := &slog.HandlerOptions{Level: &t.level}
	plain := &slog.HandlerOptions{Level: &t.level, ReplaceAttr: errorText}
	return slog.New(&logHandler{t, slog.NewTextHandler(w, plain), slog.NewJSONHandler(terminal.JSONWriter(w), options)}), t
}

// errorText logs an error by its message, as the handler for JSON does. That for text would add the
// stacks that errors of Pebble have.
func errorText(_ []string, a slog.Attr) slog.Attr {
	if a.Value.Kind() == slog.KindAny {
		if err, ok := a.Value.Any().(error); ok {
			a.Value = slog.StringValue(err.Error())
		}
	}
	return a
}

func (t *logTuning) set(c config.Config) {
	t.level.Set(c.LogLevel)
	t.json.Store(c.LogFormat == "json")
}

// lockedWriter keeps lines of different handlers apart, each of which has a lock of its
// own.
type lockedWriter struct {
	mu sync.Mutex
	w  io.Writer
}

// Write implements io.Writer.
func (l *lockedWriter) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.w.Write(line)
}

// logHandler writes each line in the current format. Loggers that are derived from another
// change their format too, so it derives both.
type logHandler struct {
	tuning     *logTuning
	text, json slog.Handler
}

// Enabled implements slog.Handler.
func (h *logHandler) Enabled(_ context.Context, level slog.Level) bool {
	return level >= h.tuning.level.Level()
}

// Handle implements slog.Handler.
func (h *logHandler) Handle(ctx context.Context, r slog.Record) error {
	if h.tuning.json.Load() {
		return h.json.Handle(ctx, r)
	}
	return h.text.Handle(ctx, r)
}

// WithAttrs implements slog.Handler.
func (h *logHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return &logHandler{h.tuning, h.text.WithAttrs(attrs), h.json.WithAttrs(attrs)}
}

// WithGroup implements slog.Handler.
func (h *logHandler) WithGroup(name string) slog.Handler {
	return &logHandler{h.tuning, h.text.WithGroup(name), h.json.WithGroup(name)}
}
