package node

import (
	"bytes"
	"errors"
	"net/http"
	"runtime/trace"
	"sync"
	"time"
)

const flightPath = "/debug/flight"

// A recording covers at least flightAge, unless that would take more than flightBytes.
const (
	flightAge   = 5 * time.Second
	flightBytes = 32 << 20
)

// flightRecorder keeps the last seconds of an execution trace, so that a stall can be examined after it has
// happened. Tracing costs CPU, so it runs only on request: PUT starts it, GET returns the trace, DELETE stops it.
type flightRecorder struct {
	mu      sync.Mutex
	running *trace.FlightRecorder // nil: stopped
}

func (f *flightRecorder) mount(mux *http.ServeMux) {
	mux.HandleFunc("PUT "+flightPath, f.serveStart)
	mux.HandleFunc("GET "+flightPath, f.serveTrace)
	mux.HandleFunc("DELETE "+flightPath, f.serveStop)
}

func (f *flightRecorder) serveStart(w http.ResponseWriter, _ *http.Request) {
	if err := f.start(); err != nil { // a program that embeds klatch may have its own
		http.Error(w, err.Error(), http.StatusConflict)
		return
	}
	w.WriteHeader(http.StatusNoContent)
}

func (f *flightRecorder) serveStop(w http.ResponseWriter, _ *http.Request) {
	f.stop()
	w.WriteHeader(http.StatusNoContent)
}

func (f *flightRecorder) serveTrace(w http.ResponseWriter, _ *http.Request) {
	recording, err := f.snapshot()
	if err != nil {
		http.Error(w, err.Error(), http.StatusConflict)
		return
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	_, _ = w.Write(recording) // the client may have gone
}

func (f *flightRecorder) start() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.running != nil {
		return nil
	}
	recorder := trace.NewFlightRecorder(trace.FlightRecorderConfig{MinAge: flightAge, MaxBytes: flightBytes})
	if err := recorder.Start(); err != nil {
		return err
	}
	f.running = recorder
	return nil
}

// snapshot copies the trace, so that a slow client does not hold the lock.
func (f *flightRecorder) snapshot() ([]byte, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.running == nil {
		return nil, errors.New("nothing is being recorded: send PUT " + flightPath + " first")
	}
	var recording bytes.Buffer
	if _, err := f.running.WriteTo(&recording); err != nil {
		return nil, err
	}
	return recording.Bytes(), nil
}

func (f *flightRecorder) stop() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.running != nil {
		f.running.Stop()
		f.running = nil
	}
}

func (f *flightRecorder) close() error {
	f.stop()
	return nil
}
