package archive

import (
	"bytes"
	"context"
	"crypto/rand"
	"io"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/engine"
)

// The packages takeout and transcript test the content of archives.

type writerFunc func([]byte)

func (f writerFunc) Write(b []byte) (int, error) {
	f(b)
	return len(b), nil
}

// work stands for a scan that takes some seconds, and finds nothing.
func work(w *Writer, seconds int) error {
	for range seconds {
		time.Sleep(time.Second)
		if err := w.Pace(); err != nil {
			return err
		}
	}
	return nil
}

// Two long scans rest and take turns, and their clients still receive bytes.
func TestLongScans(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := New(nil)
		began := time.Now()
		var scans sync.WaitGroup
		for range 2 {
			scans.Go(func() {
				last := began
				client := writerFunc(func([]byte) {
					if silent := time.Since(last); silent > 2*idleTime {
						t.Errorf("nothing was sent for %s", silent)
					}
					last = time.Now()
				})
				err := a.Write(t.Context(), client, began, func(w *Writer) error {
					return engine.FirstError(w.Add("first", []byte(rand.Text())), work(w, 150))
				})
				if err != nil {
					t.Error(err)
				}
			})
		}
		scans.Wait()
		if took := time.Since(began); took != 10*time.Minute {
			t.Errorf("five minutes of work took %s", took)
		}
	})
}

// An archive that waits for its client or for a file does not keep the turn.
func TestStalledArchivesDelayNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		resume := make(chan struct{})
		a := New(func(context.Context, engine.FileHash) (io.ReadSeekCloser, error) {
			<-resume
			return nil, engine.ErrNotFound
		})
		write := func(to io.Writer, fill func(*Writer) error) {
			if err := a.Write(t.Context(), to, time.Now(), fill); err != nil {
				t.Error(err)
			}
		}
		text := func(w *Writer) error { return w.Add("text", bytes.Repeat([]byte("x"), 1<<20)) }
		go write(writerFunc(func([]byte) { <-resume }), text)
		go write(io.Discard, func(w *Writer) error {
			_, err := w.AddFile("file", engine.FileHash{1})
			return err
		})
		synctest.Wait()
		write(io.Discard, text) // the bubble reports a deadlock if this waits
		close(resume)
		synctest.Wait()
	})
}

func FuzzSafeName(f *testing.F) {
	for _, name := range []string{"", "../../x", `C:\x`, "a. ", "...", "\u202egnp.exe", "%2e#?", "\xff", strings.Repeat("日", 100) + ".png"} {
		f.Add(name)
	}
	f.Fuzz(func(t *testing.T, name string) {
		safe := safeName(name)
		if len(safe) > maxName || !utf8.ValidString(safe) || !filepath.IsLocal("1-"+safe) || strings.HasSuffix(safe, ".") ||
			strings.Contains(safe, "..") || strings.ContainsAny(safe, "/\\:*?\"<>|%# \x00\u202e") {
			t.Errorf("%q becomes %q", name, safe)
		}
		if strings.HasSuffix(name, ".png") && !strings.HasSuffix(safe, ".png") {
			t.Errorf("%q loses its extension: %q", name, safe)
		}
	})
}
