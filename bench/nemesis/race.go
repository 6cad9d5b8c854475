package nemesis

import (
	"bytes"
	"errors"
	"fmt"
	"os"
)

// The first and the last line of a report of the race detector.
const (
	raceHeading = "WARNING: DATA RACE"
	raceEnd     = "=================="
)

// races returns an error with the first race report in the log of each node. The exit status
// would not do: most nodes end by SIGKILL.
func races(nodes []*node) (err error) {
	for _, n := range nodes {
		log, failed := os.ReadFile(n.logFile())
		if !errors.Is(failed, os.ErrNotExist) { // a node that never started has no log
			err = errors.Join(err, failed)
		}
		if _, report, found := bytes.Cut(log, []byte(raceHeading)); found {
			report, _, _ = bytes.Cut(report, []byte(raceEnd))
			err = errors.Join(err, fmt.Errorf("data races in %s: %d. The first:%s", n.logFile(), bytes.Count(log, []byte(raceHeading)), report))
		}
	}
	return err
}
