package moderation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

const (
	maxSlowMode = 6 * 60 * 60 // seconds
)

var (
	// banReasons belong to the banned user, by room, so that they are erased with the account.
	banReasons = engine.RecordType[string]{Name: "user.ban_reason", Owner: lifecycle.User, Key: lifecycle.Key{lifecycle.Room}}
)

// RulesChange lists the rules of a room to change.
type RulesChange struct {
	// Announcement lets only moderators, administrators and bots post and edit. All members can react.
	Announcement *bool `json:"announcement,omitempty" flag:"announcement" usage:"only moderators, administrators and bots post"`
	// ThreadReplies lets the members of an announcement room post replies with thread_only, which mention at most 20 people.
	ThreadReplies *bool `json:"thread_replies,omitempty" flag:"thread-replies" usage:"members may reply in the threads of an announcement room"`
	// SlowMode is how many seconds a member must wait between posts; 0: none. Moderators, administrators and bots do not wait.
	SlowMode *int `json:"slow_mode_s,omitempty" schema:"minimum=0,maximum=21600" flag:"slow-mode" usage:"the TIME that a member must wait between posts, at most 6h; 0: none"`
	// MembersManage lets members who may post also add people, pin and set the topic. App mode ignores it.
	MembersManage *bool `json:"members_manage,omitempty" flag:"members-manage" usage:"members may add people, pin and set the topic"`
}

// Rules is the rules of a room.
type Rules struct {
	Announcement bool `json:"announcement"`
	SlowMode     int  `json:"slow_mode_s" schema:"minimum=0"`

	MembersManage bool `json:"members_manage,omitempty"`
	ThreadReplies bool `json:"thread_replies,omitempty"` // absent unless it is an announcement room
}

// Fields implements feature.Details.
func (r *Rules) Fields(string) []string {
	fields := []string{"announcement", strconv.FormatBool(r.Announcement), "slow mode", (time.Duration(r.SlowMode) * time.Second).String()}
	if r.MembersManage {
		fields = append(fields, "members manage", "true")
	}
	if r.ThreadReplies {
		fields = append(fields, "thread replies", "true")
	}
	return fields
}

func setRules(ctx context.Context, c *feature.Call, in RulesChange) (Rules, error) {
	if err := authorize(c, engine.RightChange); err != nil {
		return Rules{}, err
	}
	if in.SlowMode != nil && (*in.SlowMode < 0 || *in.SlowMode > maxSlowMode) {
		return Rules{}, feature.Invalid("slow_mode_s", "malformed", fmt.Sprintf("slow mode can be 0 to %d seconds, which is 6 hours", maxSlowMode))
	}
	rules := map[string]int{}
	if in.SlowMode != nil {
		rules[engine.RuleSlowMode] = *in.SlowMode
	}
	if in.Announcement != nil {
		rules[engine.RuleAnnouncement] = map[bool]int{true: 1}[*in.Announcement]
	}
	if in.ThreadReplies != nil {
		if err := c.Engine.RequireLevel(engine.LevelV09); err != nil {
			return Rules{}, err
		}
		rules[engine.RuleThreadReplies] = map[bool]int{true: 1}[*in.ThreadReplies]
	}
	if in.MembersManage != nil {
		rules[rooms.RuleMembersManage] = map[bool]int{true: 1}[*in.MembersManage]
	}
	if rules[engine.RuleSlowMode]+rules[engine.RuleAnnouncement] > 0 {
		rules[engine.RuleAny] = 1
	}
	err := c.Update(ctx, func(u *engine.Update) (err error) {
		for _, key := range slices.Sorted(maps.Keys(rules)) { // RuleAny is first
			err = errors.Join(err, setRule(u, c.Room, key, rules[key]))
		}
		return err
	})
	if err != nil {
		return Rules{}, err
	}
	room, err := c.Engine.Store().Room(c.Room)
	manage, err2 := rooms.MembersManage(c.Engine, c.Room)
	return Rules{room.Announcement, room.SlowMode, manage, room.ThreadReplies}, cmp.Or(err, err2)
}

func setRule(u *engine.Update, room engine.ID, key string, value int) error {
	if old, _, err := engine.RoomRules.Get(u, engine.RecordOwner{Room: room}, key); err != nil || old == value {
		return err
	}
	return engine.RoomRules.Set(u, engine.RecordOwner{Room: room}, key, value)
}

// NewRoomBan is a ban from a room. A second ban of a user replaces its reason.
type NewRoomBan struct {
	User   string `json:"user" schema:"Ref" arg:"USER"`
	Reason string `json:"reason,omitempty" schema:"maxLength=300" flag:"reason" usage:"TEXT for the room's moderators"`
	// DeleteMessages also deletes all the user's messages and reactions in the room, a large number of them in the background.
	// A moderator of the server who has no role in the room may do that only to a newcomer.
	DeleteMessages bool `json:"delete_messages,omitempty" flag:"delete-messages" usage:"also delete all their messages and reactions in the room"`
}

