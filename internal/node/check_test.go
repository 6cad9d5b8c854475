package node

import (
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/internal/testenv/natstest"
	"github.com/klatch-chat/klatch/internal/testenv/s3test"
)

func configWith(t *testing.T, flags ...values) config.Config {
	t.Helper()
	given := values{"addr": "127.0.0.1:0", "ops-addr": "off", "data": filepath.Join(t.TempDir(), "new", "data"), "memory": "8MiB"}
	for _, more := range flags {
		maps.Copy(given, more)
	}
	c, err := load(given, nil)
	succeed(t, err)
	return c
}

// bothRefuse expects the same words from a check and from a real start.
func bothRefuse(t *testing.T, want string, c config.Config) {
	t.Helper()
	if err := Check(t.Context(), c, nil, io.Discard); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("the check returns %v, want %q", err, want)
	}
	n, err := openNode(t.Context(), c, nil, silent)
	if err == nil {
		succeed(t, n.shut())
	}
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("a start returns %v, want %q", err, want)
	}
}

func TestCheckRefusesWhatAStartRefuses(t *testing.T) {
	bucket, dir := s3test.Start(t), t.TempDir()
	s3test.Setenv(t)
	other, _ := startNode(t, t.TempDir(), values{"backup-bucket": bucket + "/other"})
	await(t, "a backup", func() bool { return !other.backup.Stats().Verified.IsZero() })
	denied, down := serveUnlessDown(t, http.StatusForbidden, nil)
	down.Store(true)
	udp, err := net.ListenPacket("udp", "127.0.0.1:0")
	succeed(t, err)
	defer udp.Close()
	file := filepath.Join(dir, "RESTORE-UNFINISHED")
	succeed(t, os.WriteFile(file, nil, 0o600))
	for want, flags := range map[string]values{
		"another --addr":     {"addr": other.public.Addr().String()},
		"another --ops-addr": {"ops-addr": other.ops.Addr().String()},
		"in use":             {"cluster-addr": udp.LocalAddr().String()},
		"not a directory":    {"data": filepath.Join(file, "data")},
		"restore":            {"data": dir},
		"TLS certificate":    {"tls-cert": file, "tls-key": file},
		"--before-post-url":  {"before-post-url": denied, "before-post-secret": strings.Repeat("c2Vj", 11)},
		"--socketio-redis":   {"socketio-redis": denied},
		"--files-bucket":     {"files-bucket": denied + "/chat"},
		"--backup-bucket":    {"backup-bucket": denied + "/chat"},
		"has a backup":       {"backup-bucket": bucket + "/other"},
		"--nats-ca":          {"nats": other.ops.Addr().String(), "files-bucket": bucket, "nats-ca": file},
	} {
		bothRefuse(t, want, configWith(t, flags))
	}

	own := values{"data": t.TempDir()}
	startNode(t, own["data"], nil)
	if err := Check(t.Context(), configWith(t, own, values{"backup-bucket": bucket + "/other"}), nil, io.Discard); err == nil || !strings.Contains(err.Error(), "another installation") {
		t.Errorf("beside a node, with the backup of another: %v", err)
	}
	var warnings strings.Builder
	same := other.reload.config
	same.Addr = other.public.Addr().String()
	if err := Check(t.Context(), same, nil, &warnings); err != nil || strings.Contains(warnings.String(), "klatch: warning") {
		t.Errorf("the settings of a running node: %v %s", err, &warnings)
	}
	same.OpsAddr = strings.TrimPrefix(same.Addr, "127.0.0.1")
	if err := Check(t.Context(), same, nil, io.Discard); err == nil || !strings.Contains(err.Error(), "another setting") {
		t.Errorf("its port twice: %v", err)
	}
}

func TestCheckWritesNothing(t *testing.T) {
	s3test.Setenv(t)
	s3 := s3test.Handler()
	server, _ := serveUnlessDown(t, 0, func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet && r.Method != http.MethodHead {
			t.Errorf("the check sends %s %s", r.Method, r.URL)
		}
		s3.ServeHTTP(w, r)
	})
	c := configWith(t, values{"files-bucket": server + "/chat/files", "backup-bucket": server + "/chat/backup", "cluster-addr": "127.0.0.1:0"})
	succeed(t, Check(t.Context(), c, nil, io.Discard))
	if _, err := os.Stat(filepath.Dir(c.Data)); err == nil {
		t.Error("the check has created a directory")
	}
}

func TestCheckOnNATS(t *testing.T) {
	brokers, bucket := natstest.Start(t, 1), s3test.Start(t)
	s3test.Setenv(t)
	flags := values{"nats": brokers.URL(), "files-bucket": bucket + "/a"}
	succeed(t, Check(t.Context(), configWith(t, flags), nil, io.Discard))
	var state struct{ Streams int }
	if succeed(t, brokers.Monitor(t.Context(), 0, "/jsz", &state)); state.Streams > 0 {
		t.Error("the check has created a stream")
	}
	x := examine(t, t.TempDir(), flags)
	x.notices("not_ready", false)
	x.notices("no_quorum", false)
	succeed(t, Check(t.Context(), x.reload.config, nil, io.Discard))
	bothRefuse(t, "--max-message", configWith(t, flags, values{"max-message": "16MiB"}))
	bothRefuse(t, "--nats-stream", configWith(t, flags, values{"nats-stream": "typo"}))
	bothRefuse(t, "--files-bucket", configWith(t, flags, values{"files-bucket": bucket + "/b"}))
}
