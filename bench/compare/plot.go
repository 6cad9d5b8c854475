package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/klatch-chat/klatch/bench"
)

// plot draws the results in files that --json has printed: against the rate, or with --time over time.
func plot(paths []string, out io.Writer) error {
	write := bench.WriteComparison
	if len(paths) > 0 && paths[0] == "--time" {
		write, paths = bench.WriteTimeline, paths[1:]
	}
	if len(paths) == 0 {
		return errors.New("usage: compare plot [--time] RESULTS.json ... > PLOT.svg")
	}
	var all []bench.Result
	for _, path := range paths {
		data, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		var file struct{ Results []bench.Result }
		if err := json.Unmarshal(data, &file); err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		all = append(all, file.Results...)
	}
	return write(out, all)
}
