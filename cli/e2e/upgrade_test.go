package e2e_test

import (
	"bytes"
	"flag"
	"fmt"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/testenv/released"
)

var upgradeOld = flag.String("upgrade.old", "", "the program of another version, with which a cluster of this one must work")

// oldBinary returns the binary in -upgrade.old, or else that of the selected release.
func oldBinary(t *testing.T) string {
	t.Helper()
	if *upgradeOld != "" {
		return *upgradeOld
	}
	selected := released.Selected(t)
	if len(selected) > 1 {
		t.Fatal("these tests take one release in TEST_RELEASES: make check-upgrade runs them for each")
	}
	return selected[0].Binary(t)
}

// oldFormat returns the newest store format that the old binary opens.
func oldFormat(t *testing.T) int {
	if help, _ := exec.Command(oldBinary(t), "admin", "--help").Output(); bytes.Contains(help, []byte("retention")) {
		return 2
	}
	return 1
}

// formatEnviron keeps the installations of make check-upgrade in a format that the old binary opens.
func formatEnviron(t *testing.T) []string {
	if (strings.Contains(t.Name(), "Upgrade") || strings.Contains(t.Name(), "Downgrade")) && oldFormat(t) == 1 {
		return []string{"KLATCH_STORE_FORMAT=1"}
	}
	return nil
}

// needOldWithout skips the test unless the old binary lacks a feature: the help of
// the command does not have the word.
func needOldWithout(t *testing.T, word string, command ...string) {
	t.Helper()
	if help, _ := exec.Command(oldBinary(t), append(command, "--help")...).Output(); bytes.Contains(help, []byte(word)) {
		t.Skipf("the other version has %s already", word)
	}
}

// TestRollingUpgrade (I1, I3): the nodes of a cluster change one by one from the other version
// to this one, or back, while people post on all of them. No acknowledged message is lost or
// doubled, and all nodes show the same, including read markers, and files and avatars if their version
// has them.
func TestRollingUpgrade(t *testing.T) {
	t.Parallel()
	today := buildKlatch(t)
	for name, programs := range map[string][2]string{"upgrade": {oldBinary(t), today}, "back": {today, oldBinary(t)}} {
		t.Run(name, func(t *testing.T) { rollingUpgrade(t, programs[0], programs[1]) })
	}
}

func rollingUpgrade(t *testing.T, from, to string) {
	const room = "hall"
	g := newGroup(t, from, 3)
	shared := upgradeFiles{}
	shared.exchange(t, g)
	stop := make(chan struct{})
	var posted sync.WaitGroup
	acknowledged := make([][]string, len(g.nodes))
	for i := range g.nodes {
		posted.Go(func() {
			for n := 0; ; n++ {
				body := fmt.Sprintf("%d-%d", i, n)
				for try := i; ; try++ { // a node that stops sends its clients to another
					select {
					case <-stop:
						return
					case <-time.After(400 * time.Millisecond):
					}
					if _, err := post(rest(t, g.nodes[try%len(g.nodes)].url(), "ada", room), room, posting{Body: body, Nonce: body}); err == nil {
						break
					}
				}
				acknowledged[i] = append(acknowledged[i], body)
			}
		})
	}
	end := sync.OnceFunc(func() { close(stop); posted.Wait() })
	defer end()
	for _, n := range g.nodes {
		n.stop()
		n.binary = to
		n.start()
		for _, other := range g.nodes {
			if other != n {
				n.awaitState(other, "alive")
			}
		}
		shared.exchange(t, g)
		exchangeMarkers(t, g)
	}
	end()
	want := slices.Concat(acknowledged...)
	slices.Sort(want)
	if len(want) == 0 || len(shared) == 0 {
		t.Fatalf("only %d messages and %d files were acknowledged", len(want), len(shared))
	}
	for _, n := range g.nodes {
		await(t, "all messages on "+n.addr, func() bool {
			got, err := wholeHistory(t, rest(t, n.url(), "ada", room), room)
			slices.Sort(got)
			return err == nil && len(slices.Compact(slices.Clone(got))) == len(got) && containsAll(got, want)
		})
	}
	t.Logf("%d messages and %d files were acknowledged meanwhile", len(want), len(shared))
	if to != oldBinary(t) { // the cluster now has an identity
		expectApart(t, g)
	}
}

// wholeHistory returns the bodies of all messages of a room.
func wholeHistory(t *testing.T, r client.REST, room string) (all []string, err error) {
	for before := ""; ; {
		var page struct {
			Items []client.Message
			Prev  string
		}
		err := r.Do(t.Context(), http.MethodGet, "/rooms/"+room+"/messages?limit=200"+before, nil, &page)
		for _, m := range page.Items {
			all = append(all, m.Body)
		}
		if err != nil || page.Prev == "" {
			return all, err
		}
		before = "&before=" + page.Prev
	}
}

func containsAll(all, some []string) bool {
	for _, s := range some {
		if _, ok := slices.BinarySearch(all, s); !ok {
			return false
		}
	}
	return true
}
