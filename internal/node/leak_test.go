package node

import (
	"fmt"
	"os"
	"testing"
	"time"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) {
	code := m.Run()
	if err := leaked(); err != nil && code == 0 {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// leaked looks until a probe of memberlist's that was under way has run out of
// its time: its Shutdown does not wait for it.
func leaked() (err error) {
	for begun := time.Now(); time.Since(begun) < time.Minute; {
		if err = goleak.Find(); err == nil {
			return nil
		}
	}
	return err
}
