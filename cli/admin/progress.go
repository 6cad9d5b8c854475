package admin

import (
	"io"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/portable"
)

// progress shows the progress of work on a store.
type progress struct{ *terminal.Progress }

func newProgress(w io.Writer) *progress { return &progress{terminal.NewProgress(w)} }

// events shows progress in events.
func (p *progress) events(what string, done, total uint64) {
	p.Show(terminal.Reached{What: what, Done: done, Total: total, Unit: "events"})
}

// bytes returns a function that shows progress in bytes.
func (p *progress) bytes(what string) func(int64) {
	return func(n int64) { p.Show(terminal.Reached{What: what, Done: uint64(n) >> 20, Unit: "MiB"}) }
}

// tables returns a function that shows Pebble's progress in tables.
func (p *progress) tables(what string) func(storage.CheckProgress) {
	return func(at storage.CheckProgress) {
		p.Show(terminal.Reached{What: what, Done: at.Done >> 20, Total: at.Total >> 20, Unit: "MiB"})
	}
}

// phases returns a function that shows progress in keys, with the name of the phase.
func (p *progress) phases(what string) func(storage.CheckProgress) {
	return func(at storage.CheckProgress) {
		p.Show(terminal.Reached{What: what + ", " + at.Phase, Done: at.Done, Total: at.Total, Unit: "keys"})
	}
}

// of returns a writer that shows how much a relay has passed on. Write to it after the
// relay.
func (p *progress) of(what string, relay *portable.Relay) io.Writer {
	return &relayProgress{p, what, relay}
}

type relayProgress struct {
	*progress
	what  string
	relay *portable.Relay
}

func (p *relayProgress) Write(b []byte) (int, error) {
	p.events(p.what, p.relay.Events(), eventsOf(p.relay.Header()))
	return len(b), nil
}
