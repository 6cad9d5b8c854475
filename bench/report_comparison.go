package bench

import (
	"errors"
	"fmt"
	"html/template"
	"io"
	"maps"
	"math"
	"slices"
	"strings"
)

// comparisonStyle has only colours that are legible on both white and black: a
// page's theme does not reach into an image.
const comparisonStyle = `text{font:15px system-ui,sans-serif;fill:#788088}.title{font-size:17px;font-weight:600}` +
	`.grid{stroke:#788088;opacity:.25}.axis{stroke:#788088}.dot{fill:currentColor}` +
	`.line{fill:none;stroke:currentColor;stroke-width:2.5;stroke-linejoin:round}` +
	`.s0{color:#e0701f}.s1{color:#8b939c}.s2{color:#2f8fd8}.s3{color:#2fa36b}.s4{color:#b06fd8}.s5{color:#d8507a}` +
	`.line.s1,.line.s4{stroke-dasharray:7 4}.line.s2,.line.s5{stroke-dasharray:2 3}`

const (
	comparisonLines = 6  // the classes s0 to s5
	comparisonHead  = 30 // height of the legend, and of a title
)

// byRate holds the measurements of one server in one layout of rooms, by deliveries a second.
type byRate map[float64][]Trial

// layout is how the users are spread over rooms.
type layout struct{ users, rooms int }

// WriteComparison draws median latency and CPU against the rate, as an SVG image with
// a column for each number of rooms and a line for each server. Each point is the
// median of the Fanout results and Curve trials at its rate. Other results are ignored.
func WriteComparison(w io.Writer, results []Result) error {
	servers, layouts := groupResults(results)
	if len(servers) == 0 {
		return errors.New("there are no results at fixed rates")
	}
	var columns []plotColumn
	for _, l := range slices.SortedFunc(maps.Keys(layouts), func(a, b layout) int { return a.users/a.rooms - b.users/b.rooms }) {
		columns = append(columns, plotColumn{grouped(l.users) + " users in " + roomsOf(l.rooms), []*plot{
			comparisonPlot("median latency, ms", servers, layouts[l], func(t Trial) float64 { return t.P50 }),
			comparisonPlot("CPU per delivery, µs", servers, layouts[l], func(t Trial) float64 { return t.CPU }),
		}})
	}
	return writeColumns(w, servers, columns)
}

// plotColumn is plots under a title.
type plotColumn struct {
	title string
	plots []*plot
}

// writeColumns writes an image of columns with equally many plots, under a legend of the servers.
func writeColumns(w io.Writer, servers []string, columns []plotColumn) error {
	if len(servers) > comparisonLines {
		return fmt.Errorf("a plot holds %d servers, not %d", comparisonLines, len(servers))
	}
	var b strings.Builder
	x := 4
	for i, name := range servers {
		fmt.Fprintf(&b, `<path class="line s%d" d="M%d 13h30"/><text x="%d" y="18">%s</text>`, i, x, x+36, template.HTMLEscapeString(name))
		x += 60 + 8*len(name)
	}
	for i, column := range columns {
		fmt.Fprintf(&b, "\n"+`<text class="title" x="%d" y="%d">%s</text>`, i*plotWidth+4, 2*comparisonHead-10, column.title)
		for row, p := range column.plots {
			fmt.Fprintf(&b, "\n"+`<svg x="%d" y="%d" width="%d" height="%d">%s</svg>`,
				i*plotWidth, 2*comparisonHead+row*plotHeight, plotWidth, plotHeight, p.SVG())
		}
	}
	_, err := fmt.Fprintf(w, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d"><style>%s</style>`+"\n%s\n</svg>\n",
		max(x, len(columns)*plotWidth), 2*comparisonHead+len(columns[0].plots)*plotHeight, comparisonStyle, &b)
	return err
}

func (r *Result) serverName() string {
	if r.TLS {
		return r.Server + ", TLS"
	}
	return r.Server
}

// groupResults returns the servers in the order of their first results, and their measurements.
func groupResults(results []Result) (servers []string, layouts map[layout]map[string]byRate) {
	layouts = map[layout]map[string]byRate{}
	for _, r := range results {
		trials := r.Curve()
		if r.Kind == Fanout {
			trials = []Trial{{Rate: r.Rate, P50: r.P50, CPU: r.CPUPerDelivery()}}
		} else if r.Kind != Curve {
			continue
		}
		name, l := r.serverName(), layout{r.Users, max(1, r.Rooms)}
		if !slices.Contains(servers, name) {
			servers = append(servers, name)
		}
		if layouts[l] == nil {
			layouts[l] = map[string]byRate{}
		}
		if layouts[l][name] == nil {
			layouts[l][name] = byRate{}
		}
		for _, t := range trials {
			rate := math.Round(t.Rate * float64(l.users) / float64(l.rooms))
			layouts[l][name][rate] = append(layouts[l][name][rate], t)
		}
	}
	return servers, layouts
}

func comparisonPlot(title string, servers []string, all map[string]byRate, value func(Trial) float64) *plot {
	p := &plot{Title: title, Says: "a line for each of " + strings.Join(servers, "; ")}
	var xs, ys []float64
	for i, name := range servers {
		l := line{Name: name, Class: fmt.Sprint("s", i)}
		for _, rate := range slices.Sorted(maps.Keys(all[name])) {
			if y := medianOf(all[name][rate], value); y > 0 {
				l.xs, l.ys = append(l.xs, rate), append(l.ys, y)
				p.points = append(p.points, dot{x: rate, y: y, class: l.Class, says: name + ": " + figureOf(y)})
			}
		}
		p.lines, xs, ys = append(p.lines, l), append(xs, l.xs...), append(ys, l.ys...)
	}
	if len(xs) > 0 {
		p.x, p.y = logarithmic("deliveries a second", slices.Min(xs), slices.Max(xs)), logarithmic(title, slices.Min(ys), slices.Max(ys))
	}
	return p
}

func medianOf(trials []Trial, value func(Trial) float64) float64 {
	var v []float64
	for _, t := range trials {
		v = append(v, value(t))
	}
	slices.Sort(v)
	return (v[(len(v)-1)/2] + v[len(v)/2]) / 2
}
