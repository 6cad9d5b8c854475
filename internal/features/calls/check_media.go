package calls

import (
	"context"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	maxCandidates = 16
	dialTimeout   = 4 * time.Second
)

// checkOffer asks for a connection that never starts: it has no candidates, and no certificate has its fingerprint.
var checkOffer = strings.Join([]string{
	"v=0", "o=- 1 1 IN IP4 0.0.0.0", "s=-", "t=0 0", "a=group:BUNDLE 0",
	"m=application 9 UDP/DTLS/SCTP webrtc-datachannel", "c=IN IP4 0.0.0.0", "a=mid:0", "a=sctp-port:5000", "a=setup:actpass",
	"a=ice-ufrag:klatch", "a=ice-pwd:" + strings.Repeat("0", 24), "a=fingerprint:sha-256 00" + strings.Repeat(":00", 31), "",
}, "\r\n")

// candidate is an address to which browsers send media.
type candidate struct {
	netip.AddrPort
	tcp bool
}

var sharedSpace = netip.MustParsePrefix("100.64.0.0/10") // RFC 6598; VPNs use it too

// IsPrivate reports whether the internet cannot reach a machine at an address.
func IsPrivate(a netip.Addr) bool {
	return a.IsPrivate() || a.IsLoopback() || a.IsLinkLocalUnicast() || sharedSpace.Contains(a)
}

// advertised returns LiveKit's candidates, or none if it does not say. Its API lacks them, but its answer to
// an offer by WHIP (RFC 9725) has them all.
func (l *livekit) advertised(ctx context.Context, room string) []candidate {
	p, err := l.probe(ctx, http.MethodPost, "/whip/v1", "application/sdp", checkOffer, joinClaims(room, checkIdentity, "", speaker))
	if err != nil || p.status != http.StatusCreated {
		return nil
	}
	_ = l.setLevel(ctx, room, checkIdentity, excluded) // otherwise the participant times out
	return parseCandidates(p.body)
}

// parseCandidates reads a session description (RFC 8839, 5.1). It returns private addresses only if there
// is no public one: node_ip replaces only the addresses of its own family.
func parseCandidates(sdp string) []candidate {
	var public, private []candidate
	for line := range strings.Lines(sdp) {
		f := strings.Fields(line)
		if len(f) < 6 || !strings.HasPrefix(line, "a=candidate:") {
			continue
		}
		address, err := netip.ParseAddrPort(net.JoinHostPort(f[4], f[5]))
		c, list := candidate{address, strings.EqualFold(f[2], "tcp")}, &public
		if IsPrivate(c.Addr()) {
			list = &private
		}
		if err == nil && c.Addr().Zone() == "" && len(*list) < maxCandidates && !slices.Contains(*list, c) {
			*list = append(*list, c)
		}
	}
	if public == nil {
		return private
	}
	return public
}

// checkMedia dials the TCP port. LiveKit ignores UDP from strangers, so only a test call can check that.
func (c *CallCheck) checkMedia(ctx context.Context, candidates []candidate) {
	var addresses, ports []string
	for _, at := range candidates {
		if addresses = append(addresses, at.Addr().String()); at.tcp {
			ports = append(ports, at.String())
		}
	}
	switch {
	case len(candidates) == 0:
		c.warn("address", "", "no_address")
		return
	case IsPrivate(candidates[0].Addr()):
		c.warn("address", listText(addresses), "private_address")
	default:
		c.pass("address", listText(addresses))
	}
	isIPv4 := func(address string) bool { return address[0] != '[' }
	switch closed := closedPorts(ctx, ports); {
	case len(ports) == 0:
		c.fail("tcp", "", "no_tcp")
	case len(closed) == len(ports) || slices.ContainsFunc(closed, isIPv4):
		c.fail("tcp", listText(closed), "tcp_closed")
	case len(closed) > 0: // this node may lack IPv6
		c.warn("tcp", listText(closed), "tcp_closed")
	default:
		c.pass("tcp", listText(ports))
	}
}

func listText(items []string) string {
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(items))), ", ")
}

func closedPorts(ctx context.Context, addresses []string) []string {
	closed := make([]string, len(addresses))
	var dials sync.WaitGroup
	for i, address := range addresses {
		dials.Go(func() {
			if conn, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, "tcp", address); err != nil {
				closed[i] = address
			} else {
				conn.Close()
			}
		})
	}
	dials.Wait()
	return slices.DeleteFunc(closed, func(address string) bool { return address == "" })
}
