package notify

import (
	"context"
	"math"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/polls"
)

// fewReminded is the most people who count as named by a reminder. More are paced like @room.
const fewReminded = 100

// reminderCandidates is Candidates for a reminder of an ask.
func (r *Rule) reminderCandidates(ev *engine.Event, message engine.ID) (News, Audience, error) {
	n := News{Room: ev.Room, Message: message, At: ev.Stamp.Time(), Repeat: true}
	s, err := r.Load(n)
	if err != nil || s == nil || s.ask == nil || !s.ask.IsPending() {
		return n, Audience{}, err
	}
	n.Thread = s.Content.ReplyTo
	n.ThreadOnly = s.Content.ThreadOnly
	n.Urgent = s.ask.IsUrgent()

	a := Audience{Users: s.ask.Missing(engine.ID{}, math.MaxInt)}
	if len(a.Users) <= fewReminded {
		a.named = a.Users
	} else {
		a.crowd = a.Users
	}
	return n, a, nil
}

// decideRepeat is Decide for a reminder of an ask. Only an answer ends it: reading does not.
func (r *Rule) decideRepeat(s *Subject, user engine.ID) (Reason, error) {
	if s.ask == nil || !s.ask.Owes(user) {
		return "", nil
	}
	e := r.engine
	role, err := e.Store().Role(s.Room, user)
	if err != nil || role == engine.RoleNone || e.Refuses(&engine.Identity{User: user}) {
		return "", err
	}
	blocked, err := e.BlocksOf(user)
	if err != nil || blocked.Has(s.Content.User) {
		return "", err
	}
	if s.Urgent {
		allowed, err := allowsUrgent(e, user, s.Room)
		if err != nil {
			return "", err
		}
		if allowed {
			return Urgent, nil
		}
	}
	paused, err := r.isPaused(s, user)
	if err != nil || paused {
		return "", err
	}
	wanted, err := wishOf(e, user, s.InRoom)
	if err != nil || wanted.muted || wanted.level == levelNothing {
		return "", err
	}
	return Mention, nil
}

// isPaged reports whether a user learns of a new message from its first reminder.
func (s *Subject) isPaged(user engine.ID) bool {
	return !s.Reminder && s.ask != nil && s.ask.IsUrgent() && s.ask.Asks(user)
}

// withoutPaged leaves out the users of isPaged, so that their page does not wait behind the post's delay.
func (r *Rule) withoutPaged(n News, users []engine.ID) ([]engine.ID, error) {
	s, err := r.Load(n)
	if err != nil || s == nil {
		return nil, err
	}
	return slices.DeleteFunc(users, s.isPaged), nil
}

func allowsUrgent(e *engine.Engine, user, room engine.ID) (bool, error) {
	allowed, _, err := urgents.Get(e.Store(), ofUser(user), room.String())
	return allowed, err
}

const (
	maxPreviewed  = 250 // people whose settings a preview reads
	maxQuietNamed = polls.MaxPaged
	maxNamesBytes = 4 << 10
)

var previewParams = []feature.Parameter{
	{Name: "names", Key: "asked_names", Schema: "type=string,maxLength=4096", Description: "The names that the message mentions, without @, separated by commas"},
	{Name: "urgent", Schema: "type=boolean,default=false", Description: "The ask is urgent"},
}

// AskPreview says whom an ask would reach.
type AskPreview struct {
	Asked int `json:"asked" schema:"minimum=0"`
	// Quiet is how many of them quiet hours or a pause keep it from now. It is 0 if more than 250 are asked.
	Quiet      int           `json:"quiet" schema:"minimum=0"`
	QuietUsers []engine.User `json:"quiet_users"` // at most 20 of those
	// NoUrgent says that the caller may not send urgent messages.
	NoUrgent bool `json:"no_urgent,omitempty"`
}

// previewAsk shows neither blocks nor mutes, which are private.
func previewAsk(_ context.Context, c *feature.Call, _ feature.None) (AskPreview, error) {
	e := c.Engine
	if _, err := e.Authorize(c.Who, c.Room, engine.RightReply); err != nil {
		return AskPreview{}, err
	}
	urgent, err := feature.BoolParameter(c.Query, "urgent")
	if err != nil {
		return AskPreview{}, err
	}
	names := c.Query.Get("names")
	if len(names) > maxNamesBytes {
		return AskPreview{}, feature.Invalid("names", "too_long", "names may have 4,096 bytes: mention a group instead")
	}
	people, err := polls.WouldAsk(e, c.Who, c.Room, "@"+strings.ReplaceAll(names, ",", " @"))
	if err != nil {
		return AskPreview{}, err
	}
	mayPage, err := e.Has(e.Store(), c.Who, engine.PermitSendUrgent)
	if err != nil {
		return AskPreview{}, err
	}
	var quiet []engine.ID
	if len(people) <= maxPreviewed {
		quiet, err = quietAmong(e, people, c.Room, urgent && mayPage)
		if err != nil {
			return AskPreview{}, err
		}
	}
	named, err := e.UsersIn(c.Who, c.Room, quiet[:min(len(quiet), maxQuietNamed)])
	if err != nil {
		return AskPreview{}, err
	}
	return AskPreview{Asked: len(people), Quiet: len(quiet), QuietUsers: append([]engine.User{}, named...), NoUrgent: !mayPage}, nil
}

// quietAmong returns the people whom quiet hours or a pause keep a message from now.
func quietAmong(e *engine.Engine, people []engine.ID, room engine.ID, urgent bool) ([]engine.ID, error) {
	var quiet []engine.ID
	for _, user := range people {
		causes, err := SilencedBy(e, user)
		if err != nil {
			return nil, err
		}
		if len(causes) == 0 || causes[0] == "level" {
			continue
		}
		allowed, err := allowsUrgent(e, user, room)
		if err != nil {
			return nil, err
		}
		if !urgent || !allowed {
			quiet = append(quiet, user)
		}
	}
	return quiet, nil
}
