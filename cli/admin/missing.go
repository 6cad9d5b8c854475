package admin

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/backup"
)

// missingFiles is the part of a command's result that lists the files it could not copy.
type missingFiles struct {
	Count  int           `json:"missing_files,omitempty"` // each content once
	Uses   []missingFile `json:"missing,omitempty"`
	Causes []string      `json:"causes,omitempty"`

	counted map[string]bool
}

type missingFile struct {
	Name    string    `json:"name,omitempty"`
	Room    string    `json:"room,omitempty"`
	Message engine.ID `json:"message,omitzero"`
	SHA256  string    `json:"sha256"`
}

func missingFileOf(f storage.NeededFile) missingFile {
	return missingFile{f.Name, f.RoomName, f.Message, hex.EncodeToString(f.Hash[:])}
}

func (m *missingFiles) add(f missingFile) {
	if m.counted == nil {
		m.counted = map[string]bool{}
	}
	m.counted[f.SHA256] = true
	m.Uses, m.Count = append(m.Uses, f), len(m.counted)
}

// maxListed limits the table of missing files. JSON has all.
const maxListed = 100

// report lists the files on standard error, and returns an error if there are any.
func (m *missingFiles) report(c *cli.Context, verdict, remedy string) error {
	if m.Count == 0 {
		return nil
	}
	lines := []string{"MISSING FILE\tROOM\tMESSAGE\tSHA-256"}
	for _, f := range m.Uses[:min(len(m.Uses), maxListed)] {
		cells := []string{f.Name, f.Room, "", f.SHA256}
		if !f.Message.IsZero() {
			cells[2] = f.Message.String()
		}
		for i, text := range cells {
			cells[i] = terminal.OrDash(terminal.Printable(text))
		}
		lines = append(lines, strings.Join(cells, "\t"))
	}
	if more := len(m.Uses) - maxListed; more > 0 {
		lines = append(lines, fmt.Sprintf("and %d more: --json lists all", more))
	}
	for _, cause := range m.Causes {
		lines = append(lines, "cause: "+terminal.Printable(cause))
	}
	table := terminal.NewTabwriter(c.App.ErrWriter)
	_, err := io.WriteString(table, strings.Join(lines, "\n")+"\n")
	return errors.Join(fmt.Errorf("%s: %d attachments are missing. %s", verdict, m.Count, remedy), err, table.Flush())
}

func missingOf(lacks []storage.NeededFile, causes []string) missingFiles {
	m := missingFiles{Causes: causes}
	for _, f := range lacks {
		m.add(missingFileOf(f))
	}
	return m
}

const (
	backupRemedy  = "It has everything else, and can be restored. Fix the cause, or delete the messages whose files are lost, and make a new backup"
	restoreRemedy = "Everything else is restored, and the node can start. It serves these files only if its bucket or another node has them"
)

// incomplete lists the files that a backup lacks, and returns an error if there are any.
func incomplete(c *cli.Context, s backup.Summary, remedy string) error {
	m := missingOf(s.Lacks(), s.Causes)
	return m.report(c, "the backup is incomplete", remedy)
}
