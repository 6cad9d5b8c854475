package references_test

import (
	"errors"
	"fmt"
	"strconv"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features"
	"github.com/klatch-chat/klatch/internal/features/references"
	"github.com/klatch-chat/klatch/internal/lifecycle"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/storage"
)

// BenchmarkScans has 10,000 users with 10 records about a room each, and 20 messages with a record by each user.
func BenchmarkScans(b *testing.B) {
	n := enginetest.New(b, "", storage.Options{Memory: 256 << 20}).Start(engine.Config{})
	levels := engine.RecordType[int]{Name: "level", Owner: lifecycle.User, Key: lifecycle.Key{lifecycle.Room}, Personal: true}
	votes := engine.RecordType[int]{Name: "vote", Owner: lifecycle.Message, Key: lifecycle.Key{lifecycle.Author}, Personal: true}
	references.Declare(n.Engine, append(features.Records(), lifecycle.List(levels, votes)...))
	ann := n.AddUser("ann")
	room := n.AddRoom("hall", ann)
	for i := range 20 {
		of := engine.RecordOwner{Room: room, Message: n.AddPost(ann, room, "?").ID}
		_, err := n.Write(b.Context(), func(batch *engine.Batch) (err error) {
			for j := range 10_000 {
				user := engine.DerivedID("user", strconv.Itoa(j))
				err = errors.Join(err, votes.SetIn(batch, of, user.String(), 1), levels.SetIn(batch, engine.OfUser(user), fmt.Sprint(room, "/", i/2), 1))
			}
			return err
		})
		must(b, err)
	}
	for name, scan := range map[string]func() error{
		"RemoveDangling": func() error { return references.RemoveDangling(b.Context(), n.Engine) },
		"RemoveAuthored": func() error { return references.RemoveAuthored(b.Context(), n.Engine, ann.User, engine.ID{}) },
		"Personal":       func() error { _, err := references.Personal(b.Context(), n.Engine, ann.User); return err },
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				must(b, scan())
			}
		})
	}
}
