package node

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"runtime/debug"
	"sync"

	"github.com/KimMachineGun/automemlimit/memlimit"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/node/config"
)

// Host is what a program adds to the node that it embeds. All fields are optional.
type Host struct {
	Logger       *slog.Logger                                                 // default: that of klatch serve, on standard error
	Authenticate func(*http.Request) (*engine.ExternalUser, error)            // see api.Config
	BeforePost   func(context.Context, engine.MessageDetails) (string, error) // see engine.Config
}

// Embedded is a node without a public listener. It exists for package klatch: use that.
type Embedded struct {
	node    *node
	close   func() error
	closing chan struct{}
	watcher sync.WaitGroup

	warnHijack sync.Once
}

// Embed opens the same parts as Run, and changes nothing that belongs to the process: signals,
// limits and the garbage collector stay as they are.
func Embed(settings map[string]string, host Host) (*Embedded, error) {
	c, written, err := config.LoadEmbedded(settings)
	if err != nil {
		return nil, err
	}
	log := host.Logger
	if log == nil {
		log, _ = newLogger(os.Stderr, c)
	}
	limit := readMemoryLimit(memlimit.FromCgroup, memlimit.FromSystem, log)
	limit.usable = min(limit.usable, debug.SetMemoryLimit(-1))
	c.Memory = limit.caches(c.Memory, written["memory"] != "", log)
	if c.Data, err = filepath.Abs(c.Data); err != nil { // the program may change its directory
		return nil, err
	}
	release, err := claimDirectory(c.Data)
	if err != nil {
		return nil, err
	}
	n := &node{log: log, host: host, requests: newRequestGate(), close: []func() error{release}}
	if err := n.open(context.Background(), c); err != nil {
		return nil, err
	}
	if n.setup != "" {
		log.Info("there is no administrator yet: klatch admin invite add --admin prints a link for the first one", "data", c.Data)
	}
	e := &Embedded{node: n, closing: make(chan struct{})}
	e.close = sync.OnceValue(func() error {
		close(e.closing)
		return n.shut()
	})
	if n.members != nil {
		e.watcher.Go(e.closeOnLeave)
	}
	return e, nil
}

// closeOnLeave closes the node after klatch cluster leave, which waits for that.
func (e *Embedded) closeOnLeave() {
	select {
	case <-e.node.members.resigned:
		e.node.log.Info("draining, to leave the cluster permanently")
		_ = e.close() // Close returns the error
	case <-e.closing:
	}
}

// Engine returns the node's engine.
func (e *Embedded) Engine() *engine.Engine { return e.node.control.engine }

// SetupLink returns the link that creates the first administrator; "" if Embed found one.
func (e *Embedded) SetupLink() string {
	if e.node.setup == "" {
		return ""
	}
	return e.node.inviteURL(e.node.setup)
}

// Close closes the node. Further calls wait for the first one, and return its result.
func (e *Embedded) Close() error {
	defer e.watcher.Wait()
	return e.close()
}

// openDirectories are the data directories of this process's nodes. The store's lock is not enough:
// fcntl(2) locks exclude only other processes, and Pebble compares paths as text.
var openDirectories = struct {
	sync.Mutex
	all map[os.FileInfo]bool
}{all: map[os.FileInfo]bool{}}

func claimDirectory(dir string) (release func() error, err error) {
	_ = config.Disk.MkdirAll(dir, 0o700)
	info, err := os.Stat(dir)
	if err != nil {
		return func() error { return nil }, nil // the store fails too, and explains why
	}
	openDirectories.Lock()
	defer openDirectories.Unlock()
	for other := range openDirectories.all {
		if os.SameFile(info, other) {
			return nil, fmt.Errorf("the data directory %s is already open in this program: close that instance first, or choose another directory", dir)
		}
	}
	openDirectories.all[info] = true
	return func() error {
		openDirectories.Lock()
		defer openDirectories.Unlock()
		delete(openDirectories.all, info)
		return nil
	}, nil
}
