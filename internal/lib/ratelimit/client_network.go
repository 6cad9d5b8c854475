package ratelimit

import "net/netip"

// ClientNetwork returns the network that limits by address count as one client: the address
// itself for IPv4, and a /64 for IPv6, because every customer has at least that. It returns
// the zero Prefix for the zero Addr.
func ClientNetwork(a netip.Addr) netip.Prefix {
	a = a.Unmap().WithZone("")
	bits := 32
	if a.Is6() {
		bits = 64
	}
	p, _ := a.Prefix(bits) // fails for the zero Addr only
	return p
}
