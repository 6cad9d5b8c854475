//go:build !unix

package node

// RaiseDescriptors returns a low estimate on systems without such a limit.
func RaiseDescriptors() (uint64, error) { return 16384, nil }

func descriptorLimit() (uint64, error) { return RaiseDescriptors() }
