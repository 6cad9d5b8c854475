package cluster

import (
	"flag"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/storage"
)

var catchUpEvents = flag.Int("cluster.events", 100_000, "events of lag in BenchmarkCatchUp")

// BenchmarkCatchUp takes a node through a lag, on the disk: by the log, and by a
// snapshot; and, to compare, appends the same events to a lone node in large
// batches. One iteration is one lag.
func BenchmarkCatchUp(b *testing.B) {
	first := openStore(b, vfs.Default)
	n := uint64(*catchUpEvents)
	bulkAppend(b, first, n)
	b.Run("append", func(b *testing.B) {
		for b.Loop() {
			st := openStore(b, vfs.Default)
			begun := time.Now()
			bulkAppend(b, st, n)
			report(b, n, begun)
		}
	})
	b.Run("log", func(b *testing.B) { benchmarkCatchUp(b, first, n, math.MaxUint64) })
	b.Run("snapshot", func(b *testing.B) { benchmarkCatchUp(b, first, n, 1) })
}

func report(b *testing.B, n uint64, begun time.Time) {
	b.ReportMetric(float64(n)/time.Since(begun).Seconds(), "events/s")
}

func benchmarkCatchUp(b *testing.B, first *enginetest.Node, n, snapshotAfter uint64) {
	origin := benchOrigin
	for b.Loop() {
		from := startNode(b, first, func(c *Config) { c.Logger = nil })
		begun := time.Now()
		to := startNode(b, openStore(b, vfs.Default), func(c *Config) {
			c.Join, c.snapshotAfter, c.Logger = []string{from.cluster.Addr()}, snapshotAfter, nil
		})
		eventually(b, "caught up", func() bool { return to.store.Position().Seq(origin) >= n })
		report(b, n, begun)
		to.Stop()
		from.Stop()
	}
}

const benchOrigin = engine.Origin(42)

func openStore(b *testing.B, disk vfs.FS) *enginetest.Node {
	b.Helper()
	return enginetest.New(b, b.TempDir(), storage.Options{Memory: 256 << 20, FS: disk})
}

// bulkAppend applies posts of one origin, 2,000 in a batch, several batches under way.
func bulkAppend(b *testing.B, to *enginetest.Node, n uint64) {
	e, st := to.Start(engine.Config{}), to.Storage
	defer e.Engine.Close() // the store stays open
	room := engine.MakeID(1, benchOrigin)
	places := make(chan struct{}, applying)
	stamp := engine.StampAt(time.Now())
	const batch = 2000
	for from := uint64(0); from < n; from += batch {
		evs := make([]*engine.Event, 0, batch)
		for i := range min(batch, n-from) {
			evs = append(evs, benchPost(b, st, room, from+i, stamp))
		}
		places <- struct{}{}
		err := e.ApplyAsync(evs, func(_ engine.Position, err error) {
			if err != nil {
				b.Error(err)
			}
			<-places
		})
		if err != nil {
			b.Fatal(err)
		}
	}
	for range applying {
		places <- struct{}{}
	}
}

func benchPost(b *testing.B, st *storage.Store, room engine.ID, i uint64, stamp engine.Stamp) *engine.Event {
	ev := &engine.Event{Origin: benchOrigin, Seq: i + 1, Stamp: stamp + engine.Stamp(i), Kind: engine.KindPosted, Room: room, User: room,
		Payload: &engine.Posted{Body: fmt.Sprintf("message %d of a long conversation about nothing in particular", i)}}
	data, err := st.EncodePayload(ev.Payload)
	if err != nil {
		b.Fatal(err)
	}
	ev.Data = data
	return ev
}
