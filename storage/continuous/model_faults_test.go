package continuous

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"os"
	"reflect"
	"regexp"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/storage"
)

func readDoc(t *testing.T, name string) string {
	text, err := os.ReadFile("../../docs/" + name)
	must(t, err)
	return string(text)
}

// alert evaluates a rule of docs/alerts.yml.
type alert struct {
	above, lasts time.Duration
	since        time.Time
}

// readLateAlert returns the alert for the problem backup_late, with the threshold of docs/run/monitoring.md.
func readLateAlert(t *testing.T) *alert {
	m := regexp.MustCompile(`problem="backup_late"} == 1\s+for: (\w+)`).FindStringSubmatch(readDoc(t, "alerts.yml"))
	if m == nil || !regexp.MustCompile("`backup_late` . the continuous backup is three minutes behind").MatchString(readDoc(t, "run/monitoring.md")) {
		t.Fatal("the alert for backup_late, or its threshold, has changed")
	}
	lasts, err := time.ParseDuration(m[1])
	must(t, err)
	return &alert{above: 3 * time.Minute, lasts: lasts}
}

func (a *alert) fires(value time.Duration) bool {
	if value <= a.above {
		a.since = time.Time{}
	} else if a.since.IsZero() {
		a.since = time.Now()
	}
	return value > a.above && time.Since(a.since) >= a.lasts
}

// faultModel is a node with one peer, and a record of the acknowledged writes.
type faultModel struct {
	*node
	random  *rand.Rand
	writes  []write
	removed time.Time // when objects were removed; zero once that is repaired

	bucket   *site // at the last restore
	restored Restored

	peerMu  sync.Mutex
	peerHas engine.Position
	cutOff  bool
}

type write struct {
	at       time.Time
	position engine.Position
	message  engine.ID
}

// TestRestoreModelFaults: with errors, stalls, restarts and a peer that is cut off, the reported point always
// restores whole. After objects were removed, it is never wrong for five minutes without an alert.
// When the faults end, the backup becomes complete.
func TestRestoreModelFaults(t *testing.T) {
	t.Parallel()
	for seed := range testenv.Seeds(t, *histories) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			live(t, func(t *testing.T, n *node) {
				m := &faultModel{node: n, random: rand.New(rand.NewPCG(seed, 2))}
				late := readLateAlert(t)
				n.backup.cfg.Peers, n.backup.cfg.Keep = m.askPeer, 10*time.Minute
				n.run()
				truthful := time.Now()
				for step := range 240 {
					m.act(step)
					n.pass(15 * time.Second)
					stats := n.backup.Stats()
					err := m.check(stats)
					if late.fires(stats.Lag) || err == nil {
						truthful = time.Now()
					}
					if err != nil && (m.removed.IsZero() || time.Since(truthful) >= 5*time.Minute) {
						t.Fatalf("step %d at %s: %v\n%+v", step, time.Now(), err, stats)
					}
					if err == nil && stats.Lag == 0 && time.Since(m.removed) > 5*time.Minute {
						m.removed = time.Time{}
					}
				}
				n.setFault(nil)
				m.reconnect()
				n.pass(15*time.Minute + 5*time.Second)
				n.isCurrent()
			})
		})
	}
}

func (m *faultModel) act(step int) {
	switch choice := m.random.IntN(60); {
	case choice < 15:
		id := m.post("a file", noise(m.random.IntN(20), 10+m.random.IntN(2)*smallFile))
		m.writes = append(m.writes, write{time.Now(), m.store.Position(), id})
	case choice < 19:
		m.peerMu.Lock()
		defer m.peerMu.Unlock()
		m.peerHas, m.cutOff = m.peerHas.With(engine.Origin(1000+step), 1), choice < 17
		m.writes = append(m.writes, write{at: time.Now(), position: m.peerHas})
	case choice < 33:
		m.reconnect()
	case choice < 37:
		m.setFault(randomFault(m.random))
	case choice < 43:
		m.setFault(nil)
	case choice < 44:
		m.kill()
		m.run()
	case choice < 46 && m.removed.IsZero():
		names := append(m.names(""), "")
		kinds := []string{"", indexDir, "/latest", "/manifest", "/parts/", "/segments/", filesDir, names[m.random.IntN(len(names))]}
		m.lose(kinds[min(m.random.IntN(12), len(kinds)-1)])
		m.removed = time.Now()
	}
}

// randomFault fails or stalls a share of some requests. The choice does not depend on the order of goroutines.
func randomFault(random *rand.Rand) fault {
	targets := []string{"", "^PUT", "^STORED", "^LIST", "^GET", "^DELETE", " files/", "/latest"}
	target, share, seed := regexp.MustCompile(targets[random.IntN(len(targets))]), 1+random.IntN(4), random.Uint64()
	return func(ctx context.Context, method, name string, _ int) error {
		stable := regexp.MustCompile(`Z-\w+-\w+`).ReplaceAllString(name, "")
		dice := rand.New(rand.NewPCG(seed, uint64(crc32.ChecksumIEEE(fmt.Append(nil, method, stable, time.Now().Unix())))))
		switch {
		case !target.MatchString(method+" "+name) || dice.IntN(4) >= share:
			return nil
		case dice.IntN(3) == 0:
			return stall(ctx, time.Duration(dice.IntN(400))*time.Second)
		}
		return errDown
	}
}

func (m *faultModel) askPeer(context.Context) (engine.Position, error) {
	m.peerMu.Lock()
	defer m.peerMu.Unlock()
	if m.cutOff {
		return engine.Position{}, errors.New("cut off")
	}
	return m.peerHas, nil
}

// reconnect delivers the peer's writes.
func (m *faultModel) reconnect() {
	for origin := range m.peerHas.Beyond(m.store.Position()).All() {
		m.importPost(origin)
	}
	m.peerMu.Lock()
	defer m.peerMu.Unlock()
	m.cutOff = false
}

// check returns an error unless a restore has the writes before the reported point, or all if there is no lag.
func (m *faultModel) check(stats Stats) error {
	if stats.Current.IsZero() && stats.Lag > 0 {
		return nil
	}
	if now := m.frozen(); m.bucket == nil || !reflect.DeepEqual(now.objects, m.bucket.objects) {
		restored, err := now.repository().Restore(m.t.Context(), "data", Options{
			Store: storage.Options{FS: vfs.NewMem(), Memory: 8 << 20, Reserve: -1},
			Want:  func(h engine.FileHash) bool { return len(m.contents[h]) < smallFile }, // the end of the test reads all
		})
		if err != nil {
			return err
		}
		m.bucket, m.restored = now, restored
	}
	for _, w := range m.writes {
		if stats.Lag > 0 && !w.at.Before(stats.Current) {
			break
		}
		if !m.restored.Position.Covers(w.position) {
			return fmt.Errorf("the restore lacks the write of %s", w.at)
		}
		for _, f := range m.restored.Lacks {
			if f.Message == w.message {
				return fmt.Errorf("the restore lacks the file of %s", w.at)
			}
		}
	}
	return nil
}
