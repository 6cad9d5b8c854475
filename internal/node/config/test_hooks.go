package config

import (
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Clock and Disk are the time and the file system of a node. There are no flags for them.
// Only a build with the tag nemesis sets them, before Main, to give one process of a
// cluster a wrong clock, or a full or slow disk.
var (
	Clock func() time.Time = time.Now
	Disk  vfs.FS           = ownedDisk{privateDisk{vfs.Default}}
)
