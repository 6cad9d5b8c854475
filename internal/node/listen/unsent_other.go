//go:build !linux

package listen

import "net"

func limitUnsent(l net.Listener) net.Listener { return l }
