package engine_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestTypingInACrowdWaitsForTheNextMessage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := openNode(t)
		ann, bob := n.AddUser("ann"), n.AddUser("bob")
		room := n.AddRoom("lobby", ann, bob)
		typist, reader := n.connect(ann, ""), n.connect(bob, "")
		typing := func() {
			if err := typist.session.Typing(room); err != nil {
				t.Fatal(err)
			}
		}
		want := func(c *client, types ...string) {
			t.Helper()
			var got []string
			for _, v := range c.all() {
				if v.Type == "typing" || v.Type == "message" {
					got = append(got, v.Type)
				}
			}
			if !slices.Equal(got, types) {
				t.Errorf("received %v, want %v", got, types)
			}
		}
		typing()
		want(reader, "typing")

		for range 30 {
			reader = n.connect(bob, "")
		}
		typing()
		typing()
		want(reader)
		n.AddPost(ann, room, "x")
		want(reader, "typing", "message")

		typing()
		time.Sleep(250 * time.Millisecond)
		synctest.Wait()
		want(reader, "typing", "message", "typing")
		want(typist, "message")
	})
}
