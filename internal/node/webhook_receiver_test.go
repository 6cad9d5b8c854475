package node

import (
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// receiver is that of a webhook, and allows every post.
type receiver struct {
	url    string
	down   *atomic.Bool
	delay  atomic.Int64
	bodies logText
}

func startReceiver(t *testing.T) *receiver {
	h := &receiver{}
	h.url, h.down = serveUnlessDown(t, http.StatusBadGateway, func(w http.ResponseWriter, r *http.Request) {
		time.Sleep(time.Duration(h.delay.Load()))
		_, _ = io.Copy(&h.bodies, r.Body)
		reply(w, object{"action": "allow"})
	})
	return h
}

func (h *receiver) has(text string) bool { return strings.Contains(h.bodies.String(), text) }

var beforePostSecret = strings.Repeat("c2Vj", 11)
