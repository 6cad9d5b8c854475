package outbound

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"code.dny.dev/ssrf"
)

const (
	checkTimeout    = 2 * time.Second
	dialTimeout     = 10 * time.Second // of a connection, with its name lookup
	fallbackTimeout = 2 * time.Second  // of an address that is not the last one of its name
)

// ErrBlocked is the cause of errors about an address that is neither public nor allowed.
var ErrBlocked = errors.New("not a public address")

// public refuses multicast, IPv6 outside of global unicast, and IANA's special-purpose networks: among
// them loopback, private, link-local, CGNAT, 6to4 and Teredo. Azure's host agent has a public address.
var public = ssrf.New(ssrf.WithDeniedV4Prefixes(netip.MustParsePrefix("168.63.129.16/32")))

func (c *Client) permits(ip netip.Addr) bool {
	if slices.ContainsFunc(c.config.Allow, func(p netip.Prefix) bool { return p.Contains(ip.WithZone("")) }) {
		return true
	}
	if ssrf.IPv6NAT64Prefix.Contains(ip) { // a gateway connects to the last four bytes (RFC 6052)
		b := ip.As16()
		ip = netip.AddrFrom4([4]byte(b[12:]))
	}
	return public.SafeAddr(ip) == nil
}

// addresses returns those addresses of a host that may be dialled; at least one.
func (c *Client) addresses(ctx context.Context, host string) (permitted []netip.Addr, err error) {
	var all []netip.Addr
	if ip, err := netip.ParseAddr(host); err == nil {
		all = append(all, ip)
	} else if !strings.HasSuffix(host, ".invalid") { // these names never resolve (RFC 6761, 6.4)
		if all, err = c.config.Resolve(ctx, "ip", host); err != nil {
			return nil, err
		}
	}
	if len(all) == 0 {
		return nil, &net.DNSError{Err: "no such host", Name: host, IsNotFound: true}
	}
	for _, ip := range all {
		if ip = ip.Unmap(); c.permits(ip) {
			permitted = append(permitted, ip)
		}
	}
	if permitted == nil {
		ip := all[0].Unmap().WithZone("")
		return nil, fmt.Errorf("%s is %w: to allow it, start every node with %s %s, or with its network", ip, ErrBlocked, cmp.Or(c.config.AllowFlag, "--outbound-allow"), netip.PrefixFrom(ip, ip.BitLen()))
	}
	return permitted, nil
}

func (c *Client) dial(ctx context.Context, network, address string) (net.Conn, error) {
	if c.Off() {
		return nil, errors.New("this node sends no requests: it runs with --outbound off")
	}
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	ips, err := c.addresses(ctx, host)
	if err != nil {
		return nil, err
	}
	for _, ip := range ips[:len(ips)-1] {
		attempt, cancel := context.WithTimeout(ctx, fallbackTimeout)
		conn, err := c.config.Dial(attempt, network, net.JoinHostPort(ip.String(), port))
		if cancel(); err == nil {
			return conn, nil
		}
	}
	return c.config.Dial(ctx, network, net.JoinHostPort(ips[len(ips)-1].String(), port))
}

// Check returns an error if a URL is malformed, or if Post would refuse its address now. It connects
// to nothing. A name that does not resolve passes: its server may not exist yet.
func (c *Client) Check(ctx context.Context, text string) error {
	u, err := ParseURL(text)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	if _, err := c.addresses(ctx, u.Hostname()); errors.Is(err, ErrBlocked) {
		return err
	}
	return nil
}
