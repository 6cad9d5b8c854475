package natstest

import (
	"bufio"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv"
)

// request sends one request in NATS's text protocol, and returns the reply.
func request(t *testing.T, url, subject, body string) string {
	t.Helper()
	conn, err := net.Dial("tcp", strings.TrimPrefix(url, "nats://"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(timeout))
	fmt.Fprintf(conn, "CONNECT {\"verbose\":false}\r\nSUB reply 1\r\nPUB %s reply %d\r\n%s\r\n", subject, len(body), body)
	lines := bufio.NewScanner(conn)
	for lines.Scan() {
		if strings.HasPrefix(lines.Text(), "MSG ") && lines.Scan() {
			return lines.Text()
		}
	}
	t.Fatalf("no reply to %s: %v", subject, lines.Err())
	return ""
}

func TestCluster(t *testing.T) {
	t.Parallel()
	b := Start(t, 3)
	reply := request(t, b.URLs()[0], "$JS.API.STREAM.CREATE.s", `{"name":"s","num_replicas":3}`)
	if !strings.Contains(reply, `"did_create":true`) {
		t.Fatalf("JetStream is not usable after Start: %s", reply)
	}
	leader, err := b.Leader(t.Context(), "s")
	if err != nil || !strings.Contains(reply, `"leader":"`+name(leader)+`"`) {
		t.Errorf("Leader returns %d, %v for %s", leader, err, reply)
	}
	b.Kill(0)
	b.Pause(1)
	if err := b.usable(t.Context()); err == nil {
		t.Error("usable with one server of three")
	}
	b.Resume(1)
	b.Start(0)
	b.Wait()
	var info struct{ Streams int }
	if err := b.Monitor(t.Context(), 0, "/jsz", &info); err != nil || info.Streams != 1 {
		t.Errorf("the restarted server has %d streams: %v", info.Streams, err)
	}
}

func TestConfig(t *testing.T) {
	t.Parallel()
	for config, always := range map[string]bool{"": true, "jetstream {}": false} {
		var info struct {
			MaxPayload int `json:"max_payload"`
			JetStream  struct {
				Config struct {
					SyncAlways bool `json:"sync_always"`
				}
			}
		}
		err := Start(t, 1, "max_payload: 4096", config).Monitor(t.Context(), 0, "/varz", &info)
		if err != nil || info.MaxPayload != 4096 || info.JetStream.Config.SyncAlways != always {
			t.Errorf("with %q: %+v, %v", config, info, err)
		}
	}
}

func TestInvalidConfig(t *testing.T) {
	testenv.Long(t, "starts nats-server")
	servers, err := Loopback(1)
	if err != nil {
		t.Fatal(err)
	}
	_, err = Open(t.Context(), Options{Dir: t.TempDir(), Servers: servers, Config: []string{"no_such_key: 1"}})
	if err == nil || !strings.Contains(err.Error(), "no_such_key") {
		t.Errorf("the error does not name the cause: %v", err)
	}
}
