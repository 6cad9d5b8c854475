package config

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var yamlBlock = regexp.MustCompile("(?ms)^( *)```yaml\n(.*?)^ *```$")

// TestSamples loads the configuration files that pages of docs show.
func TestSamples(t *testing.T) {
	for page, want := range map[string]int{"run/install.md": 2, "run/cluster.md": 1} {
		text, err := os.ReadFile(filepath.Join("..", "..", "..", "docs", page))
		if err != nil {
			t.Fatal(err)
		}
		samples := yamlBlock.FindAllStringSubmatch(string(text), -1)
		if len(samples) != want {
			t.Errorf("%s has %d samples, not %d", page, len(samples), want)
		}
		for _, m := range samples {
			sample := strings.ReplaceAll("\n"+m[2], "\n"+m[1], "\n") // those of a list are indented
			file := filepath.Join(t.TempDir(), "klatch.yaml")
			if err := os.WriteFile(file, []byte(sample), 0o600); err != nil {
				t.Fatal(err)
			}
			if _, err := load(values{"config": file}, values{"KLATCH_CLUSTER_KEY": testKey}); err != nil {
				t.Errorf("%s: %v\n%s", page, err, sample)
			}
		}
	}
}
