package e2e_test

import (
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
)

// cmdPage runs all blocks of pages of docs that are marked as sh, as one script and as a
// reader would paste them, beside the files of the page's folder if it is an example's.
// Only the ports are others, so that tests run beside a node. An argument that ends in .sh is a file of
// the transcript, which continues the script.
func cmdPage(ts *testscript.TestScript, _ bool, args []string) {
	script := "trap 'kill $(jobs -p) 2>/dev/null; wait' EXIT\n"
	for _, page := range args {
		if strings.HasSuffix(page, ".sh") {
			script += ts.ReadFile(page)
			continue
		}
		file := filepath.Join("..", "..", "docs", page)
		text, err := os.ReadFile(file)
		ts.Check(err)
		if strings.HasPrefix(page, "examples/") {
			ts.Check(os.CopyFS(ts.MkAbs("."), os.DirFS(filepath.Dir(file))))
		}
		blocks := shellBlocks(string(text))
		if blocks == "" {
			ts.Fatalf("%s has no commands", page)
		}
		script += blocks
	}
	ts.Check(ts.Exec("bash", "-euo", "pipefail", "-c", withFreePorts(ts, script)))
}

var localPort = regexp.MustCompile(`127\.0\.0\.1:(\d+)`)

// withFreePorts replaces each port of a script, and has klatch serve listen where the
// script expects it.
func withFreePorts(ts *testscript.TestScript, script string) string {
	replaced := map[string]net.Listener{} // all open at once, so that no port is given twice
	for _, m := range localPort.FindAllStringSubmatch(script, -1) {
		if port := m[1]; replaced[port] == nil {
			l, err := net.Listen("tcp", "127.0.0.1:0")
			ts.Check(err)
			replaced[port] = l
		}
	}
	for port, l := range replaced {
		address := l.Addr().String()
		script = regexp.MustCompile(`\b`+port+`\b`).ReplaceAllString(script, address[strings.LastIndexByte(address, ':')+1:])
		if port == "8080" {
			ts.Setenv("KLATCH_ADDR", address)
		}
		ts.Check(l.Close())
	}
	return script
}

func shellBlocks(page string) (script string) {
	for {
		_, rest, ok := strings.Cut(page, "\n```sh\n")
		if !ok {
			return script
		}
		var block string
		block, page, _ = strings.Cut(rest, "\n```\n")
		script += block + "\n"
	}
}
