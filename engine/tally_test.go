package engine

import (
	"errors"
	"testing"
)

// A change during the first read of the store, or one whose read fails, is not lost.
func TestTallyMissesNoChange(t *testing.T) {
	var c tallies
	var failure error
	k, ann, bob := tallyKey{MessageRef: MessageRef{ID{1}, ID{2}}}, ID{3}, ID{4}
	var stored []ID
	react := func(user ID) {
		stored = append(stored, user)
		c.note(&Event{Room: k.Room, User: user, Payload: &Reacted{Message: k.Message}})
	}
	source := tallySource{
		all: func() (map[string][]ID, error) {
			if stored == nil {
				defer react(ann)
			}
			return map[string][]ID{"x": stored}, nil
		},
		of: func(ID) ([]string, error) { return []string{"x"}, failure },
	}
	want := func(n int) {
		t.Helper()
		if got, err := c.get(k, source); err != failure || err == nil && got.Count("x", nil) != n {
			t.Fatalf("%v, %v; want %d users", got, err, n)
		}
	}
	want(0)
	want(1)
	react(bob)
	failure = errors.New("the disk")
	want(0)
	failure = nil
	want(2)
}

func TestTalliesAreBounded(t *testing.T) {
	var c tallies
	crowd := map[string][]ID{"x": make([]ID, talliesBytes/len(ID{})/10)}
	for i := range byte(30) {
		if _, err := c.get(tallyKey{MessageRef: MessageRef{Message: ID{i}}}, tallySource{all: func() (map[string][]ID, error) { return crowd, nil }}); err != nil {
			t.Fatal(err)
		}
	}
	if len(c.all) != 9 || c.size > talliesBytes {
		t.Errorf("%d tallies of %d bytes", len(c.all), c.size)
	}
}
