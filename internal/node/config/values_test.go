package config

import (
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
)

func TestParseSize(t *testing.T) {
	for text, want := range map[string]int64{
		"0": 0, "16384": 16384, "7B": 7, "16KiB": 16 << 10, "256MiB": 256 << 20, "1GiB": 1 << 30,
		"2 TiB": 2 << 40, "1gib": 1 << 30, "5MB": 5e6, "1kb": 1000, "512m": 512 << 20, "1g": 1 << 30, "4K": 4 << 10,
		"16Ki": 16 << 10, "512Mi": 512 << 20, "2Gi": 2 << 30, "1Ti": 1 << 40,
	} {
		if got, err := parseSize(text); err != nil || got != want {
			t.Errorf("parseSize(%q) = %d, %v; want %d", text, got, err, want)
		}
	}
	for _, text := range []string{"", "MiB", "-1", "1.5GiB", "12XB", "1 2", "16 K iB", "9999999999TiB", "99999999999999999999", "0x10", "+5", "5i", "Mi", "9999999999Ti"} {
		if got, err := parseSize(text); err == nil {
			t.Errorf("parseSize(%q) = %d, want an error", text, got)
		} else if !strings.Contains(err.Error(), text) {
			t.Errorf("parseSize(%q): %v does not quote it", text, err)
		}
	}
}

func TestParseRate(t *testing.T) {
	for text, want := range map[string]ratelimit.Rate{
		"off":            {},
		"20/s":           {PerSecond: 20, Burst: 60},
		"20/s,burst=60":  {PerSecond: 20, Burst: 60},
		"20/s, burst 7":  {PerSecond: 20, Burst: 7},
		"90/m":           {PerSecond: 1.5, Burst: 270},
		"3600/h,burst=1": {PerSecond: 1, Burst: 1},
	} {
		if got, err := parseRate(text); err != nil || got != want {
			t.Errorf("parseRate(%q) = %v, %v; want %v", text, got, err, want)
		}
	}
	for _, text := range []string{"", "20", "20/d", "/s", "0/s", "20/s,burst=0", "-1/s", "1.5/s", "20/s,60", "5/s, burst = 15", "OFF", "99999999999/s", "20/s,burst=2000000000"} {
		if got, err := parseRate(text); err == nil {
			t.Errorf("parseRate(%q) = %v, want an error", text, got)
		}
	}
}

// FuzzValues: no text makes a parser panic or return what no flag should hold.
func FuzzValues(f *testing.F) {
	for _, text := range []string{"256MiB", "20/s,burst=60", "off", "10.0.0.0/8,loopback", "\xff"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if n, err := parseSize(text); err == nil && n < 0 {
			t.Errorf("size %q is %d", text, n)
		}
		if r, err := parseRate(text); err == nil && (r.PerSecond < 0 || r.PerSecond > 0 && r.Burst < 1) {
			t.Errorf("rate %q is %v", text, r)
		}
		var c Config
		for _, s := range Settings {
			_ = s.Set(&c, text)
		}
	})
}
