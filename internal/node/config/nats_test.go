package config

import (
	"fmt"
	"strings"
	"testing"
)

func loadNATS(flags ...string) (Config, error) {
	given := map[string]string{"files-bucket": "https://s3.example.org/chat"}
	for _, f := range flags {
		name, value, _ := strings.Cut(f, "=")
		given[name] = value
	}
	return LoadConfig(func(name string) (string, bool) { return given[name], given[name] != "" }, func(string) (string, bool) { return "", false })
}

func TestNATS(t *testing.T) {
	key := "cluster-key=" + strings.Repeat("A", 43) + "="
	for _, c := range []struct {
		flags      []string
		urls, addr string
	}{
		{[]string{"nats=127.0.0.1:4222, localhost"}, "nats://127.0.0.1:4222 nats://localhost", "127.0.0.1:0"},
		{[]string{"nats=tls://ann:s3cret@nats.example.org", key}, "tls://ann:s3cret@nats.example.org", ":7946"},
		{[]string{"nats=nats://[::1]:4222", "cluster-addr=:9000", key}, "nats://[::1]:4222", ":9000"},
	} {
		got, err := loadNATS(c.flags...)
		if err != nil || strings.Join(got.NATS.URLs, " ") != c.urls || got.ClusterAddr != c.addr || got.NATS.Stream != "klatch" {
			t.Errorf("%q: %q at %q, %v", c.flags, []string(got.NATS.URLs), got.ClusterAddr, err)
		}
		if shown := fmt.Sprintf("%v %+v %#v", got, got, got); strings.Contains(shown, "s3cret") {
			t.Errorf("the password is printed: %s", shown)
		}
	}
	for want, flags := range map[string][]string{
		"requires --files-bucket": {"nats=localhost", "files-bucket="},
		"remove --join":           {"nats=localhost", "join=127.0.0.1"},
		"waits for JetStream":     {"nats=localhost", "write-concern=local"},
		"must be set together":    {"nats=localhost", "nats-cert=a.pem"},
		"require --nats":          {"nats-stream=chat"},
		"not a valid stream name": {"nats=localhost", "nats-stream=a.b"},
		"needs --cluster-key":     {"nats=nats.example.org"},
		"address 2 is not a URL":  {"nats=localhost,http://ann:s3cret@localhost"},
		"address 1 is not a URL":  {"nats=nats://ann:1/s3cret@localhost"},
	} {
		if _, err := loadNATS(flags...); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%q: %v, want %q", flags, err, want)
		}
	}
}
