package node

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// Memory is released after a crowd has come and after it has gone, but not while it moves.
func TestCrowd(t *testing.T) {
	var c crowd
	var released []int
	checks := []int{0, 10, 400, 400, 4000, 9000, 10_000, 10_010, 10_000, 9800, 9790, 3000, 20, 20, 20, 300, 300}
	for i, open := range checks {
		if c.settled(open) {
			released = append(released, i)
		}
	}
	if want := []int{7, 13}; !slices.Equal(released, want) {
		t.Errorf("released at checks %v, not %v", released, want)
	}
}

func TestReleaseMemoryStops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		checks := 0
		stop := releaseMemory(func() int { checks++; return 0 })
		time.Sleep(3*crowdCheck + time.Second)
		if err := stop(); err != nil || checks != 3 {
			t.Errorf("%d checks, %v", checks, err)
		}
	})
}
