package main

import (
	"os"
	"syscall"

	"github.com/klatch-chat/klatch/internal/node/config"
)

// hideSecrets starts the binary again if its arguments have secrets, which every user of the machine
// can see. If that fails, it continues as it is.
func hideSecrets() {
	args, environ := config.HideSecrets(os.Args, os.Environ())
	if len(args) == len(os.Args) {
		return
	}
	self, err := os.Executable()
	if err != nil {
		return
	}
	_ = syscall.Exec(self, args, environ)
}
