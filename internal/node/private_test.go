package node

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

const openDataWarning = "may be able to read the data directory"

// madeByMkdir returns an empty directory as mkdir makes it with the usual umask, which it also sets.
func madeByMkdir(t *testing.T) string {
	before := syscall.Umask(0o022)
	t.Cleanup(func() { syscall.Umask(before) })
	data := filepath.Join(t.TempDir(), "data")
	succeed(t, os.Mkdir(data, 0o777))
	return data
}

// openedToAll returns the directory of a stopped node with these modes throughout, and its administrator's token.
func openedToAll(t *testing.T, file, folder fs.FileMode) (data, token string) {
	data = madeByMkdir(t)
	x := examine(t, data, values{}).signUp()
	succeed(t, x.stop())
	succeed(t, filepath.WalkDir(data, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() {
			return os.Chmod(path, folder)
		}
		return os.Chmod(path, file)
	}))
	return data, x.token
}

func wantMode(t *testing.T, path string, want fs.FileMode) {
	t.Helper()
	info, err := os.Stat(path)
	succeed(t, err)
	if got := info.Mode() &^ fs.ModeType; got != want {
		t.Errorf("%s has the mode %v, want %v", path, got, want)
	}
}

func TestNewDataIsPrivate(t *testing.T) {
	data := madeByMkdir(t)
	x := examine(t, data, values{}).signUp()
	x = x.restart(values{}) // which writes a table
	x.post()
	succeed(t, x.stop())
	wantMode(t, data, 0o750)
	entries, err := os.ReadDir(data)
	succeed(t, err)
	for _, entry := range entries {
		want := fs.FileMode(0o600)
		if entry.IsDir() {
			want = 0o700
		}
		wantMode(t, filepath.Join(data, entry.Name()), want)
		if !ownEntry.MatchString(entry.Name()) {
			t.Errorf("ownEntry does not match %s", entry.Name())
		}
	}
}

// The modes are those that Kubernetes' fsGroup gives to the files of an earlier release.
func TestStartClosesDataToOthersOnly(t *testing.T) {
	data, token := openedToAll(t, 0o664, 0o775|fs.ModeSetgid)
	succeed(t, os.Mkdir(filepath.Join(data, "lost+found"), 0o700))
	x := examine(t, data, values{})
	x.token = token
	x.must("GET", "/rooms/tea", nil)
	succeed(t, x.stop())
	wantMode(t, data, 0o770|fs.ModeSetgid)
	wantMode(t, filepath.Join(data, "LOCK"), 0o660)
	wantMode(t, filepath.Join(data, "files"), 0o770|fs.ModeSetgid)
	wantMode(t, filepath.Join(data, "files", "content"), 0o775|fs.ModeSetgid) // a start does not walk the attachments
	entries, err := os.ReadDir(data)
	succeed(t, err)
	for _, entry := range entries {
		info, err := entry.Info()
		succeed(t, err)
		if info.Mode()&0o007 != 0 {
			t.Errorf("%s has the mode %v", entry.Name(), info.Mode())
		}
	}
}

func TestStartLeavesOtherFilesAlone(t *testing.T) {
	data, _ := openedToAll(t, 0o644, 0o755)
	page := filepath.Join(data, "index.html")
	succeed(t, os.WriteFile(page, nil, 0o644))
	succeed(t, examine(t, data, values{}).stop())
	wantMode(t, data, 0o755)
	wantMode(t, page, 0o644)
	wantMode(t, filepath.Join(data, "LOCK"), 0o640)
}

func TestStartOnAVolumeThatRefusesChmod(t *testing.T) {
	for name, onlyRoot := range map[string]bool{"everywhere": false, "on its root": true} {
		t.Run(name, func(t *testing.T) {
			data, token := openedToAll(t, 0o644, 0o755)
			t.Cleanup(func() { chmod = os.Chmod })
			chmod = func(path string, mode fs.FileMode) error {
				if onlyRoot && path != data {
					return os.Chmod(path, mode)
				}
				return syscall.EPERM
			}
			x := examine(t, data, values{})
			x.token = token
			x.must("POST", "/rooms/tea/messages", object{"body": "hello"})
			if warned := strings.Contains(x.logs.String(), openDataWarning); warned == onlyRoot {
				t.Errorf("warned: %v\n%s", warned, x.logs.String())
			}
		})
	}
}
