package admin

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features"
	"github.com/klatch-chat/klatch/internal/features/groups"
	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/internal/restore/roomcopy"
	"github.com/klatch-chat/klatch/storage"
)

// roomRestore sends a room of an unpacked backup to a node.
type roomRestore struct {
	node   *nodeSource
	store  *storage.Store // of the backup
	copy   roomcopy.Copy
	data   string // the directory with the unpacked contents
	wanted map[engine.FileHash]bool
	lacks  []storage.NeededFile // known only once the contents were read
	avatar engine.StoredFile
	sent   int
	oldest engine.Time // of the copied messages; zero: there is none

	authors map[engine.ID]int // how many messages each has in the copy
}

// unpackFiles finds the room's contents, and unpacks them to dir unless a stream has brought them.
func (r *roomRestore) unpackFiles(ctx context.Context, c *cli.Context, from, dir string) error {
	uses, err := r.copy.Files(r.store)
	for id, list := range uses {
		for _, f := range list {
			if r.wanted[f.Hash] = true; id == r.copy.Room {
				r.avatar = f
			}
		}
	}
	if err != nil || from == standardStream || len(r.wanted) == 0 {
		return err
	}
	r.data = dir
	u, err := unpack(ctx, c, from, dir, func(h engine.FileHash) bool { return r.wanted[h] })
	r.lacks = u.lacks
	return err
}

// run sends the contents before the events, so that no interruption leaves a message without its
// files. It also sends those that the node has: a sweep may be about to remove them.
func (r *roomRestore) run(ctx context.Context, c *cli.Context) (result roomResult, err error) {
	if _, refused := r.node.MakeRoom(ctx, r.copy.Name, func(func(*engine.Event) error) error { return nil }); refused != nil {
		if c.Bool("dry-run") {
			return result, refused
		}
		if result, err = r.repair(ctx); err != nil || !result.Repaired {
			err = errors.Join(refused, err)
		}
		return result, err
	}
	plan, err := r.prepare(ctx, c)
	if err != nil || c.Bool("dry-run") {
		return roomResult{RoomMade: control.RoomMade{Name: r.copy.Name}, Gains: plan.Gains}, err
	}
	types, with := slices.Clone(features.Records()), roomcopy.Options{Without: plan.Lapsed, Copied: map[engine.ID]engine.ID{}}
	for i, t := range types {
		types[i].NoCopy = t.NoCopy || c.Bool("without-groups") && groups.IsRoomRecord(t.Name)
	}
	for h := range r.wanted {
		if err := r.send(ctx, h); err != nil {
			return result, err
		}
	}
	made, err := r.node.MakeRoom(ctx, r.copy.Name, func(give func(*engine.Event) error) error {
		return r.copy.EventsWith(ctx, r.store, types, with, func(e *engine.Event) error {
			if e.Kind == engine.KindPosted {
				r.oldest = cmp.Or(r.oldest, e.Stamp.Time())
				r.authors[e.User]++
			}
			return give(e)
		})
	})
	if err == nil && plan.Replaces {
		err = r.replace(plan, made.Room, with.Copied)
	}
	return roomResult{RoomMade: made, Files: r.sent, Gains: plan.Gains}, err
}

// repair completes the room that has the name, if it is an earlier copy of the same room. Its
// messages exist already, so the node first says which contents they still need. An interrupted
// repair can be repeated.
func (r *roomRestore) repair(ctx context.Context) (result roomResult, err error) {
	created, err := r.store.RoomMade(r.copy.Room)
	if err != nil {
		return result, err
	}
	var done control.RoomRepaired
	request := control.RoomRepair{Name: r.copy.Name, Created: created.Std(), Avatar: r.avatar}
	if err := r.node.Post("/store/room?"+control.RepairParam, request, &done); err != nil || done.Room == "" {
		return result, err
	}
	needed, err := r.node.needed()
	if err != nil {
		return result, err
	}
	slices.Sort(needed)
	for h := range r.wanted {
		if _, ok := slices.BinarySearch(needed, hex.EncodeToString(h[:])); !ok || r.nodeHas(ctx, h) {
			delete(r.wanted, h)
		} else if err := r.send(ctx, h); err != nil {
			return result, err
		}
	}
	return roomResult{RoomMade: control.RoomMade{Room: done.Room, Name: r.copy.Name}, Files: r.sent, Repaired: done.Events+len(r.wanted) > 0}, nil
}

// send stores a content on the node, if the backup has it.
func (r *roomRestore) send(ctx context.Context, h engine.FileHash) error {
	sent, err := sendUnpacked(ctx, r.node.Client, r.data, h)
	if err != nil {
		return fmt.Errorf("send the room's files to the node: %w", err)
	}
	if sent {
		r.sent++
	}
	return nil
}

// nodeHas reports whether the node can serve a content undamaged.
func (r *roomRestore) nodeHas(ctx context.Context, h engine.FileHash) bool {
	content, err := r.node.open(ctx, h)
	if err != nil {
		return false
	}
	sum := sha256.New()
	_, err = io.Copy(sum, content)
	return errors.Join(err, content.Close()) == nil && engine.FileHash(sum.Sum(nil)) == h
}
