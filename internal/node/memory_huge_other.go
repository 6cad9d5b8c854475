//go:build !linux

package node

func collapseHeap() (parts int) { return 0 }
