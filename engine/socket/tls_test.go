package socket

import (
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync"
	"testing"
)

type tlsConfigs struct{ server, client *tls.Config }

// certified returns configurations with the certificate of package httptest.
var certified = sync.OnceValue(func() tlsConfigs {
	s := httptest.NewTLSServer(nil)
	defer s.Close()
	client := s.Client().Transport.(*http.Transport).TLSClientConfig.Clone()
	client.ServerName = "example.com"
	return tlsConfigs{&tls.Config{Certificates: s.TLS.Certificates}, client}
})

// useTLS makes newWorld and dial use TLS until the test ends.
func useTLS(t testing.TB) {
	before := *secure
	*secure = true
	t.Cleanup(func() { *secure = before })
}

// recordingConn keeps what is written instead of sending it, once held is set.
type recordingConn struct {
	net.Conn
	held *bytes.Buffer
}

func (c *recordingConn) Write(p []byte) (int, error) {
	if c.held != nil {
		return c.held.Write(p)
	}
	return c.Conn.Write(p)
}

// Records, frames and TCP segments end at unrelated places. Wherever a connection is parked,
// nothing stays behind in crypto/tls.
func TestTLSRecordsInAnyChunks(t *testing.T) {
	useTLS(t)
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		t.Run(tls.VersionName(version), func(t *testing.T) {
			random := rand.New(rand.NewPCG(uint64(version), 33))
			w := newWorld(t, Config{}, func() Accept { return Accept{Handler: newEcho()} })
			tcp, err := net.Dial("tcp", w.addr)
			if err != nil {
				t.Fatal(err)
			}
			config, below := certified().client.Clone(), &recordingConn{Conn: tcp}
			config.MaxVersion = version
			p := handshakeOn(t, tls.Client(below, config), "")
			c := receive(t, w.accepted, "Accept")
			below.held = new(bytes.Buffer)
			for round := range 60 {
				var texts []string
				var frames []byte
				for i := range 1 + random.IntN(4) {
					texts = append(texts, fmt.Sprint(round, i, strings.Repeat("x", random.IntN(1<<random.IntN(16)))))
					frames = append(frames, masked(TextFrame([]byte(texts[i])))...)
				}
				for len(frames) > 0 {
					n := 1 + random.IntN(len(frames))
					p.write(frames[:n])
					frames = frames[n:]
				}
				for first := true; below.held.Len() > 0; first = false {
					n := 1 + random.IntN(below.held.Len())
					if first {
						n = 1 + random.IntN(8) // inside the first record, or its header
					}
					if _, err := tcp.Write(below.held.Next(n)); err != nil {
						t.Fatal(err)
					}
					if first && c.poller != nil {
						isParked(t, c)
					}
				}
				for _, text := range texts {
					p.expect(opText, text)
				}
			}
		})
	}
}

// Responses to key updates do not pile up for a peer that does not read.
func TestI6TLSUnsentIsBounded(t *testing.T) {
	useTLS(t)
	_, c, _, _ := one(t, Config{})
	record := make([]byte, 1<<10)
	for range 64 << 10 {
		if _, err := c.tls.Write(record); err != nil {
			c.tls.mu.Lock() // closing the connection writes an alert
			defer c.tls.mu.Unlock()
			if !errors.Is(err, ErrTooSlow) || len(c.tls.unsent) > maxUnsent {
				t.Errorf("%v, with %d bytes unsent", err, len(c.tls.unsent))
			}
			return
		}
	}
	t.Error("64 MiB were accepted")
}

// An idle TLS connection has no goroutine, and keeps no buffer of its largest message.
func TestIdleTLSHoldsLittle(t *testing.T) {
	useTLS(t)
	w, _, _, r := parking(t, Config{})
	r.on(func(c *Conn, _ bool, data []byte) { c.Send(TextFrame(data)) })
	const conns = 100
	before, text := runtime.NumGoroutine(), strings.Repeat("x", 40_000)
	for range conns {
		c, p := w.connect(t)
		p.send(text)
		p.expect(opText, text)
		eventually(t, "the connection is parked and has written all", func() bool { return c.Queued() == 0 && c.parked.CompareAndSwap(true, false) })
		input, handshake := recordBuffers(c.conn.(*tls.Conn))
		if c.stream.buffer != nil || c.tls.unsent != nil || input.Cap() > keptBytes || handshake.Cap() > 0 {
			t.Fatalf("it keeps buffers of %d, %d and %d bytes", cap(c.tls.unsent), input.Cap(), handshake.Cap())
		}
		c.park()
	}
	eventually(t, "no goroutine is left for a connection", func() bool { return runtime.NumGoroutine() < before+conns/2 })
}

// BenchmarkIdleTLS reports the heap of an idle TLS connection. The clients forget their state.
func BenchmarkIdleTLS(b *testing.B) {
	useTLS(b)
	const conns = 2000
	for range b.N {
		w := newWorld(b, Config{}, func() Accept { return Accept{Handler: newQuiet()} })
		heap := func() float64 {
			eventually(b, "all are parked", func() bool { s := w.Stats(); return s.Parked == s.Open })
			runtime.GC()
			runtime.GC()
			var stats runtime.MemStats
			runtime.ReadMemStats(&stats)
			return float64(stats.HeapAlloc + stats.StackInuse)
		}
		before := heap()
		for range conns {
			tcp, err := net.Dial("tcp", w.addr)
			if err != nil {
				b.Fatal(err)
			}
			b.Cleanup(func() { _ = tcp.Close() })
			if _, err := tls.Client(tcp, certified().client).Write([]byte(handshake + "\r\n")); err != nil {
				b.Fatal(err)
			}
			<-w.accepted
		}
		b.ReportMetric((heap()-before)/conns, "heap+stack-B/conn")
	}
}
