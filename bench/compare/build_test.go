package main

import "testing"

func TestReleaseCommit(t *testing.T) {
	t.Chdir("../..")
	for name, want := range map[string]string{"v0.3.0": "7221f90", "v0.3": "v0.3", "HEAD~1": "HEAD~1"} {
		if got := releaseCommit(name); got != want {
			t.Errorf("%s is %s, want %s", name, got, want)
		}
	}
}
