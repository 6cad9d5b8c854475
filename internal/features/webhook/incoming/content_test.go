package incoming

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/internal/text/markup"
)

// hook is a webhook of the room tea, in which ann and bob are.
type hook struct {
	t *testing.T
	*enginetest.Team
	id engine.ID
}

func newHook(t *testing.T) hook {
	team := enginetest.NewTeam(t, Feature)
	w, err := add(t.Context(), &feature.Call{Engine: team.Engine, Who: operator}, NewIncomingWebhook{Room: "tea"})
	must(t, err)
	return hook{t, team, w.ID}
}

// deliver returns the message that a request has added, or the zero value.
func (h hook) deliver(header http.Header, body string) (engine.Message, error) {
	h.t.Helper()
	before, err := h.Store().Last(h.Tea)
	must(h.t, err)
	refusal := post(h.t.Context(), h.Engine, h.id, feature.Delivery{Header: header, Body: []byte(body)})
	last, err := h.Store().Last(h.Tea)
	must(h.t, err)
	if last == before {
		return engine.Message{}, refusal
	}
	m, err := h.Store().Message(h.Tea, last, engine.ID{})
	must(h.t, err)
	return m, refusal
}

const (
	asJSON      = "application/json"
	asForm      = "application/x-www-form-urlencoded"
	asMultipart = "multipart/form-data; boundary=x"
)

func formPart(disposition, value string) string {
	return "--x\r\nContent-Disposition: form-data; " + disposition + "\r\n\r\n" + value + "\r\n"
}

func TestContentIsShown(t *testing.T) {
	h := newHook(t)
	gitLab := `{"username":"","fallback":"[Shop] Issue opened","text":"[<https://lab.test/shop|Shop>] Issue opened by Ada",
		"attachments":[{"title":"#4 Slow","title_link":"https://lab.test/4","text":"It takes 9 s","color":"#345"}]}`
	for _, c := range []struct{ contentType, body, want string }{
		{asJSON, `{"text":"down","fields":[{"title":"Host","value":"db1"}]}`, "down\n\n**Host:** db1"},
		{asJSON, `{"text":"down","fields":{"title":"Host","value":"db1"}}`, "down\n\n**Host:** db1"},
		{asJSON, `{"text":"down","fields":{"Load":9,"Host":"db1"}}`, "down\n\n**Host:** db1\n**Load:** 9"},
		{asJSON, `{"text":"down","pretext":"pre","image_url":"https://i.test","footer":"cron"}`, "down\n\npre\n\n[Image](https://i.test)\n\ncron"},
		{asJSON, `{"text":"down","title":"Disk","message":"full"}`, "Disk\ndown\nfull"},
		{asJSON, `{"text":"down","message":"down"}`, "down"},
		{asJSON, `{"text":"down","title":"Disk","title_link":"https://d.test"}`, "down\n\n**[Disk](https://d.test)**"},
		{asJSON, `{"text":"down","props":{"card":"details"}}`, "down\n\ndetails"},
		{asJSON, `{"text":"down","attachments":{"text":"db1"}}`, "down\n\ndb1"},
		{asJSON, `{"text":"down","attachments":"[{\"text\":\"db1\"},{\"text\":\"db2\"}]"}`, "down\n\ndb1\n\ndb2"},
		{asJSON, `{"text":"down","attachments":["{\"text\":\"db1\"}","db2",null]}`, "down\n\ndb1\n\ndb2"},
		{asJSON, `{"text":"down","attachments":"","blocks":null,"fields":{}}`, "down"},
		{asJSON, `{"attachments":[{"text":"down","fields":"[{\"title\":\"Hosts\",\"value\":[\"a\",1]},\"bare\"]"}]}`, "down\n\n**Hosts:** [\"a\",1]\nbare"},
		{asJSON, `{"text":"summary","blocks":"{\"type\":\"section\",\"text\":\"*down*\",\"fields\":[\"db1\"]}"}`, "**down**\n\ndb1"},
		{asJSON, `{"message":"full","blocks":[{"type":"context","elements":{"type":"mrkdwn","text":"down"}},{"type":"input"}]}`, "down\n\nfull"},
		{asJSON, `{"text":"down","message":{"load":9}}`, "down\n{\"load\":9}"},
		{asJSON, `{"title":"Disk","message":{"free":3}}`, "Disk\n{\"free\":3}"},
		{asJSON, `{"text":"down","fields":7}`, "down\n\n7"},
		{asJSON, `{"text":"down","attachments":"[{\"text\":"}`, "down\n\n[{\"text\":"},
		{asJSON, `{"text":"down","attachments":[7,["db1"]]}`, "down\n\n7\n\n[\"db1\"]"},
		{asJSON, `{"text":["down"],"attachments":[{"text":"db1"}]}`, "[\"down\"]\n\ndb1"},
		{asJSON, `{"blocks":[{"type":"section","fields":[{"title":"Host","value":"db1"}]}]}`, "Host\ndb1"},
		{asJSON, "{\"text\":\"a \ufffd b\"}", "a \ufffd b"},
		{asForm, "message=down&attachments=" + url.QueryEscape(`[{"text":"db1"}]`), "down\n\ndb1"},
		{asForm, "payload=" + url.QueryEscape(gitLab), "[[Shop](https://lab.test/shop)] Issue opened by Ada\n\n**[#4 Slow](https://lab.test/4)**\nIt takes 9 s"},

		{asJSON + "; charset=iso-8859-1", "{\"text\":\"Gr\xf6\xdfe\"}", "Größe"},
		{asJSON + "; charset=ISO-8859-1", `{"text":"Größe"}`, "Größe"}, // a library's default label
		{asJSON + "; charset=utf8mb4", `{"text":"Größe"}`, "Größe"},
		{"text/plain; charset=koi8-r", "\xc4\xc1", "да"},
		{"text/plain; charset=utf-16", "\xfe\xff\x00\xf6\x00 \x00a", "ö a"},
		{asForm + "; charset=iso-8859-1", "payload=%7B%22text%22%3A%22Gr%F6%DFe%22%7D", "Größe"},
		{asForm + "; charset=iso-8859-1", "payload={\"text\":\"Gr\xf6\xdfe\"}", "Größe"},
		{asForm + "; charset=koi8-r", "title=\xc4\xc1&message=%C4%C1%21", "да\nда!"},
		{asMultipart, formPart("name=message\r\nContent-Type: text/plain; charset=iso-8859-1", "Gr\xf6\xdfe") + "--x--", "Größe"},
		{asMultipart, formPart("name=payload; filename=p.json", `{"text":"down"}`) + "--x--", "down"},
	} {
		m, err := h.deliver(http.Header{"Content-Type": {c.contentType}}, c.body)
		if err != nil || m.Body != c.want {
			t.Errorf("%q becomes %q, %v; want %q", c.body, m.Body, err, c.want)
		}
	}
}

