package erasure

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/storage"
)

// inFormat1 is simulate with an engine that has run without this feature. The test must call restart.
func inFormat1(t *testing.T, test func(*testing.T, *node)) {
	synctest.Test(t, func(t *testing.T) {
		n := &node{t: t}
		n.Node = enginetest.New(t, "", storage.Options{Now: n.now}).Start(engine.Config{Now: n.now})
		n.furnish()
		n.wantFormat(1, "before the test")
		test(t, n)
	})
}

func (n *node) wantFormat(want int, when string) {
	n.t.Helper()
	if got := n.Storage.Format(); got != want {
		n.t.Fatalf("%s: format %d, want %d", when, got, want)
	}
}

// deleteRoom deletes a new room with one message, which expires as soon as retention is enabled.
func (n *node) deleteRoom(name string) engine.ID {
	n.t.Helper()
	room := n.AddRoom(name, n.ann)
	n.post(room)
	_, err := rooms.DeleteRoom(n.t.Context(), n.Engine, n.ann, room)
	n.must(err)
	return room
}

// wantRetentionOff checks that owners cannot set a retention, and that a deleted room keeps its message.
func (n *node) wantRetentionOff() (deleted engine.ID) {
	n.t.Helper()
	_, err := n.keep(n.ann, n.room, time.Hour, true)
	wantCode(n.t, err, engine.CodeForbidden, "ask an administrator")
	deleted = n.deleteRoom("gone")
	n.sleep(2 * maxTick)
	n.want(deleted, 1, "while retention is off")
	if r := n.retention(); r.Enabled {
		n.t.Errorf("%+v", r)
	}
	return deleted
}

func (n *node) enable() {
	n.t.Helper()
	r, err := enableRetention(n.t.Context(), n.call(n.admin, ofServer), RetentionEnabling{Confirm: true})
	if err != nil || !r.Applied || !n.retention().Enabled {
		n.t.Fatalf("enable retention: %+v, %v", r, err)
	}
}

// The events of a switch, without origin and stamp.
func offEvent() *engine.Event {
	return &engine.Event{Kind: engine.KindRecordSet, Payload: &engine.RecordSet{Type: retentionOff.Name, Value: "true"}}
}

func formatEvent() *engine.Event {
	return &engine.Event{Kind: engine.KindExpired, Payload: &engine.Expired{}}
}

// receive applies events as the next ones of another node.
func (n *node) receive(origin engine.Origin, events ...*engine.Event) error {
	for _, e := range events {
		data, err := n.Storage.EncodePayload(e.Payload)
		if err != nil {
			return err
		}
		e.Origin, e.Seq = origin, n.Position().Seq(origin)+1
		e.Stamp, e.Data = n.Newest()+1, data
		if _, err := n.Apply(context.Background(), []*engine.Event{e}); err != nil {
			return err
		}
	}
	return nil
}

func TestNewInstallationHasFormat2(t *testing.T) {
	for name, peers := range map[string][]Member{"alone": nil, "with a member that is down": {awayPeer, leader}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := &node{t: t, peers: peers}
				n.Node = enginetest.New(t, "", storage.Options{Now: n.now})
				n.start()
				n.sleep(time.Minute)
				if events := n.Position().Behind(engine.Position{}); events != 1 {
					t.Fatalf("a store without accounts has %d events, want only its key", events)
				}
				n.furnish()
				n.wantFormat(2, "with accounts")
				n.setPeers()
				n.wantRetentionOff()
			})
		})
	}
}

func TestSwitchAtTheStart(t *testing.T) {
	for name, enable := range map[string]func(*node){
		"enable": (*node).enable,
		"set": func(n *node) {
			n.mustKeep(n.admin, ofServer, 1000*time.Hour)
			n.mustKeep(n.admin, ofServer, 0)
		},
		"set while another node switches": func(n *node) {
			n.mustKeep(n.admin, ofServer, 1000*time.Hour)
			n.must(n.receive(7, offEvent(), formatEvent()))
		},
	} {
		t.Run(name, func(t *testing.T) {
			inFormat1(t, func(t *testing.T, n *node) {
				n.restart(0)
				n.wantFormat(2, "when Start returns")
				before := n.Position()
				n.restart(0)
				if !n.Position().Equal(before) {
					t.Error("the second start has written events")
				}
				deleted := n.wantRetentionOff()
				enable(n)
				n.restart(0)
				n.sleep(2 * maxTick)
				n.want(deleted, 0, "with retention")
			})
		})
	}
}

func TestSwitchWaitsForMembers(t *testing.T) {
	inFormat1(t, func(t *testing.T, n *node) {
		n.setPeers(awayPeer, leader)
		n.restart(0)
		n.wantRetentionOff()
		_, err := n.keep(n.admin, n.room, time.Hour, true)
		wantCode(t, err, engine.CodeConflict, "away.example", "cluster leave --node z1")
		_, err = enableRetention(t.Context(), n.call(n.admin, ofServer), RetentionEnabling{Confirm: true})
		wantCode(t, err, engine.CodeConflict, "away.example")
		if r := n.retention(); r.StoreFormat != 1 || len(r.BlockedBy) != 1 || len(r.Rooms) != 0 {
			t.Fatalf("%+v", r)
		}
		n.setPeers(leader)
		n.sleep(expirerPoll)
		if r := n.retention(); r.StoreFormat != 2 || r.Enabled || len(r.BlockedBy) != 0 {
			t.Errorf("%+v", r)
		}
	})
}

