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
// the transcript, which continues the script. PAGE#ANCHOR runs only that section of a page.
func cmdPage(ts *testscript.TestScript, _ bool, args []string) {
	script := "trap 'kill $(jobs -p) 2>/dev/null; wait' EXIT\n"
	for _, page := range args {
		if strings.HasSuffix(page, ".sh") {
			script += ts.ReadFile(page)
			continue
		}
		path, anchor, hasAnchor := strings.Cut(page, "#")
		file := filepath.Join("..", "..", "docs", path)
		text, err := os.ReadFile(file)
		ts.Check(err)
		if strings.HasPrefix(page, "examples/") {
			ts.Check(os.CopyFS(ts.MkAbs("."), os.DirFS(filepath.Dir(file))))
		}
		blocks := shellBlocks(string(text))
		if hasAnchor {
			blocks = shellBlocks(pageSection(string(text), anchor))
		}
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

// pageSection returns a section of a page with its subsections, or "" if there is none. The
// heading must consist of words, without punctuation other than hyphens.
func pageSection(page, anchor string) string {
	var section strings.Builder
	level := 0 // of the section's heading, once it is found
	inCode := false
	for line := range strings.Lines(page) {
		if strings.HasPrefix(line, "```") {
			inCode = !inCode
		}
		marks, title, _ := strings.Cut(strings.TrimSpace(line), " ")
		if !inCode && strings.HasPrefix(line, "#") {
			if len(marks) <= level {
				break
			}
			if strings.ReplaceAll(strings.ToLower(title), " ", "-") == anchor {
				level = len(marks)
			}
		}
		if level > 0 {
			section.WriteString(line)
		}
	}
	return section.String()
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
