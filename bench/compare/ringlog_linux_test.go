package main

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/lxzan/gws"
)

func TestRingLogStartsOver(t *testing.T) {
	name := filepath.Join(t.TempDir(), "log")
	l, err := openRingLog(name, 4096)
	if err != nil {
		t.Fatal(err)
	}
	defer l.file.Close()
	a, b := bytes.Repeat([]byte("a"), 2000), bytes.Repeat([]byte("b"), 2000)
	c := bytes.ToUpper(a)
	for _, p := range [][]byte{a, b, c} {
		if err := l.append(p); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(name); err != nil || !bytes.Equal(got, bytes.Join([][]byte{c, b, make([]byte, 96)}, nil)) {
		t.Errorf("the log holds %q: %v", got, err)
	}
}

func TestFloorStoresWhatItDelivers(t *testing.T) {
	r := start(t, testHouse(t), "floor")
	p := dial(t, r.urls[0]+"/?room=r")
	p.say(t, gws.OpcodeText, "keep this")
	p.hears(t, "keep this")
	if log, err := os.ReadFile(filepath.Join(r.dir, "log")); err != nil || len(log) != ringBytes || !bytes.HasPrefix(log, []byte("\x81\x09keep this\x00")) {
		t.Errorf("the log has %d bytes and begins with %.20q: %v", len(log), log, err)
	}
}
