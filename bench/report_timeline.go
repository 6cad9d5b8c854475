package bench

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
)

// WriteTimeline draws the p99 of each second, as an SVG image with a column for each Fanout load
// and a line for each server. Of several rounds it draws the one with the median p99, because
// medians of each second would hide stalls. Other results are ignored.
func WriteTimeline(w io.Writer, results []Result) error {
	var servers, loads []string
	rounds := map[[2]string][]Result{}
	for _, r := range results {
		if r.Kind != Fanout || r.WorstP99 == 0 {
			continue
		}
		server, load := r.serverName(), fmt.Sprintf("%s users in %s, %s posts a second", grouped(r.Users), roomsOf(r.Rooms), grouped(int(r.Rate)))
		if !slices.Contains(servers, server) {
			servers = append(servers, server)
		}
		if !slices.Contains(loads, load) {
			loads = append(loads, load)
		}
		rounds[[2]string{load, server}] = append(rounds[[2]string{load, server}], r)
	}
	if len(servers) == 0 {
		return errors.New("there are no results at fixed rates")
	}
	var columns []plotColumn
	for _, load := range loads {
		p := &plot{Title: "p99 of each second, ms", Says: "a line for each of " + strings.Join(servers, "; ")}
		least, most, end := math.Inf(1), 0.0, 0.0
		for i, server := range servers {
			l := line{Name: server, Class: fmt.Sprint("s", i)}
			for _, s := range medianRound(rounds[[2]string{load, server}]).Series {
				if s.P99 > 0 { // not in the warm-up
					l.xs, l.ys = append(l.xs, s.At), append(l.ys, s.P99)
					least, most, end = min(least, s.P99), max(most, s.P99), max(end, s.At)
				}
			}
			p.lines = append(p.lines, l)
		}
		if most > 0 {
			p.x, p.y = upToEnd("seconds", 0, end), logarithmic(p.Title, least, most)
		}
		columns = append(columns, plotColumn{load, []*plot{p}})
	}
	return writeColumns(w, servers, columns)
}

func medianRound(rounds []Result) Result {
	if len(rounds) == 0 {
		return Result{}
	}
	slices.SortFunc(rounds, func(a, b Result) int { return cmp.Compare(a.P99, b.P99) })
	return rounds[len(rounds)/2]
}
