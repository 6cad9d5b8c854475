//go:build !linux

package main

import (
	"errors"
	"io"
)

func serveBare(io.Writer, bool) error { return errors.New("the bare server needs Linux's epoll") }