// An administrator may be faster than the switch, also on a node that has received half of it.
func TestEnableBeforeTheSwitch(t *testing.T) {
	inFormat1(t, func(t *testing.T, n *node) {
		n.setPeers(awayPeer)
		n.restart(0)
		n.must(n.receive(7, offEvent()))
		n.setPeers()
		for _, in := range []RetentionEnabling{{}, {Confirm: true, DryRun: true}} {
			r, err := enableRetention(t.Context(), n.call(n.admin, ofServer), in)
			if err != nil || r != (RetentionResult{Enables: true}) || n.retention().Enabled {
				t.Errorf("%+v: %+v, %v", in, r, err)
			}
		}
		n.wantFormat(1, "after previews")
		n.enable()
		n.sleep(time.Minute)
		if !n.retention().Enabled {
			t.Error("the switch has turned retention off")
		}
	})
}

func TestSwitchOfAnotherNode(t *testing.T) {
	t.Run("only its record arrives", func(t *testing.T) {
		inFormat1(t, func(t *testing.T, n *node) {
			n.must(n.receive(7, offEvent()))
			n.restart(0)
			n.wantFormat(2, "after the start")
			n.wantRetentionOff()
		})
	})
	t.Run("at the same time", func(t *testing.T) {
		inFormat1(t, func(t *testing.T, n *node) {
			n.restart(0)
			n.must(n.receive(7, offEvent(), formatEvent()))
			n.wantRetentionOff()
			n.enable()
		})
	})
}

// lateEvents are peers whose events arrive only when the node catches up.
type lateEvents struct {
	stubPeers
	deliver atomic.Pointer[func() error]
}

func (l *lateEvents) Latest(context.Context) (engine.Position, bool) {
	if deliver := l.deliver.Swap(nil); deliver != nil {
		return engine.Position{}, (*deliver)() == nil
	}
	return engine.Position{}, true
}

func (n *node) receiveOnCatchUp(events ...*engine.Event) {
	peers := &lateEvents{}
	peers.deliver.Store(new(func() error { return n.receive(7, events...) }))
	n.cluster = peers
}

// A node from an old copy of its disk joins a cluster that has enabled retention since.
func TestStaleNodeLeavesRetentionOn(t *testing.T) {
	inFormat1(t, func(t *testing.T, n *node) {
		n.receiveOnCatchUp(formatEvent())
		n.restart(0)
		n.sleep(time.Minute)
		if r := n.retention(); !r.Enabled {
			t.Errorf("%+v", r)
		}
	})
}

func TestFormatArrivesBeforeTheRecord(t *testing.T) {
	t.Run("for the expirer", func(t *testing.T) {
		inFormat1(t, func(t *testing.T, n *node) {
			deleted := n.deleteRoom("early")
			n.must(n.receive(8, formatEvent()))
			n.receiveOnCatchUp(offEvent())
			n.restart(0)
			n.sleep(2 * maxTick)
			n.want(deleted, 1, "after catching up")
			n.wantRetentionOff()
		})
	})
	t.Run("for an owner", func(t *testing.T) {
		inFormat1(t, func(t *testing.T, n *node) {
			n.must(n.receive(8, formatEvent()))
			n.receiveOnCatchUp(offEvent())
			n.restart(0)
			n.wantRetentionOff()
		})
	})
}

// A store of format 1 can have retentions that are not in force.
func TestSwitchPutsNoRetentionInForce(t *testing.T) {
	short := setting{Admin: &policy{Keep: 600, Confirmed: 1}}
	for name, c := range map[string]struct {
		ofRoom bool
		format int
	}{"of a restored room": {true, 2}, "of the server": {false, 1}} {
		t.Run(name, func(t *testing.T) {
			inFormat1(t, func(t *testing.T, n *node) {
				n.post(n.room)
				owner := server
				if c.ofRoom {
					owner.Room = n.room
				}
				_, err := n.Update(t.Context(), func(u *engine.Update) error { return policies.Set(u, owner, "", short) })
				n.must(err)
				n.restart(0)
				n.sleep(2 * maxTick)
				n.wantFormat(c.format, "later")
				n.want(n.room, 1, "before an administrator has agreed")
				n.enable()
				n.sleep(2 * maxTick)
				n.want(n.room, 0, "with retention")
			})
		})
	}
}

// meteredDisk reports the free space that the test sets.
type meteredDisk struct {
	vfs.FS
	free atomic.Uint64
}

func (d *meteredDisk) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{AvailBytes: d.free.Load(), TotalBytes: 100 << 30}, nil
}

func TestSwitchOnAFullDisk(t *testing.T) {
	inFormat1(t, func(t *testing.T, n *node) {
		n.post(n.room)
		disk := &meteredDisk{FS: n.Options.FS}
		disk.free.Store(8 << 20) // enough to open the store, and less than its reserve
		n.Options.FS = disk
		n.restart(0)
		n.sleep(time.Minute)
		n.wantFormat(1, "on a full disk")
		n.want(n.room, 1, "on a full disk")
		disk.free.Store(50 << 30)
		n.sleep(2 * expirerRetry)
		n.wantFormat(2, "with free space")
		n.wantRetentionOff()
	})
}
