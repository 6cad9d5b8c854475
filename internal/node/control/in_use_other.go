//go:build !unix

package control

func inUse(string) bool { return false }
