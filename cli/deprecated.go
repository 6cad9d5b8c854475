package cli

import (
	"reflect"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/internal/node/config"
)

// Config has all settings of klatch serve.
//
// Deprecated: use config.Config.
type Config = config.Config

// Clock and Disk are the time and the file system of a node, if they are set before Main.
//
// Deprecated: set config.Clock and config.Disk.
var (
	Clock func() time.Time = time.Now
	Disk  vfs.FS           = vfs.Default
)

// takeOver copies Clock and Disk to package config if they were set.
var takeOver = sync.OnceFunc(func() {
	if reflect.ValueOf(Clock).Pointer() != reflect.ValueOf(time.Now).Pointer() {
		config.Clock = Clock
	}
	if Disk != vfs.Default {
		config.Disk = Disk
	}
})

// HideSecrets moves secrets from arguments to the environment.
//
// Deprecated: use config.HideSecrets.
func HideSecrets(args, environ []string) (shownArgs, fullEnviron []string) {
	return config.HideSecrets(args, environ)
}
