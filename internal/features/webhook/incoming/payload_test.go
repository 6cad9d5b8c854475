package incoming

import (
	"net/url"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/internal/markup"
)

const rawControls = "{\"text\":\"a\n\tb \x1b[31mred\x1b[0m\x00 \\\"c\\\\\"\n}"

func TestRawControlCharacters(t *testing.T) {
	payload, err := readPayload("", []byte(rawControls))
	if got, _ := markup.Webhook(payload, ""); err != nil || got != "a\n\tb red \"c\\" {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestForms(t *testing.T) {
	const payload = `{"text":"a & b + 100%"}`
	for body, contentType := range map[string]string{
		"\ufeff " + payload + "\n":                    "text/plain",
		payload:                                       "application/x-www-form-urlencoded",
		"payload=" + payload:                          "",
		"payload=" + url.QueryEscape(payload):         "application/json",
		"token=1&payload=" + url.QueryEscape(payload): "application/x-www-form-urlencoded",
		"--x\r\nContent-Disposition: form-data; name=payload\r\n\r\n" + payload + "\r\n--x--\r\n": "multipart/form-data; boundary=x",
	} {
		if got, err := readPayload(contentType, []byte(body)); got["text"] != "a & b + 100%" {
			t.Errorf("%q: %v, %v", body, got, err)
		}
	}
	for _, body := range []string{"", "caf\xe9", "[]", `{"text":"a"`, payload + payload, "payload=", "text=a"} {
		if got, err := readPayload("", []byte(body)); err == nil {
			t.Errorf("%q is accepted as %v", body, got)
		}
	}
}

func TestPlainTextAndMessage(t *testing.T) {
	for _, c := range []struct{ contentType, body, want string }{
		{"application/json", "[web] is down\n", "[web] is down"},
		{"application/x-www-form-urlencoded", "load=9 on a & b + 100%", "load=9 on a & b + 100%"},
		{"text/plain; charset=utf-8", "load=9", "load=9"},
		{"application/json", `{"title":"Disk","message":"full"}`, "Disk\nfull"},
		{"application/json", `{"text":"first","message":"second"}`, "first"},
	} {
		if got, err := readPayload(c.contentType, []byte(c.body)); got["text"] != c.want {
			t.Errorf("%q: %v, %v", c.body, got, err)
		}
	}
}

func TestSenderName(t *testing.T) {
	for name, want := range map[string]string{
		" Alert\n manager\x00":     "Alert manager",
		"ada\u202etob\u2066\u061c": "adatob",
		"\u200b\u3164":             "",
		strings.Repeat("é", 41):    strings.Repeat("é", 39) + "…",
	} {
		if got := senderName(name); got != want {
			t.Errorf("%q is %q, want %q", name, got, want)
		}
	}
}

func FuzzPayload(f *testing.F) {
	f.Add([]byte(rawControls))
	f.Add([]byte("payload=%7B%22text%22%3A%22a%22%7D"))
	f.Fuzz(func(t *testing.T, body []byte) {
		payload, _ := readPayload("", body)
		text, _ := markup.Webhook(payload, "")
		if !utf8.ValidString(text) || strings.ContainsFunc(text, func(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' }) {
			t.Fatalf("%q becomes %q, which is not printable", body, text)
		}
	})
}
