package background

import (
	"runtime"
	"testing"

	"golang.org/x/sys/unix"
)

var processors = runtime.GOMAXPROCS(0)

func TestMain(m *testing.M) {
	Enable()
	m.Run()
}

func currentNice(t *testing.T) int {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	nice, err := niceOf(unix.Gettid())
	if err != nil {
		t.Error(err)
	}
	return nice
}

// A low priority must not reach other goroutines, through a reused thread or a new one.
func TestOnlyTheCallerIsLowered(t *testing.T) {
	if !enabled() {
		t.Skip("this system does not allow setpriority")
	}
	if got := Processors(); got != processors || runtime.GOMAXPROCS(0) != processors+threads {
		t.Errorf("%d of %d processors are for requests, want %d", got, runtime.GOMAXPROCS(0), processors)
	}
	normal := currentNice(t)
	Run(func() {
		if nice := currentNice(t); nice != min(normal+niceness, 19) {
			t.Errorf("niceness %d in Run; normal is %d", nice, normal)
		}
	})
	for range 200 {
		own, child := make(chan int), make(chan int)
		go func() {
			Enter()
			Enter() // a compaction enters for each table
			go func() { child <- currentNice(t) }()
			own <- currentNice(t)
		}()
		if own, child := <-own, <-child; own != min(normal+niceness, 19) || child != normal || currentNice(t) != normal {
			t.Fatalf("niceness %d in the background, %d in its child and %d here; normal is %d", own, child, currentNice(t), normal)
		}
	}
}
