//go:build !race

package node

import "testing"

func sequential(*testing.T) {}