func TestMessageNamesWhatItLacks(t *testing.T) {
	h := newHook(t)
	var names strings.Builder
	for i := range 1001 {
		fmt.Fprintf(&names, " @n%d", i)
	}
	for _, c := range []struct{ contentType, body, shown, named string }{
		{asJSON, `{"text":"down","attachments":{"first":{"text":"db1"}}}`, "down", "an attachment"},
		{asJSON, `{"text":"down","blocks":[{"type":"carousel"}]}`, "down", "carousel"},
		{asJSON, `{"text":"down","attachments":[{"blocks":[{"type":"image","slack_file":{"id":"F1"}}]}]}`, "down", "image"},
		{asJSON, `{"message":"full","attachments":[{"filename":"@all **a**","base64":"YQ=="}]}`, "full", "@all **a**"},
		{asJSON, `{"text":"` + strings.Repeat("long ", 10_000) + `","blocks":[{"type":"carousel"}]}`, "long long", "carousel"},
		{asJSON, `{"text":"down` + names.String() + `"}`, "down @n0 @n1", "mentions"},
		{asMultipart, formPart("name=message", "full") + formPart("name=file01; filename=a.txt", "a") + "--x--", "full", "a.txt"},
		{asMultipart, formPart("name=message", "full") + formPart("name=title", "Disk"), "Disk full", "truncated"},
		{asJSON, "{\"text\":\"Gr\xc3\"}", "Gr\ufffd", "charset"},
		{"text/plain; charset=utf-8", "Gr\xc3", "Gr\ufffd", "charset"},
		{asForm, "payload=%7B%22text%22%3A%22Gr%F6%DFe%22%7D", "Gr\ufffd", "charset"},
		{asJSON + "; charset=cp850", "{\"text\":\"Gr\x94\xe1e\"}", "Gr\ufffd", "charset"},
		{asJSON + "; charset=shift_jis", "{\"text\":\"a \x81 \"}", "a \ufffd", "charset"},
	} {
		m, err := h.deliver(http.Header{"Content-Type": {c.contentType}}, c.body)
		text, note, _ := strings.Cut(markup.Summary(m.Body, 1<<20), "… (left out: ")
		if err != nil || m.Everyone || !strings.HasPrefix(text, c.shown) || !strings.Contains(note, c.named) {
			t.Errorf("%.200q becomes %.200q and the note %q, %v; want %q and %q", c.body, text, note, err, c.shown, c.named)
		}
	}
}

func TestNothingToPostIsRefused(t *testing.T) {
	h := newHook(t)
	for _, c := range []struct{ contentType, body, named string }{
		{asJSON, `{"blocks":[{"type":"carousel"}]}`, "carousel"},
		{asJSON, `{"attachments":[{"filename":"a.txt","base64":"YQ=="}]}`, "a.txt"},
		{asJSON, `{"title":"Disk","description":"full"}`, "nothing to post"},
		{asJSON, `{"object_kind":"push","ref":"main"}`, "GitLab"},
		{asJSON, "\x1f\x8b\x08\x00\x00", "JSON object"}, // compressed
		{asForm, "\n", "empty"},
		{asMultipart, "--y\r\n", "boundary"},
	} {
		m, err := h.deliver(http.Header{"Content-Type": {c.contentType}}, c.body)
		if err == nil || m.Body != "" || !strings.Contains(engine.AsError(err).Message, c.named) {
			t.Errorf("%q becomes %q, %v; want a refusal with %q", c.body, m.Body, err, c.named)
		}
	}
}

func TestPlainTextStaysText(t *testing.T) {
	h := newHook(t)
	const output = "# rm *.tmp *.log\r\n@room @bob <@bob> :x: `id` https://ci.test/7#log\r\n"
	for _, contentType := range []string{"text/plain", asForm, asJSON} {
		m, err := h.deliver(http.Header{"Content-Type": {contentType}}, output)
		must(t, err)
		reads := strings.ReplaceAll(markup.Summary(m.Body, 1000), "\u2060", "")
		if reads != strings.Join(strings.Fields(output), " ") || m.Everyone || len(m.Mentions) > 0 {
			t.Errorf("%s reads %q, and mentions %v, everyone %v", contentType, reads, m.Mentions, m.Everyone)
		}
	}
}
