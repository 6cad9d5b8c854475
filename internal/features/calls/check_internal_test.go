package calls

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"slices"
	"strings"
	"testing"
)

// Among broken lines and repetitions, the parser finds the first public candidates, or else the private ones.
func TestParseCandidates(t *testing.T) {
	hosts := []string{"10.0.0.1", "100.64.0.1", "fd00::1", "203.0.113.7", "2001:db8::7"}
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 0))
		sdp, byPublic := checkOffer+"a=candidate:1 1 tcp 1 example.org 80 typ host\r\n", map[bool][]candidate{}
		for range r.IntN(1 << r.IntN(8)) {
			i, protocol := r.IntN(len(hosts)), []string{"udp", "TCP"}[r.IntN(2)]
			c := candidate{netip.AddrPortFrom(netip.MustParseAddr(hosts[i]), uint16(r.IntN(8))), protocol == "TCP"}
			line := fmt.Sprintf("a=candidate:1 1 %s 2130706431 %s %d typ host\r\n", protocol, c.Addr(), c.Port())
			sdp += line[:r.IntN(35)] + "\n" + line
			if list := byPublic[i >= 3]; !slices.Contains(list, c) {
				byPublic[i >= 3] = append(list, c)
			}
		}
		if got, want := parseCandidates(sdp), byPublic[byPublic[true] != nil]; !slices.Equal(got, want[:min(len(want), maxCandidates)]) {
			t.Fatalf("seed %d: got %v, want %v", seed, got, want)
		}
	}
}

func TestPageHasEachRemedy(t *testing.T) {
	words, err := os.ReadFile("../../../web/src/i18n/admin/en.ts")
	for problem, remedy := range remedies {
		if line := fmt.Sprintf("%s: %q", problem, strings.ReplaceAll(remedy, "'", "’")); problem != "off" && !strings.Contains(string(words), line) {
			t.Errorf("the page lacks %s (%v)", line, err)
		}
	}
}
