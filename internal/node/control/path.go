package control

import (
	"fmt"
	"path/filepath"
)

// SocketName is the name of the socket in the data directory.
const SocketName = "control.sock"

// maxSocketPath is the longest address of a unix socket on every system (unix(7), unix(4)).
const maxSocketPath = 103

// SocketPath returns a path to the socket of a data directory that is short enough.
func SocketPath(data string) (path string, release func(), err error) {
	path = filepath.Join(data, SocketName)
	if len(path) <= maxSocketPath {
		return path, func() {}, nil
	}
	if path, release, err = shortSocketPath(data); err != nil {
		return "", nil, fmt.Errorf("the path of %s: %w", filepath.Join(data, SocketName), err)
	}
	return path, release, nil
}
