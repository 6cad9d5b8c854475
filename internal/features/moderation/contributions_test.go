package moderation

import (
	"errors"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/references"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

func TestContributionsGoWithAnAccountsMessages(t *testing.T) {
	s := newServer(t)
	votes := engine.RecordType[bool]{Name: "test.vote", Owner: lifecycle.Message, Key: lifecycle.Key{lifecycle.Author}}
	references.Declare(s.Engine, lifecycle.List(votes))
	of, user := engine.RecordOwner{Room: s.room, Message: s.AddPost(s.bob, s.room, "hello").ID}, s.mallory.User
	_, err := s.Write(t.Context(), func(b *engine.Batch) error {
		return errors.Join(votes.SetIn(b, of, user.String(), true),
			b.Append(&engine.Event{Kind: engine.KindReacted, Room: s.room, User: user, Payload: &engine.Reacted{Message: of.Message, Emoji: "👍"}}))
	})
	s.must(err)
	for _, messages := range []bool{false, true} {
		s.must(deletion{User: user, Messages: messages}.run(t.Context(), s.Engine))
		voted, _, err1 := votes.Get(s.Store(), of, user.String())
		m, err2 := s.Store().Message(s.room, of.Message, engine.ID{})
		if s.must(errors.Join(err1, err2)); voted == messages || len(m.Reactions) > 0 == messages {
			t.Errorf("deleting messages: %t; the vote is there: %t; reactions: %v", messages, voted, m.Reactions)
		}
	}
}
