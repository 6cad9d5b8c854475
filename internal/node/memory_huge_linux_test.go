package node

import (
	"bytes"
	"os"
	"runtime"
	"testing"
)

func TestCollapseHeap(t *testing.T) {
	dense := bytes.Repeat([]byte{1}, 4*hugePage)
	if from, to := heapRange(); to <= from {
		t.Fatal("the heap has no mapping")
	}
	if collapseHeap() == 0 {
		t.Skip("this kernel has no huge pages to give")
	}
	summary, err := os.ReadFile("/proc/self/smaps_rollup")
	_, size, _ := bytes.Cut(summary, []byte("AnonHugePages:"))
	if err != nil || bytes.HasPrefix(bytes.TrimSpace(size), []byte("0")) {
		t.Errorf("no huge pages in %s, %v", summary, err)
	}
	t.Setenv("GODEBUG", "disablethp=1")
	if n := collapseHeap(); n > 0 {
		t.Errorf("%d huge pages, although they are turned off", n)
	}
	runtime.KeepAlive(dense)
}
