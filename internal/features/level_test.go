package features

import "testing"

// Otherwise the members of the last release would not count as older during an upgrade.
func TestLevelRises(t *testing.T) {
	const lastRelease = 671 // v0.7.0
	if level := Level(); level <= lastRelease {
		t.Errorf("the level is %d, and must exceed %d: raise the constant removed", level, lastRelease)
	}
}
