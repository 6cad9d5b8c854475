//go:build !linux

package socket

import "errors"

// poller exists on Linux only. On other systems every connection has its own goroutine.
type poller struct{}

func newPoller(*Server) (*poller, error) { return nil, errors.ErrUnsupported }

func (*poller) run()            {}
func (*poller) stop()           {}
func (*poller) round()          {}
func (*poller) arm(*Conn) error { return errors.ErrUnsupported }
