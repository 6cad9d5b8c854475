package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"

	"github.com/klatch-chat/klatch/internal/node/listen"
)

// ports returns the ports that a restart frees or, if the service manager opens the sockets, does not use.
func (h *controlHandler) ports(w http.ResponseWriter, _ *http.Request) {
	var ports []string
	for _, addr := range []string{h.public, h.config.Addr, h.config.OpsAddr, h.config.ClusterAddr} {
		if _, port, err := net.SplitHostPort(addr); err == nil {
			ports = append(ports, port)
		}
	}
	reply(w, ports)
}

func (k *settingsCheck) addresses(ctx context.Context) error {
	var mistakes []error
	var taken []*net.TCPAddr
	for _, a := range []struct{ flag, addr string }{{"--addr", k.Addr}, {"--ops-addr", k.OpsAddr}, {"--cluster-addr", k.ClusterAddr}} {
		if a.addr == "" {
			continue
		}
		at, err := net.ResolveTCPAddr("tcp", a.addr)
		switch {
		case err != nil:
			err = ofFlag(a.flag, err)
		case slices.ContainsFunc(taken, func(other *net.TCPAddr) bool { return overlap(at, other) }):
			err = fmt.Errorf("%s %s is already in use by another setting", a.flag, a.addr)
		default:
			taken, err = append(taken, at), k.address(ctx, a.flag, a.addr)
		}
		mistakes = append(mistakes, err)
	}
	if k.ClusterAdvertise != "" {
		at, err := net.ResolveTCPAddr("tcp", k.ClusterAdvertise)
		if err == nil && at.IP.IsUnspecified() {
			err = fmt.Errorf("%s has no host", k.ClusterAdvertise)
		}
		mistakes = append(mistakes, ofFlag("--cluster-advertise", err))
	}
	return errors.Join(mistakes...)
}

func overlap(a, b *net.TCPAddr) bool {
	all := func(ip net.IP) bool { return ip == nil || ip.IsUnspecified() }
	return a.Port != 0 && a.Port == b.Port && (all(a.IP) || all(b.IP) || a.IP.Equal(b.IP))
}

// address tries only the host if the running node has the port.
func (k *settingsCheck) address(ctx context.Context, flag, addr string) error {
	host, port, _ := net.SplitHostPort(addr)
	if err := tryListening(ctx, flag, net.JoinHostPort(host, "0")); err != nil || slices.Contains(k.ports, port) {
		return err
	}
	return tryListening(ctx, flag, addr)
}

// tryListening accepts no connection.
func tryListening(ctx context.Context, flag, addr string) error {
	l, err := listen.Open(flag, addr)
	if err != nil {
		return err
	}
	if l.Stop(ctx); flag != "--cluster-addr" {
		return nil
	}
	gossip, err := net.ListenPacket("udp", addr)
	if err != nil {
		return ofFlag(flag, err)
	}
	return gossip.Close()
}
