package bench

import (
	"math"
	"strings"
	"testing"
)

func TestMarkRoundTrip(t *testing.T) {
	for m, want := range map[mark]string{
		{}:                         "0, 0, 0. ",
		{1007, 42, 12_345_678_000}: "1 007, 42, 12 345 678. ",
		{math.MaxInt32, math.MaxUint32, 1e18 - 1000}: "2 147 483 647, 4 294 967 295, 999 999 999 999 999. ",
	} {
		body := m.append(nil)
		if got, ok := readMark(body); string(body) != want || len(body) > minBody || !ok || got != m {
			t.Errorf("%v is %q, and came back as %v, %t", m, body, got, ok)
		}
	}
}

func TestNonsenseIsNoMark(t *testing.T) {
	for _, body := range []string{
		"", "1", "1,", "1, 2", "1, 2, ", "1, 2, 3", "1.2.3.", ", 2, 3.", "1, , 3.", "-1, 2, 3.", "a, 2, 3.",
		"hello", strings.Repeat("9", 20) + ", 2, 3.",
	} {
		if m, ok := readMark([]byte(body)); ok {
			t.Errorf("%q is %v", body, m)
		}
	}
}

func FuzzReadMark(f *testing.F) {
	f.Add(string(mark{1, 2, 3}.append(nil)))
	f.Add("1, 2, 3.")
	f.Add("1, 99999999999, 3.")
	f.Fuzz(func(t *testing.T, body string) {
		m, ok := readMark([]byte(body))
		if !ok {
			return
		}
		again, ok := readMark(m.append(nil))
		if m.nanos >= 0 && m.sender >= 0 && (!ok || again != m) {
			t.Fatalf("%q is %v, and that written out %v, %t", body, m, again, ok)
		}
	})
}
