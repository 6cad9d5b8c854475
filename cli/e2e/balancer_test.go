package e2e_test

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv"
)

// startBalancer runs a program with the configuration that a node prints for it.
func startBalancer(t *testing.T, n *groupNode, program string) (url string) {
	t.Helper()
	listen := freeAddress(t)
	runBalancer(t, program, printBalancer(t, n, program, listen), oneShot, "http://"+listen)
	return "http://" + listen
}

// printBalancer returns the configuration that a node prints.
func printBalancer(t *testing.T, n *groupNode, program, listen string) string {
	t.Helper()
	config, errs, err := n.klatch("cluster", "lb", "--listen", listen, program)
	if err != nil {
		t.Fatalf("lb: %v\n%s", err, errs)
	}
	if program == "caddy" { // whose port for administration another Caddy may have
		config = "{\n\tadmin off\n}\n" + config
	}
	return config
}

// runBalancer runs a program with a configuration until the test ends, and returns
// when the node behind it answers.
func runBalancer(t *testing.T, program, config string, h *http.Client, url string) {
	t.Helper()
	dir := t.TempDir()
	file := filepath.Join(dir, program+".conf")
	if program == "nginx" && os.Getuid() != 0 { // Debian's temporary directories are root's
		config = strings.Replace(config, "http {\n", fmt.Sprintf("http {\nclient_body_temp_path %[1]s/b; proxy_temp_path %[1]s/p; fastcgi_temp_path %[1]s/f; uwsgi_temp_path %[1]s/u; scgi_temp_path %[1]s/s; access_log off;\n", dir), 1)
	}
	if program == "haproxy" && os.Getuid() != 0 {
		config = regexp.MustCompile(`(?m)^    (user|group|chroot) .*\n`).ReplaceAllString(config, "")
	}
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	args := map[string][]string{
		"haproxy": {"-db", "-f", file},
		"nginx":   {"-c", file, "-p", dir, "-e", filepath.Join(dir, "errors"), "-g", "daemon off; pid " + filepath.Join(dir, "pid") + ";"},
		"apache2": {"-X", "-d", dir, "-f", file}, // one process, which signals no process group
		"caddy":   {"run", "--adapter", "caddyfile", "--config", file},
	}[program]
	var said bytes.Buffer
	cmd := exec.Command(testenv.Tool(t, program), args...)
	cmd.Stdout, cmd.Stderr = &said, &said
	cmd.Env = append(os.Environ(), "HOME="+dir, "XDG_CONFIG_HOME="+dir, "XDG_DATA_HOME="+dir)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()
	t.Cleanup(func() {
		_ = cmd.Process.Signal(os.Interrupt) // its workers go with it
		if program == "apache2" {            // has no workers, and ignores that signal
			_ = cmd.Process.Kill()
		}
		select {
		case <-exited:
		case <-time.After(10 * time.Second):
			_ = cmd.Process.Kill()
			<-exited
		}
		if t.Failed() {
			t.Logf("%s said:\n%s", program, tailOf(said.String(), 8<<10))
		}
	})
	await(t, program, func() bool {
		select {
		case err := <-exited:
			exited <- err
			t.Fatalf("%s ended: %v\n%s", program, err, said.String())
		default:
		}
		resp, err := h.Get(url + "/readyz")
		if err != nil {
			return false
		}
		resp.Body.Close()
		return resp.StatusCode == http.StatusOK
	})
}

func tailOf(text string, most int) string { return text[max(0, len(text)-most):] }
