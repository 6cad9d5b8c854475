//go:build !linux

package systemd

import "os"

// LogsTo reports whether a service manager keeps what goes to f: there is none here.
func LogsTo(func(string) string, *os.File) bool { return false }
