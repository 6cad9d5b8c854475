package testenv

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

func TestSeeds(t *testing.T) {
	for _, c := range [][3]string{{"", "", "[0 1 2]"}, {"7", "1h", "[7 8 9]"}, {"7", "90s", "[7 8]"}, {"7", "1ns", "[7]"}} {
		t.Setenv("TEST_SEED", c[0])
		t.Setenv("TEST_TIME", c[1])
		synctest.Test(t, func(t *testing.T) {
			var seeds []uint64
			for seed := range Seeds(t, 3) {
				seeds = append(seeds, seed)
				<-time.After(time.Minute)
			}
			if fmt.Sprint(seeds) != c[2] {
				t.Errorf("%q: got %v", c, seeds)
			}
		})
	}
}
