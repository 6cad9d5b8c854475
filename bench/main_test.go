package bench

import (
	"os"
	"testing"

	"go.uber.org/goleak"

	"github.com/klatch-chat/klatch/internal/testenv"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m, goleak.Cleanup(func(code int) { testenv.Cleanup(); os.Exit(code) }))
}
