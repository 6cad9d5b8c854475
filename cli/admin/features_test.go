package admin

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/feature"
)

type gadgetInput struct {
	Room    string   `json:"room" arg:"ROOM"`
	Note    string   `json:"note" arg:"[NOTE]"`
	Events  []string `json:"events" flag:"event" usage:"a TYPE of event"`
	Paused  *bool    `json:"paused" flag:"paused" usage:"start paused"`
	Tries   int      `json:"tries" flag:"tries" usage:"try N times"`
	Timeout int      `json:"timeout_ms" flag:"timeout" usage:"a TIME"`
	Label   string   `json:"label" flag:"label" usage:"TEXT for the list"`
}

type gadget struct{ Key string }

func (g *gadget) Fields(server string) []string {
	return []string{"id", "7", "link", server + "/" + g.Key}
}

func TestFeatureCommandSendsWhatWasTyped(t *testing.T) {
	op := feature.Operation{
		Summary: "Change a gadget", Method: "PATCH", Path: "/admin/gadgets/{gadget}", Command: "set", Secret: "link",
		Handler: feature.Handle(func(context.Context, *feature.Call, gadgetInput) (gadget, error) { return gadget{}, nil }),
	}
	node := make(chan string, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/stats") {
			return // the look for older members
		}
		body, _ := io.ReadAll(r.Body)
		node <- r.URL.Path + " " + strings.TrimSpace(string(body))
		if strings.HasSuffix(r.URL.Path, "/gone") {
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(http.StatusNotFound)
			io.WriteString(w, `{"code":"not_found"}`)
			return
		}
		io.WriteString(w, `{"Key":"k"}`)
	}))
	defer server.Close()
	for _, c := range []struct{ line, request, output string }{
		{"7 general", `7 {"room":"general"}`, "id    7\nlink  URL/k\n"},
		{"-q --event a --event b --paused=false --tries 3 --timeout 2s --label x 7 general hi",
			`7 {"events":["a","b"],"label":"x","note":"hi","paused":false,"room":"general","timeout_ms":2000,"tries":3}`, "URL/k\n"},
		{"--json 7 general", `7 {"room":"general"}`, `{"Key":"k"}` + "\n"},
		{"gone general", `gone {"room":"general"}`, `there is no gadget "gone": see klatch admin gadget list`},
	} {
		var out strings.Builder
		command, _ := featureCommand("gadget", op)
		app := &cli.App{Commands: []*cli.Command{command}, Writer: &out}
		if err := app.Run(strings.Fields("klatch set --token t --url " + server.URL + " " + c.line)); err != nil {
			out.WriteString(err.Error())
		}
		if got := strings.ReplaceAll(out.String(), server.URL, "URL"); got != c.output {
			t.Fatalf("%s printed %q, want %q", c.line, got, c.output)
		}
		if got := <-node; got != "/api/v1/admin/gadgets/"+c.request {
			t.Errorf("%s sent %s, want %s", c.line, got, c.request)
		}
	}
}
