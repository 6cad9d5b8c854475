package feature_test

import (
	"maps"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

func TestAuditedHost(t *testing.T) {
	for address, want := range map[string]string{
		"https://bot.example.org/klatch?key=1":     "bot.example.org",
		"https://ada:secret@hooks2.example.org:8/": "hooks2.example.org",
		"https://eo4x7k2m9qv3b8z.m.example.net":    "*.m.example.net",
		"https://a.0f3c-91.example.net":            "*.example.net",
		"http://203.0.113.5:8080/secret":           "203.0.113.5",
		"http://[2001:db8::1]/secret":              "2001:db8::1",
		"http://receiver/secret":                   "receiver",
		"://":                                      "",
	} {
		if got := feature.AuditedHost(address); got != want {
			t.Errorf("%s is audited as %q, want %q", address, got, want)
		}
	}
}

func TestAuditKeepsOnlyDeclaredTexts(t *testing.T) {
	type input struct {
		Speed    *string      `json:"speed" schema:"enum=slow|fast"`
		Ends     *engine.Time `json:"ends"`
		Issuer   string       `json:"issuer" audit:"keep"`
		Password string       `json:"password"`
		Words    []string     `json:"words"`
		Seconds  int64        `json:"keep_s"`
		Absent   *bool        `json:"absent"`
		Cursor   string       `json:"cursor"`
	}
	var entry engine.AuditEntry
	feature.AuditInput(nil, &entry, &input{new("slow"), new(engine.Time(0)), "id.example", "horse", []string{"x"}, 1e9, nil, "c"})
	want := map[string]string{
		"speed": "slow", "ends": "1970-01-01T00:00:00.000Z", "issuer": "id.example", "password": "", "words": "", "keep_s": "1000000000",
	}
	if !maps.Equal(entry.Details, want) {
		t.Errorf("the details are %v, want %v", entry.Details, want)
	}
}
