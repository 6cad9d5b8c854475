//go:build !race

package storage

import "testing"

const raceDetector = false

func sequential(*testing.T) {}
