package realtime

import (
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// What a moderator of the server and a newcomer may do follows from a call's class, and from the outcomes of the
// callers next to them on the ladder. So a new call needs nothing here.

// Variants of calls that separate the ranks.
const (
	makePrivate = "to make it private"
	ofPeer      = "of a server moderator"
	ofBot       = "of a bot"
	ofNetwork   = "of a network"
	ofNewcomer  = "of a newcomer"
	wasReported = "that was reported"
)

// notForNewcomers are calls that members may make, and newcomers may not.
var notForNewcomers = []string{"POST /api/v1/rooms", "POST /api/v1/rooms/direct"}

func (s *scene) makeNewcomer(a account) {
	_, err := s.engine.Write(testContext(s.t), func(b *engine.Batch) error { return b.MakeNewcomer(a.ID) })
	noError(s.t, err)
}

// rankedVictim returns a new account with the rank that a row's variant names.
func (s *scene) rankedVictim(p permission) account {
	if p.variant == ofBot {
		return s.bot(s.t)
	}
	victim := s.register(s.fresh("victim"))
	switch p.variant {
	case ofPeer:
		s.serverRole(victim, "moderator")
	case ofNewcomer:
		s.makeNewcomer(victim)
	}
	return victim
}

// moderatorMay reports whether a moderator of the server who is not in the room succeeds.
func (p permission) moderatorMay(kind int) bool {
	may := func(who string) bool { return succeeds(p.cells[who][kind]) }
	hidden := p.inRoom() && roomKinds[kind] != "public"
	switch {
	case slices.Contains([]string{makePrivate, ofPeer, ofBot, ofNetwork}, p.variant):
		return false
	case strings.HasSuffix(p.target, "/admin/bans/purge"):
		return p.variant == ofNewcomer
	case p.variant == wasReported:
		return may("administrator")
	case p.is(feature.Moderate, feature.ModerateRead):
		return may("administrator") && !hidden
	case may("stranger"):
		return true
	case p.inRoom(): // the rank stands in for the role moderator
		return !hidden && may("moderator") && may("administrator")
	}
	return false
}

// newcomerMustFail reports whether a newcomer is refused: at least whenever a member is.
func (p permission) newcomerMustFail(kind int) bool {
	return !succeeds(p.cells["member"][kind]) || slices.Contains(notForNewcomers, p.name())
}

// newcomerMustSucceed reports whether a newcomer can do as a member does: read, and post for the first time.
func (p permission) newcomerMustSucceed(kind int) bool {
	posts := p.name() == "POST /api/v1/rooms/{room}/messages" || p.name() == typePost
	return succeeds(p.cells["member"][kind]) && (posts || p.is(feature.AnyToken, feature.RoomRead, feature.WideRead))
}
