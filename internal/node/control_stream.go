package node

import (
	"encoding/json"
	"net/http"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/storage"
)

// lineWriter writes a long response as lines of JSON. It writes progress at most twice a
// second.
type lineWriter struct {
	w http.ResponseWriter

	mu       sync.Mutex
	reported time.Time
}

const progressInterval = 500 * time.Millisecond

func newLineWriter(w http.ResponseWriter) *lineWriter {
	w.Header().Set("Content-Type", "application/x-ndjson")
	return &lineWriter{w: w}
}

func (l *lineWriter) progress(p storage.CheckProgress) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if time.Since(l.reported) < progressInterval {
		return
	}
	l.reported = time.Now()
	l.put(control.StreamLine{Progress: &p})
}

// put writes a line. It ignores errors: if the client has gone, the request's context ends.
func (l *lineWriter) put(line control.StreamLine) {
	_ = json.NewEncoder(l.w).Encode(line)
	_ = http.NewResponseController(l.w).Flush()
}

func (l *lineWriter) end(result any, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	line := control.StreamLine{}
	if err == nil {
		line.Result, err = json.Marshal(result)
	}
	if err != nil {
		line = control.StreamLine{Error: err.Error()}
	}
	l.put(line)
}
