package moderation

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/storage"
)

// TestDeletionsFinish restarts the node before it has worked on the jobs.
func TestDeletionsFinish(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newServer(t)
		direct, _, err := rooms.DirectRoom(t.Context(), s.Engine, s.mallory, []engine.ID{s.bob.User})
		s.must(err)
		public, private, kept := s.AddPost(s.mallory, s.room, "one"), s.AddPost(s.mallory, direct.ID, "two"), s.AddPost(s.bob, s.room, "three")
		for range 2 {
			_, err = accounts.DeleteAccountAndMessages(t.Context(), s.Engine, s.admin, s.mallory.User)
			s.must(err)
			for _, who := range []*engine.Identity{s.mallory, s.bob} {
				_, err = accounts.DeleteAccount(t.Context(), s.Engine, s.admin, who.User)
				s.must(err)
			}
		}
		if _, err := accounts.DeleteAccountAndMessages(t.Context(), s.Engine, s.admin, s.admin.User); err == nil {
			t.Error("the last administrator was deleted")
		}
		s.Stop()
		s.Start(engine.Config{})

		stop := StartPurger(s.Engine, slog.Default())
		defer func() { s.must(stop()) }()
		time.Sleep(2 * startDelay)
		if jobs, _ := deletions.List(s.Store(), engine.RecordOwner{}); !s.deleted(public) || !s.deleted(private) || s.deleted(kept) || len(jobs) != 2 {
			t.Errorf("deleted: %v, %v and %v; jobs: %v", s.deleted(public), s.deleted(private), s.deleted(kept), jobs)
		}
		time.Sleep(jobLifetime)
		if jobs, _ := deletions.List(s.Store(), engine.RecordOwner{}); s.deleted(kept) || len(jobs) != 0 {
			t.Errorf("a day later: deleted: %v; jobs: %v", s.deleted(kept), jobs)
		}

		_, err = accounts.DeleteAccountAndMessages(t.Context(), s.Engine, s.admin, s.bob.User)
		s.must(err)
		time.Sleep(2 * startDelay)
		if !s.deleted(kept) {
			t.Error("the message of an account that was already deleted is still there")
		}
	})
}

// dyingStore takes no more writes once a user is deleted.
type dyingStore struct {
	*storage.Store
	user engine.ID
}

func (s dyingStore) Begin() (engine.Tx, error) {
	if st, _ := s.Standing(s.user); st.Deleted {
		return nil, engine.ErrUnavailable
	}
	return s.Store.Begin()
}

func TestInterruptedDeletionEndsMemberships(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newServer(t)
		s.Stop()
		s.Start(engine.Config{Store: dyingStore{s.OpenStore(), s.bob.User}})
		if _, err := accounts.DeleteAccount(t.Context(), s.Engine, s.admin, s.bob.User); err == nil {
			t.Error("the deletion was not interrupted")
		}
		s.Stop()
		s.Start(engine.Config{})
		before, err := s.Store().RoomsOf(s.bob.User, engine.ID{}, 10)
		s.must(err)

		stop := StartPurger(s.Engine, slog.Default())
		time.Sleep(2 * startDelay)
		s.must(stop())
		if after, err := s.Store().RoomsOf(s.bob.User, engine.ID{}, 10); err != nil || len(before) == 0 || len(after) != 0 {
			t.Errorf("memberships: %v, then %v, %v", before, after, err)
		}
	})
}