func ban(ctx context.Context, c *feature.Call, in NewRoomBan) (none feature.None, err error) {
	if err := authorize(c, engine.RightRemove); err != nil {
		return none, err
	}
	reason, err := cleanReason(in.Reason)
	if err != nil {
		return none, err
	}
	user, err := findUser(c, in.User)
	if err != nil {
		return none, err
	}
	role, err := c.Engine.Store().Role(c.Room, user.ID)
	if user.ID == c.Who.User {
		err = &engine.Error{Code: engine.CodeConflict, Message: "you cannot ban yourself: leave the room instead"}
	} else if err == nil && (role > engine.RoleMember || user.Staff()) {
		err = authorize(c, engine.RightPromote)
	}
	if err != nil {
		return none, err
	}
	job, room := purgeJob{User: user.ID, Room: c.Room, By: c.Who.User}, engine.RecordOwner{Room: c.Room}
	if in.DeleteMessages {
		if err := mayPurgeRoom(c, user.ID); err != nil {
			return none, err
		}
		if err := job.admit(c); err != nil {
			return none, err
		}
	}
	err = c.Update(ctx, func(u *engine.Update) error {
		at := u.Now()
		_, banned, err1 := engine.RoomBans.Get(u, room, user.ID.String())
		changed, err2 := setReason(u, c.Room, user.ID, reason)
		err := cmp.Or(err1, err2)
		if err == nil {
			err = setRule(u, c.Room, engine.RuleAny, 1)
		}
		if err == nil && (!banned || changed || in.DeleteMessages) {
			err = engine.RoomBans.Set(u, room, user.ID.String(), engine.RoomBanRecord{By: c.Who.User, At: at})
		}
		if err == nil && in.DeleteMessages {
			job.Ban = at
			err = newPurgeOrder(c, job).place(u)
		}
		if err != nil {
			return err
		}
		return u.RemoveMember(c.Room, user.ID, c.Who.User)
	})
	if errors.Is(err, engine.ErrRecordLimit) {
		err = &engine.Error{Code: engine.CodeConflict, Message: fmt.Sprintf("a room may have %d bans: lift one first, or make the room private", engine.RoomBans.Limit)}
	}
	if err == nil && in.DeleteMessages {
		_, err = carryOut(ctx, c, newPurgeOrder(c, job))
	}
	return none, err
}

// setReason stores the reason of a ban, or removes it if it is empty.
func setReason(u *engine.Update, room, user engine.ID, reason string) (changed bool, err error) {
	owner := engine.RecordOwner{User: user}
	old, _, err := banReasons.Get(u, owner, room.String())
	switch {
	case err != nil || old == reason:
		return false, err
	case reason == "":
		return true, banReasons.Remove(u, owner, room.String())
	}
	if err = banReasons.Set(u, owner, room.String(), reason); errors.Is(err, engine.ErrNotFound) {
		return false, nil // the account is deleted
	}
	return true, err
}

// RoomUnban names the user whose ban to lift. They do not become a member again.
type RoomUnban struct {
	User string `json:"user" schema:"Ref" arg:"USER"`
}

func unban(ctx context.Context, c *feature.Call, in RoomUnban) (feature.None, error) {
	return liftBan(ctx, c, func() (engine.User, error) { return findUser(c, in.User) })
}

func removeBan(ctx context.Context, c *feature.Call, _ feature.None) (feature.None, error) {
	return liftBan(ctx, c, func() (engine.User, error) { return c.Engine.FindInvitee(c.Who, c.Path["user"]) })
}

func liftBan(ctx context.Context, c *feature.Call, find func() (engine.User, error)) (none feature.None, err error) {
	if err := authorize(c, engine.RightRemove); err != nil {
		return none, err
	}
	user, err := find()
	if err != nil {
		return none, err
	}
	return none, c.Update(ctx, func(u *engine.Update) error {
		job := purgeJob{User: user.ID, Room: c.Room}
		_, err := setReason(u, c.Room, user.ID, "")
		return errors.Join(err, engine.RoomBans.Remove(u, engine.RecordOwner{Room: c.Room}, user.ID.String()), purgeJobs.Remove(u, engine.RecordOwner{}, job.key()))
	})
}

// RoomBan keeps a user out of a room. They can still read a public one.
type RoomBan struct {
	User   engine.User `json:"user"`
	Reason string      `json:"reason,omitempty"`
	By     engine.ID   `json:"by,omitzero"` // absent for the operator
	At     engine.Time `json:"at"`
}

// RoomBanList is all bans from a room, newest first.
type RoomBanList struct {
	Items []RoomBan `json:"items"`
}

func listBans(_ context.Context, c *feature.Call, _ feature.None) (RoomBanList, error) {
	l, store := RoomBanList{Items: []RoomBan{}}, c.Engine.Store()
	if err := authorize(c, engine.RightRemove); err != nil {
		return l, err
	}
	records, err := engine.RoomBans.List(store, engine.RecordOwner{Room: c.Room})
	for _, r := range records {
		id, _ := engine.ParseID(r.Key)
		reason, _, err := banReasons.Get(store, engine.RecordOwner{User: id}, c.Room.String())
		if err != nil {
			return l, err
		}
		if u, err := store.User(id); err == nil {
			l.Items = append(l.Items, RoomBan{u, reason, r.Value.By, r.Value.At})
		} else if !errors.Is(err, engine.ErrNotFound) {
			return l, err
		}
	}
	slices.SortStableFunc(l.Items, func(a, b RoomBan) int { return cmp.Compare(b.At, a.At) })
	return l, err
}

// Rows implements feature.Table.
func (l *RoomBanList) Rows() [][]string {
	rows := [][]string{{"USER", "SINCE", "REASON"}}
	for _, b := range l.Items {
		rows = append(rows, []string{b.User.Username, feature.TimeText(b.At), b.Reason})
	}
	return rows
}
