// Command klatch runs a chat node, and has the tools to administer and measure it.
package main

import (
	"os"

	"github.com/klatch-chat/klatch/cli"
	_ "github.com/klatch-chat/klatch/internal/lib/timerslack"
)

func main() {
	if len(os.Args) > 1 && os.Args[1] == "serve" {
		hideSecrets()
		addProcessor()
	}
	os.Exit(cli.Main(os.Args, os.Stdout, os.Stderr))
}
