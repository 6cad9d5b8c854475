package peering

import "net"

// PublicAddr completes an HTTP address without a host with the host of the cluster address.
func PublicAddr(public, cluster string) string {
	host, port, err := net.SplitHostPort(public)
	if err != nil {
		return public
	}
	if ip := net.ParseIP(host); host != "" && (ip == nil || !ip.IsUnspecified()) {
		return public
	}
	if host, _, err = net.SplitHostPort(cluster); err != nil {
		return public
	}
	return net.JoinHostPort(host, port)
}
