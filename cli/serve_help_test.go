package cli

import (
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/cli/config"
)

func TestServeHelp(t *testing.T) {
	var out strings.Builder
	if err := newApp(&out, &out).Run([]string{"klatch", "serve", "--help"}); err != nil {
		t.Fatal(err)
	}
	for _, f := range config.Flags() {
		if n := strings.Count(out.String(), "\n   --"+f.Names()[0]+" "); n != 1 {
			t.Errorf("--%s is listed %d times: give it a section in serveTopics", f.Names()[0], n)
		}
	}
	_, common, _ := strings.Cut(out.String(), "COMMON FLAGS:")
	common, _, _ = strings.Cut(common, "\n\n")
	if n := strings.Count(common, "\n"); n != 10 {
		t.Errorf("the first section has %d flags, not 10:%s", n, common)
	}
}
