package storage

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/storage/internal/durable"
	"github.com/klatch-chat/klatch/storage/search"
)

// A store that serves remembers the damage that it meets. An error is only a suspicion, because a disk
// or the memory may fail once. A goroutine confirms it, and repeats that to notice a repair:
//
//   - After a wrong checksum or a failed read, it verifies that table (damage_tables.go).
//   - After a malformed record or a gap in the log, it runs Check, at most once a day.
//
// Confirmed damage is noted in a file beside the tables, because Pebble may be unable to read a key.
// The file has no users' text.

const damageName = "DAMAGE"

// damageNote is the content of that file.
type damageNote struct {
	Tables   []string `json:"tables,omitempty"`
	Findings string   `json:"findings,omitempty"`
}

const (
	firstReview = time.Second
	lastReview  = 10 * time.Minute
	checkEvery  = 24 * time.Hour
)

// damageWatch is what a store knows of its damage. It is nil in a store that does not serve.
type damageWatch struct {
	running sync.WaitGroup
	wake    chan struct{}
	blocks  damagedBlocks // of suspects, by their names; not used as a file system

	reviewing sync.Mutex // held during a review of the tables, and guards saved
	saved     damageNote

	mu        sync.Mutex
	tables    map[string]suspectTable
	findings  string    // of the last check, if they are not about tables
	malformed bool      // a read has met something that only a check can confirm
	checked   time.Time // when the last check ended
}

func newDamageWatch() *damageWatch {
	return &damageWatch{wake: make(chan struct{}, 1), tables: map[string]suspectTable{}}
}

// Damage describes the damage that the store has met and confirmed, also before it was opened. It
// returns "" if there is none, or if it has been repaired. It does not read the disk.
func (s *Store) Damage() string {
	w := s.damage
	if w == nil {
		return ""
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	var parts []string
	for _, name := range w.damagedTablesLocked() {
		parts = append(parts, fmt.Sprintf("the file %s %s", name, w.tables[name].damage))
	}
	if w.findings != "" {
		parts = append(parts, "a check has found "+w.findings)
	}
	return strings.Join(parts, "; ")
}

// SuspectDamage makes the store check itself soon. It is for a caller that has found something wrong in
// a snapshot.
func (s *Store) SuspectDamage() { s.damage.met(ErrDamaged) }

func (w *damageWatch) damagedTablesLocked() (names []string) {
	for name, t := range w.tables {
		if t.damage != "" {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// hasDamagedTable reports whether damage to a table is confirmed.
func (w *damageWatch) hasDamagedTable() bool {
	if w == nil {
		return false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.damagedTablesLocked()) > 0
}

func (w *damageWatch) rouse() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// met takes the result of a read. It ignores the errors of tables, which reach suspect with their names.
func (w *damageWatch) met(err error) {
	if w == nil || err == nil || !isMalformed(err) || pebble.ExtractDataCorruptionInfo(err) != nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.malformed {
		w.malformed = true
		w.rouse()
	}
}

func isMalformed(err error) bool {
	return Damaged(err) || errors.Is(err, errKey) || errors.Is(err, search.ErrFormat)
}

// watchDamage reads the note of an earlier run, and starts the goroutine.
func (s *Store) watchDamage() {
	if s.damage == nil {
		return
	}
	s.loadDamage()
	s.damage.running.Go(func() { s.reviewDamage(s.work.ctx) })
}

func (s *Store) loadDamage() {
	w := s.damage
	note, err := s.readDamageNote()
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	if err != nil { // there was damage, and a check finds it again
		w.saved.Findings = "unreadable"
		w.met(ErrDamaged)
		return
	}
	w.saved = note
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, name := range note.Tables {
		w.tables[name] = suspectTable{damage: "is damaged, and the node is reading it to say where"} // the note cannot name a room
	}
	if note.Findings != "" {
		w.findings = note.Findings
		w.checked = time.Now()
	}
}

func (s *Store) readDamageNote() (damageNote, error) {
	f, err := s.guard.FS.Open(s.guard.PathJoin(s.dir, damageName))
	if err != nil {
		return damageNote{}, err
	}
	defer f.Close()
	var note damageNote
	if err := json.NewDecoder(io.LimitReader(f, 1<<20)).Decode(&note); err != nil {
		return damageNote{}, err
	}
	return note, nil
}

// saveDamage updates the note. The caller holds reviewing. If the disk refuses, the next review tries again.
func (s *Store) saveDamage() error {
	w := s.damage
	w.mu.Lock()
	note := damageNote{w.damagedTablesLocked(), w.findings}
	w.mu.Unlock()
	if slices.Equal(note.Tables, w.saved.Tables) && note.Findings == w.saved.Findings {
		return nil
	}
	if err := s.writeDamageNote(note); err != nil {
		return err
	}
	w.saved = note
	return nil
}

func (s *Store) writeDamageNote(note damageNote) error {
	if len(note.Tables) == 0 && note.Findings == "" {
		return s.removeDamageNote()
	}
	content, err := json.Marshal(note)
	if err != nil {
		return err
	}
	return durable.WriteFile(s.guard.FS, s.dir, damageName, content)
}

func (s *Store) removeDamageNote() error {
	err := s.guard.FS.Remove(s.guard.PathJoin(s.dir, damageName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// reviewDamage confirms suspicions until ctx ends. While something is wrong, it looks again after ever
// longer pauses.
func (s *Store) reviewDamage(ctx context.Context) {
	w := s.damage
	for pause := firstReview; ctx.Err() == nil; pause = retry.Next(pause, firstReview, lastReview) {
		err := s.reviewTables(ctx)
		if w.checkIsDue() {
			retry.Sleep(ctx, firstReview) // the reader may be in the middle of a repair
			s.checkItself(ctx)
		}
		var again <-chan time.Time
		if err != nil || w.pending() {
			again = time.After(pause)
		}
		select {
		case <-ctx.Done():
		case <-again:
		case <-w.wake:
			pause = 0
		}
	}
}

func (w *damageWatch) pending() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.tables) > 0 || w.malformed || w.findings != ""
}

// checkIsDue is false while a table is damaged: its repair covers everything else.
func (w *damageWatch) checkIsDue() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	wanted := w.malformed || w.findings != ""
	return wanted && len(w.tables) == 0 && (w.checked.IsZero() || time.Since(w.checked) >= checkEvery)
}

func (s *Store) checkItself(ctx context.Context) {
	if ctx.Err() != nil {
		return
	}
	_, err := s.runCheck(ctx, CheckOptions{Findings: 1})
	if err != nil && ctx.Err() == nil {
		s.log.Warn("the store may be damaged, and could not check itself: run klatch admin check", "err", err)
	}
	s.damage.mu.Lock()
	defer s.damage.mu.Unlock()
	s.damage.checked = time.Now()
}

// noteCheck records the result of a check. Findings say nothing lasting if a read failed meanwhile: the
// review of its table decides.
func (s *Store) noteCheck(ctx context.Context, r CheckReport, readFailed bool) {
	w := s.damage
	if w == nil {
		return
	}
	var counts []string
	for _, code := range slices.Sorted(maps.Keys(r.Counts)) {
		if code != CodeImportCut { // no damage, and a rebuild does not complete an import
			counts = append(counts, fmt.Sprintf("%d %s", r.Counts[code], code))
		}
	}
	if !readFailed {
		w.mu.Lock()
		w.findings = strings.Join(counts, ", ")
		w.malformed = false
		if w.findings != "" {
			w.checked = time.Now()
		}
		w.mu.Unlock()
	}
	_ = s.reviewTables(ctx) // the goroutine repeats it
	w.rouse()
}
