package cli

import (
	"io"
	"path/filepath"
	"strings"
	"testing"
)

// Errors quote the names of files, which in an export others have chosen.
func TestErrorsHaveNoControlCharacters(t *testing.T) {
	var stderr strings.Builder
	dir := t.TempDir()
	code := Main([]string{"klatch", "admin", "import", "--data", dir, filepath.Join(dir, "a\x1b[2J.zip")}, io.Discard, &stderr)
	if text := stderr.String(); code == exitDone || strings.Contains(text, "\x1b") || !strings.Contains(text, `a\u001b[2J.zip`) {
		t.Errorf("exit code %d after %q", code, text)
	}
}
