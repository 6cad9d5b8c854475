package config

import (
	"reflect"
	"slices"
	"strings"
	"testing"
)

func TestPort(t *testing.T) {
	file := writeConfig(t, "addr: 127.0.0.1:7000\nops-addr: 127.0.0.1:7001\n")
	for _, c := range []struct {
		name               string
		flags, environment values
		addr, ops, err     string
	}{
		{"outside the image", nil, values{"PORT": "3000"}, "127.0.0.1:8080", "127.0.0.1:8081", ""},
		{"outside the image, invalid", nil, values{"PORT": "http"}, "127.0.0.1:8080", "127.0.0.1:8081", ""},
		{"switched off", nil, values{addrFromPort: "off", "PORT": "3000"}, "127.0.0.1:8080", "127.0.0.1:8081", ""},
		{"unset", nil, values{addrFromPort: "on"}, ":8080", "127.0.0.1:8081", ""},
		{"empty", nil, values{addrFromPort: "on", "PORT": "", "KLATCH_ADDR": ""}, ":8080", "127.0.0.1:8081", ""},
		{"set", nil, values{addrFromPort: "on", "PORT": "3000"}, ":3000", "127.0.0.1:8081", ""},
		{"the port of metrics", nil, values{addrFromPort: "on", "PORT": "8081"}, ":8081", "127.0.0.1:8082", ""},
		{"a file", values{"config": file}, values{addrFromPort: "on", "PORT": "8081"}, ":8081", "127.0.0.1:7001", ""},
		{"a variable", nil, values{addrFromPort: "on", "PORT": "http", "KLATCH_ADDR": ":4000"}, ":4000", "127.0.0.1:8081", ""},
		{"a flag", values{"addr": ":5000"}, values{addrFromPort: "on", "PORT": "8081"}, ":5000", "127.0.0.1:8081", ""},
		{"a name", nil, values{addrFromPort: "on", "PORT": "http"}, "", "", `PORT: "http" is not a valid port`},
		{"zero", nil, values{addrFromPort: "on", "PORT": "0"}, "", "", `PORT: "0" is not a valid port`},
		{"too large", nil, values{addrFromPort: "on", "PORT": "65536"}, "", "", `PORT: "65536" is not a valid port`},
		{"an invalid switch", nil, values{addrFromPort: "maybe"}, "", "", addrFromPort + `: "maybe" is not on or off`},
	} {
		got, err := load(c.flags, c.environment)
		if (err != nil) != (c.err != "") || err != nil && !strings.HasPrefix(err.Error(), c.err) {
			t.Errorf("%s: error %v, want %q", c.name, err, c.err)
		}
		if got.Addr != c.addr || got.OpsAddr != c.ops {
			t.Errorf("%s: listens on %q and %q, want %q and %q", c.name, got.Addr, got.OpsAddr, c.addr, c.ops)
		}
	}
}

// TestServiceLinks: the variables that Kubernetes sets for each Service neither change a setting
// nor cause a warning.
func TestServiceLinks(t *testing.T) {
	environment, environ := values{}, []string{}
	for _, service := range []string{"KLATCH", "KLATCH_NATS", "KLATCH_CLUSTER", "KLATCH_OPS", "KLATCH_TLS"} {
		for suffix, value := range map[string]string{
			"_SERVICE_HOST": "10.0.0.1", "_SERVICE_PORT": "80", "_SERVICE_PORT_HTTP": "80", "_PORT": "tcp://10.0.0.1:80",
			"_PORT_80_TCP": "tcp://10.0.0.1:80", "_PORT_80_TCP_PROTO": "tcp", "_PORT_80_TCP_PORT": "80", "_PORT_80_TCP_ADDR": "10.0.0.1",
		} {
			environment[service+suffix] = value
			environ = append(environ, service+suffix+"="+value)
		}
	}
	want, _ := load(nil, nil)
	if got, err := load(nil, environment); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("the settings are %+v, %v", got, err)
	}
	got := Misspelled(append(environ, addrFromPort+"=on", "KLATCH_PORT=9000"))
	if want := []string{"KLATCH_PORT is not a setting: set KLATCH_ADDR to HOST:PORT"}; !slices.Equal(got, want) {
		t.Errorf("warnings %q, want %q", got, want)
	}
}
