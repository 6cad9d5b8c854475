package cluster

import (
	"bytes"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/storage"
)

// slowRoster is a store whose first write of a roster takes until released.
type slowRoster struct {
	engine.Store
	writes  atomic.Int32
	release chan struct{}
	stored  []byte
}

func (s *slowRoster) SetLocal(_ string, value []byte) error {
	if s.writes.Add(1) == 1 {
		<-s.release
	}
	s.stored = bytes.Clone(value)
	return nil
}

// An older roster whose writing takes long does not replace a newer one.
func TestRosterOnDiskIsTheNewest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := &slowRoster{release: make(chan struct{})}
		c := &Cluster{store: disk, saving: make(chan struct{}, 1), roster: roster{}}
		for o := range engine.Origin(2) {
			c.mu.Lock()
			c.unsaved = c.roster.join(o+1, "127.0.0.1:1", "")
			c.mu.Unlock()
			go c.saveRoster()
			synctest.Wait()
		}
		close(disk.release)
		synctest.Wait()
		if want := encodeRoster(c.roster); !bytes.Equal(disk.stored, want) {
			t.Errorf("stored %x, want %x", disk.stored, want)
		}
	})
}

// slowSeed is a store that looks, while it makes a seed, whether the cluster still answers.
type slowSeed struct {
	engine.Store
	cluster *Cluster
	answers chan bool
}

func (s *slowSeed) Seed() (engine.Seed, error) {
	done := make(chan struct{})
	go func() { s.cluster.Ready(); close(done) }()
	select {
	case <-done:
		s.answers <- true
	case <-time.After(5 * time.Second):
		s.answers <- false
	}
	return s.Store.Seed()
}

// A disk that hangs while a node begins to take a snapshot holds up neither gossip nor links.
func TestDiskHangsWhileSeeding(t *testing.T) {
	a := openNode(t, vfs.NewMem(), engine.DurableOne)
	ann := a.AddUser("ann")
	room := a.AddRoom("hall", ann)
	for _, body := range many("post", 20) {
		a.post(ann, room, body)
	}
	fixture := enginetest.New(t, "", storage.Options{})
	disk := &slowSeed{Store: fixture.Storage, answers: make(chan bool, snapshotTries)}
	b := startNode(t, fixture,
		func(c *Config) { c.Store, c.Join, c.snapshotAfter = disk, []string{a.cluster.Addr()}, 1 },
		func(c *engine.Config) { c.Store, disk.cluster = disk, c.Peers.(*Cluster) })
	if !<-disk.answers {
		t.Error("Cluster.mu is held while the disk is written to")
	}
	converge(t, a, b)
}

// smallDisk is a disk whose free space the test sets.
type smallDisk struct {
	vfs.FS
	free *atomic.Uint64
}

func (d smallDisk) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{AvailBytes: d.free.Load(), TotalBytes: 1 << 40}, nil
}

// TestFullDiskLeavesTraffic: a node whose disk is full sends people to the other node, and
// is ready again by itself. If nobody takes writes, both serve those who read.
func TestFullDiskLeavesTraffic(t *testing.T) {
	t.Parallel()
	disks := []smallDisk{{vfs.NewMem(), new(atomic.Uint64)}, {vfs.NewMem(), new(atomic.Uint64)}}
	set := func(first, second uint64) { disks[0].free.Store(first); disks[1].free.Store(second) }
	const full, ample = 1 << 20, 1 << 39
	set(ample, ample)
	a := openNode(t, disks[0], engine.DurableOne)
	b := openNode(t, disks[1], engine.DurableOne, a)
	eventually(t, "linked", linked(a, b))
	for _, x := range []struct {
		what          string
		first, second uint64
		a, b          bool
	}{
		{"one is full", full, ample, false, true},
		{"both are full", full, full, true, true},
		{"one has space again", ample, full, true, false},
		{"both have", ample, ample, true, true},
	} {
		set(x.first, x.second)
		eventually(t, x.what, func() bool { return a.Ready() == x.a && b.Ready() == x.b })
	}
}

func TestRepeatedLines(t *testing.T) {
	var r repeated
	begin := time.Unix(1e9, 0)
	if n, due := r.next(begin); n != 0 || !due {
		t.Error(n, due)
	}
	for range 1000 {
		if _, due := r.next(begin.Add(time.Second)); due {
			t.Fatal("logged again at once")
		}
	}
	if n, due := r.next(begin.Add(repeatEvery)); n != 1000 || !due {
		t.Error(n, due)
	}
}
