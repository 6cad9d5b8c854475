package admin

import (
	"archive/zip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/config"
)

// saveArchive downloads a zip archive to a new file, and decodes its contents.json. The file gets its name only
// when it is complete.
func (e *adminCommand) saveArchive(t target, path string, contents any) error {
	if path == standardStream {
		return terminal.UsageErrorf(e.Context, "the archive cannot be written to standard output: name a file")
	}
	if err := checkAbsent(path); err != nil {
		return err
	}
	ctx, stop := interruptible(e.Context)
	defer stop()
	f, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".*.partial")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	if err := errors.Join(e.downloadArchive(ctx, t, f, contents), f.Close()); err != nil {
		return err
	}
	if err := checkAbsent(path); err != nil { // the download may have taken long
		return err
	}
	return os.Rename(f.Name(), path)
}

func checkAbsent(path string) error {
	_, err := os.Lstat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return fmt.Errorf("%s exists: name another file", path)
}

func (e *adminCommand) downloadArchive(ctx context.Context, t target, to *os.File, contents any) error {
	if err := config.KeepOwner(to.Name()); err != nil {
		return err
	}
	patient := *e.node.rest.HTTP
	patient.Timeout = 0 // a large archive takes long
	rest := e.node.rest
	rest.HTTP = &patient
	body, err := rest.Download(ctx, "api/v1"+t.path)
	if err != nil {
		return e.node.explain(err, t)
	}
	defer body.Close()
	received := &downloadProgress{progress: newProgress(e.App.ErrWriter)}
	defer received.End()
	size, err := io.Copy(io.MultiWriter(to, received), body)
	if err != nil {
		return fmt.Errorf("the export was interrupted, and nothing is saved: %w", err)
	}
	if err := readContents(to, size, contents); err != nil {
		return fmt.Errorf("read the archive: %w", err)
	}
	return to.Sync()
}

func readContents(from io.ReaderAt, size int64, contents any) error {
	archive, err := zip.NewReader(from, size)
	if err != nil {
		return err
	}
	text, err := fs.ReadFile(archive, "contents.json")
	if err != nil {
		return err
	}
	return json.Unmarshal(text, contents)
}

// downloadProgress shows how much is written to it.
type downloadProgress struct {
	*progress
	size uint64
}

func (p *downloadProgress) Write(b []byte) (int, error) {
	p.size += uint64(len(b))
	p.Show(terminal.Reached{What: "export", Done: p.size >> 10, Unit: "KiB"})
	return len(b), nil
}

// missingFilesError returns the error of an archive that lacks some files, or nil.
func missingFilesError(missing int) error {
	if missing == 0 {
		return nil
	}
	return fmt.Errorf("the node could not read %d of the files, which the archive marks: see klatch admin check", missing)
}
