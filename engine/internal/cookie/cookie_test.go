package cookie

import (
	"net/http"
	"testing"
)

func TestName(t *testing.T) {
	for host, want := range map[string]string{
		"chat.example": Session, "chat.example:8080": Session + "_8080", "[::1]:8080": Session + "_8080", "[::1]": Session,
		"": Session, "chat.example:": Session, "chat.example:http": Session, "chat.example:99999": Session, "chat.example:8;x": Session,
		"chat.example:+80": Session, "chat.example:080": Session + "_80",
	} {
		if got := Name(Session, host); got != want {
			t.Errorf("%q: %s, want %s", host, got, want)
		}
	}
}

func TestFind(t *testing.T) {
	for header, want := range map[string]string{
		"klatch_after=other": "", "klatch_after=other; klatch_after_80=own": "own", "klatch_after_81=other": "",
	} {
		r := &http.Request{Host: "chat.example:80", Header: http.Header{"Cookie": {header}}}
		got := ""
		if c, err := Find(r, After); err == nil {
			got = c.Value
		}
		if got != want {
			t.Errorf("%s: %q, want %q", header, got, want)
		}
	}
}
