package moderation

import (
	"maps"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/bans"
	"github.com/klatch-chat/klatch/internal/features/references"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

func (s *server) done(_ engine.Receipt, err error) {
	s.t.Helper()
	s.must(err)
}

// reportedPost returns a new message that bob has reported, with the longest reason.
func (s *server) reportedPost(author *engine.Identity) engine.Message {
	feature.WatchWithdrawals(s.Engine, Feature)
	references.Declare(s.Engine, Feature.Records)
	m := s.AddPost(author, s.room, strings.Repeat("<", maxQuote))
	_, err := report(s.t.Context(), s.call(s.bob, m), NewReport{strings.Repeat("<", maxReason)})
	s.must(err)
	return m
}

func TestReportStaysUntilItIsHandled(t *testing.T) {
	ctx := t.Context()
	for name, act := range map[string]func(*server, engine.Message){
		"the author deletes the message": func(s *server, m engine.Message) { s.done(s.Delete(ctx, s.ann, m.Room, m.ID)) },
		"the author deletes the room": func(s *server, m engine.Message) {
			s.reportedPost(s.mallory) // which the owner may handle in this way
			s.done(rooms.DeleteRoom(ctx, s.Engine, s.ann, m.Room))
		},
		"the reporter is deleted": func(s *server, _ engine.Message) { s.done(accounts.DeleteAccount(ctx, s.Engine, s.admin, s.bob.User)) },
	} {
		t.Run(name, func(t *testing.T) {
			s := newServer(t)
			m := s.reportedPost(s.ann)
			act(s, m)
			s.must(references.RemoveDangling(ctx, s.Engine))
			got := s.reports(s.admin)
			if len(got) != 1 || got[0].Message.User != m.User || got[0].Message.Body+got[0].Reports[0].Body != m.Body || got[0].Reports[0].By != s.bob.User {
				t.Fatalf("the administrator sees %+v", got)
			}
			for _, who := range []*engine.Identity{s.ann, s.mallory} {
				if _, err := dismiss(ctx, s.call(who, m), feature.None{}); err == nil || len(s.reports(who)) > 0 {
					t.Errorf("the author or a member dismisses it (%v), or sees %+v", err, s.reports(who))
				}
			}
			_, err := dismiss(ctx, s.call(s.admin, m), feature.None{})
			if left, _ := allReports(s.Store()); err != nil || len(left) > 0 {
				t.Errorf("after dismissing (%v): %+v", err, left)
			}
		})
	}
}

func TestModeratorHandlesReports(t *testing.T) {
	s := newServer(t)
	withdrawn, removed := s.reportedPost(s.mallory), s.reportedPost(s.mallory)
	s.done(s.Delete(t.Context(), s.mallory, s.room, withdrawn.ID))
	s.done(s.Delete(t.Context(), s.ann, s.room, removed.ID))
	quotes := map[engine.ID]string{}
	for _, item := range s.reports(s.ann) {
		quotes[item.Message.ID] = item.Message.Body + item.Reports[0].Body
		_, err := dismiss(t.Context(), s.call(s.ann, item.Message), feature.None{})
		s.must(err)
	}
	if want := (map[engine.ID]string{withdrawn.ID: withdrawn.Body, removed.ID: ""}); !maps.Equal(quotes, want) {
		t.Errorf("the moderator sees %q, want %q", quotes, want)
	}
	if got := s.reports(s.ann); len(got) > 0 {
		t.Errorf("after dismissing: %+v", got)
	}
}

// Otherwise accounts that delete themselves could fill the list.
func TestBanClosesReportsOfADeletedAccount(t *testing.T) {
	s := newServer(t)
	s.reportedPost(s.ann)
	s.done(accounts.DeleteAccount(t.Context(), s.Engine, s.admin, s.bob.User))
	s.done(bans.Ban(t.Context(), s.Engine, s.admin, engine.Ban{User: s.bob.User}))
	if got := s.reports(s.admin); len(got) > 0 {
		t.Errorf("open: %+v", got)
	}
}

func TestPurgeRemovesReports(t *testing.T) {
	s := newServer(t)
	s.reportedPost(s.ann)
	_, err := banAndPurge(t.Context(), s.call(s.admin, engine.Message{}), BanAndPurge{User: "bob"})
	s.must(err)
	s.done(bans.Unban(t.Context(), s.Engine, s.admin, engine.Ban{User: s.bob.User}))
	if got := s.reports(s.admin); len(got) > 0 {
		t.Errorf("lifting the ban has restored %+v", got)
	}
}

func TestQuotationsExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newServer(t)
		deleted, edited := s.reportedPost(s.mallory), s.reportedPost(s.mallory)
		s.done(s.Delete(t.Context(), s.mallory, s.room, deleted.ID))
		_, _, err := s.Edit(t.Context(), s.mallory, s.room, edited.ID, "hello")
		s.must(err)
		for i, wait := range []time.Duration{quoteLifetime - time.Hour, time.Hour} {
			s.Stop()
			time.Sleep(wait)
			s.Start(engine.Config{})
			list := s.reports(engine.TheOperator)
			if s.must(removeOldQuotes(t.Context(), s.Engine)); len(s.reports(engine.TheOperator)) != 2 {
				t.Fatalf("round %d: a report is gone", i)
			}
			for _, item := range list {
				stored, _, err := reportRef{s.room, item.Message.ID, s.bob.User}.read(s.Store())
				if want := []string{deleted.Body, ""}[i]; err != nil || item.Reports[0].Body != want || stored.Body != want {
					t.Errorf("round %d: shown %q, stored %q (%v)", i, item.Reports[0].Body, stored.Body, err)
				}
			}
		}
		if p, err := s.Store().Record(s.room, edited.ID, reports.Name, s.bob.User.String()); err != nil || !Reporter(&p).IsZero() {
			t.Errorf("webhooks would take the change for a new report (%v)", err)
		}
	})
}
