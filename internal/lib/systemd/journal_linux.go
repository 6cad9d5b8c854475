package systemd

import (
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// LogsTo reports whether the manager writes what goes to f into its journal
// (JOURNAL_STREAM in systemd.exec(5)).
func LogsTo(getenv func(string) string, f *os.File) bool {
	var s unix.Stat_t
	stream := getenv("JOURNAL_STREAM")
	return stream != "" && unix.Fstat(int(f.Fd()), &s) == nil && stream == fmt.Sprintf("%d:%d", s.Dev, s.Ino)
}
