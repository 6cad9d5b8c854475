package node

import (
	"math/rand/v2"
	"testing"
)

// The people of random histories cannot add factors, because a backend vouches for them. Here the
// administrator replaces a named app during a history.
func TestObserverWithFactors(t *testing.T) {
	t.Parallel()
	seen := &sightings{markers: map[string]int{}}
	h := &observedHistory{observedSite: openObservedSite(t, 1, seen), rng: rand.New(rand.NewPCG(1, 55)), word: "history1x", now: 1}
	h.begin()
	var name *marker
	for range 3 {
		h.step()
		next := h.newMarker(marker{})
		h.write(h.admin, "POST", "/me/factors", object{"secret": appSecret, "code": appCode(0), "name": next.text}, func(added object) {
			if h.replace(&name, next); added.text("token") != "" {
				h.admin.token = added.text("token")
			}
		})
		h.now++
		h.readRoutes(h.admin)
	}
	h.disconnect()
	if seen.markers["getFactors"] == 0 {
		t.Error("getFactors showed no name")
	}
}
