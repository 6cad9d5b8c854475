package calls

import (
	"cmp"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/klatch-chat/klatch/engine"
)

// A node that is behind would remove a new member, or lift another node's mute. So it catches up before it
// corrects LiveKit. Without a majority it cannot, yet a ban on the last node of a cluster must hold. It then
// enforces only changes that it has seen itself.

// maxTracks is twice what a page sends: microphone, camera, screen and its audio. All others receive each track.
const maxTracks = 8

// granted returns the level that a participant has in LiveKit.
func (p *participant) granted() level {
	if p.Permission.CanPublish {
		return speaker
	}
	return listener
}

// enforce sets the allowed level of the participants in some rooms, and makes LiveKit apply it.
func (s *service) enforce(prefix string, all map[engine.ID]presence, rooms []engine.ID) error {
	if differs, err := s.judge(all, rooms); !differs {
		return err
	}
	current := s.engine.CatchUp(s.ctx) && s.engine.Refusal() == nil
	_, err := s.judge(all, rooms)
	ctx, cancel := s.step()
	defer cancel()
	var requests errgroup.Group
	requests.SetLimit(maxRequests)
	for _, room := range rooms {
		for _, p := range all[room].participants {
			if p.allowed != p.granted() && (current || s.hasSeenChange(&p)) {
				requests.Go(func() error { return s.livekit.setLevel(ctx, prefix+room.String(), p.Identity, p.allowed) })
			}
		}
	}
	return cmp.Or(err, requests.Wait())
}

// hasSeenChange reports whether this node once gave a participant other rights than it does now.
func (s *service) hasSeenChange(p *participant) bool {
	if p.agreed != excluded {
		return p.allowed != p.agreed
	}
	return p.user().IsZero() || p.Node == s.engine.Store().Origin().String() && p.allowed < p.granted()
}

// judge sets the allowed levels, and reports whether any differs from LiveKit's. If rights cannot be read,
// the participant keeps their level.
func (s *service) judge(all map[engine.ID]presence, rooms []engine.ID) (differs bool, failure error) {
	admitted := map[engine.ID][]*participant{} // by user
	for _, room := range all {
		for i := range room.participants {
			p := &room.participants[i]
			admitted[p.user()] = append(admitted[p.user()], p)
		}
	}
	for _, list := range admitted {
		slices.SortFunc(list, func(a, b *participant) int { return byAdmission(*a, *b) })
	}
	for _, room := range rooms {
		direct, err := directCallOf(s.engine, room)
		failure = cmp.Or(failure, err)
		for i := range all[room].participants {
			p := &all[room].participants[i]
			may, err := rightsOf(s.engine, p.Session.Identity(), room)
			switch {
			case p.ended(s.engine) || direct.outdates(p.ticket) || len(p.Tracks) > maxTracks || slices.Index(admitted[p.user()], p) >= maxCalls:
				p.allowed = excluded
			case err != nil:
				p.allowed, failure = p.granted(), err
			default:
				p.allowed = may.level
			}
			if p.allowed == p.granted() {
				p.agreed = p.allowed
			} else {
				differs = true
			}
		}
	}
	return differs, failure
}
