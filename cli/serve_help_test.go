package cli

import (
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/internal/node/config"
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

func TestAdminHelp(t *testing.T) {
	var out strings.Builder
	app := newApp(&out, &out)
	if err := app.Run([]string{"klatch", "admin", "--help"}); err != nil {
		t.Fatal(err)
	}
	_, list, _ := strings.Cut(out.String(), "COMMANDS:\n")
	list, _, _ = strings.Cut(list, "OPTIONS:")
	for _, c := range app.Command("admin").Subcommands {
		if c.Category == "" || !strings.Contains(list, c.Category+":\n") || strings.Count(list, "\n     "+c.Name+" ") != 1 {
			t.Errorf("%s is not listed once in a section: add it to topics in cli/admin", c.Name)
		}
	}
	last := list[strings.LastIndex(list, ":\n"):]
	if !strings.Contains(last, " restore ") {
		t.Errorf("the description says that the last section is about the store:\n%s", list)
	}
}
