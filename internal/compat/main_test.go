package compat

import (
	"testing"

	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/browsertest"
)

func TestMain(m *testing.M) {
	defer testenv.Cleanup()
	defer browsertest.Close()
	m.Run()
}
