package bench

// Refusals are the posts after the warm-up that the server answered with an error and a
// time to wait. They are not repeated, and count neither as errors nor as lost.
type Refusals struct {
	Posts   uint64  `json:"posts"`
	P50     float64 `json:"p50_ms"` // from a post's intended time to its refusal
	P99     float64 `json:"p99_ms"`
	RetryMS float64 `json:"retry_after_ms"` // the mean of the server's hints
}

// refusedJSON counts an error frame as a refusal, and reports whether it is one.
func (c *Client) refusedJSON(fields []byte) bool {
	at, hint := integer(after(fields, `"ref":`)), integer(after(fields, `"retry_after_ms":`))
	if at <= 0 || hint <= 0 {
		return false
	}
	c.refused.Add(1)
	if t := &c.loop.tally; at >= t.from {
		record(t.refusals, c.fleet.since()-at)
		t.hints += hint
		t.refused.Add(1)
	}
	return true
}

// integer reads the value of a field in JSON, or returns 0.
func integer(p []byte) (n int64) {
	for ; len(p) > 0 && p[0]-'0' <= 9; p = p[1:] {
		n = 10*n + int64(p[0]-'0')
	}
	return n
}

func refusalsOf(t *tally) *Refusals {
	n := t.refused.Load()
	if n == 0 {
		return nil
	}
	return &Refusals{n, milliseconds(t.refusals, 50), milliseconds(t.refusals, 99), float64(t.hints) / float64(n)}
}
