package e2e_test

import (
	"flag"
	"fmt"
	"net/http"
	"os"
	"runtime"
	"strconv"
	"testing"

	"go.uber.org/goleak"

	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/browsertest"
	"github.com/klatch-chat/klatch/internal/testenv/twohosts"
)

// sideBySide is how many tests run at a time at the most. Two share a processor,
// because a test often waits for a timer of the page.
const sideBySide = 4

func TestMain(m *testing.M) {
	flag.Parse()
	os.Exit(run(m))
}

func run(m *testing.M) (code int) {
	if err := flag.Set("test.parallel", strconv.Itoa(min(sideBySide, 2*runtime.GOMAXPROCS(0)))); err != nil {
		return complain(err)
	}
	if *liveKitBinary != "" {
		if err := twohosts.Isolate(); err != nil {
			return complain(err)
		}
	}
	defer testenv.Cleanup()
	code = m.Run()
	browsertest.Close()
	http.DefaultTransport.(*http.Transport).CloseIdleConnections()
	if err := goleak.Find(); err != nil && code == 0 {
		return complain(err)
	}
	return code
}

func complain(err error) (code int) {
	fmt.Fprintln(os.Stderr, err)
	return 1
}
