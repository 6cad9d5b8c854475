package node

import (
	"path/filepath"
	"strings"
	"testing"
)

// A remedy that no test has followed may not help. See diagnosis_remedy_test.go.
func TestEachProblemHasARemedyTest(t *testing.T) {
	var tests strings.Builder
	for _, pattern := range []string{"*_test.go", "../../cli/e2e/*_test.go"} {
		files, err := filepath.Glob(pattern)
		succeed(t, err)
		for _, file := range files {
			tests.Write(mustRead(t, file))
		}
	}
	for _, p := range (*diagnosis)(nil).kinds() {
		for _, step := range []string{"advises", "ends"} {
			if call := "." + step + `("` + p.Name + `"`; !strings.Contains(tests.String(), call) {
				t.Errorf("no test follows the remedy of %s: none calls x%s)", p.Name, call)
			}
		}
	}
}
