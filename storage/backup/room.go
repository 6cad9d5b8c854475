package backup

import (
	"context"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/restore/roomcopy"
	"github.com/klatch-chat/klatch/storage"
)

// RoomCopy says how to copy a room. See "One room" in the package comment.
type RoomCopy struct {
	Room   engine.ID
	Name   string        // of the copy
	Origin engine.Origin // of the copy's events; no node has it
	Now    func() time.Time
}

// Events calls give for each event of the copy, in order. s is the store of a backup.
//
// The copy has the room's own records, and users' records whose key begins with its ID. klatch admin restore
// knows the features, and also copies other records that refer to the room.
func (c RoomCopy) Events(ctx context.Context, s *storage.Store, give func(*engine.Event) error) error {
	return roomcopy.Copy(c).Events(ctx, s, engine.OwnRecords, give)
}

// Files returns the contents that the copy needs, by the ID of their message in the backup. The avatar
// has the ID of the room.
func (c RoomCopy) Files(s *storage.Store) (map[engine.ID][]engine.StoredFile, error) {
	return roomcopy.Copy(c).Files(s)
}
