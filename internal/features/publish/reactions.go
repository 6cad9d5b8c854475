package publish

import "github.com/klatch-chat/klatch/engine"

// The search for a message's public reactions is bounded, and hides an emoji for which it gives up. It goes in order
// of ID, so the accounts of a raid come after those that were registered earlier.
const (
	maxReactionsRead = 500
	maxJudged        = 10 // users for each emoji
)

// reactions returns those of a message's reactions that a user has made whose messages are public. Anybody can say
// something with an emoji, but not with its count, so that includes everybody.
func (v *view) reactions(m *engine.Message) ([]engine.ReactionCount, error) {
	if len(m.Reactions) == 0 {
		return nil, nil
	}
	users, err := v.e.Store().ReactionUsers(m.Room, m.ID, maxReactionsRead)
	if err != nil {
		return nil, err
	}
	var public []engine.ReactionCount
	for _, reaction := range m.Reactions {
		shown, err := v.showsAnyAuthor(users[reaction.Emoji])
		if err != nil {
			return nil, err
		}
		if shown {
			public = append(public, reaction)
		}
	}
	return public, nil
}

func (v *view) showsAnyAuthor(users []engine.ID) (bool, error) {
	for _, user := range users[:min(len(users), maxJudged)] {
		shown, err := v.showsAuthor(user)
		if err != nil || shown {
			return shown, err
		}
	}
	return false, nil
}
