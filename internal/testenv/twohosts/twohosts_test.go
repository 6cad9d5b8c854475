package twohosts

import (
	"flag"
	"log"
	"net"
	"slices"
	"strings"
	"testing"
)

var enabled = flag.Bool("twohosts", false, "run the test, which needs network namespaces")

func TestMain(m *testing.M) {
	if flag.Parse(); *enabled {
		if err := Isolate(); err != nil {
			log.Fatal(err)
		}
	}
	m.Run()
}

// TestOutsideTraffic shows that the firewalls notice what other tests claim to be absent. No packet leaves a host.
func TestOutsideTraffic(t *testing.T) {
	if !*enabled {
		t.Skip("make check-calls runs this")
	}
	n := Start(t)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	for _, host := range [][]string{nil, n.OnClient} {
		n.run(host, "ip address add 203.0.113.1/32 dev lo") // the host's own, but outside the network
		n.run(host, "bash -c ': </dev/tcp/"+strings.Replace(listener.Addr().String(), ":", "/", 1)+"'")
		n.run(host, "! timeout 20 bash -c 'echo >/dev/udp/127.0.0.1/53 || echo >/dev/tcp/203.0.113.1/443'")
		n.run(host, "ip address delete 203.0.113.1/32 dev lo")
	}
	want := []string{"client to 127.0.0.1:53", "client to 203.0.113.1:443", "server to 127.0.0.1:53", "server to 203.0.113.1:443"}
	if got := n.TakeOutside(); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
