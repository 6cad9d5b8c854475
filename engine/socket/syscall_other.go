//go:build !linux

package socket

import "golang.org/x/sys/unix"

func sendNow(fd uintptr, p []byte) (int, error)    { return unix.Write(int(fd), p) }
func receiveNow(fd uintptr, p []byte) (int, error) { return unix.Read(int(fd), p) }
