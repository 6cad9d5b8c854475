package engine

import (
	"context"
	"fmt"
	"time"
)

// Each way in which a newcomer reaches people has a Pace, and the pause stops all of them except reports.
// The limits belong to the account, so they also hold for its programs and its scheduled messages. They are
// records, as slow mode's are (rules.go): they outlast a restart, and only nodes that have not yet exchanged
// them each allow a whole burst.
//
// A refusal has CodeForbidden, a RetryAfter, and one of these codes for the field user:
//
//	newcomer         they cannot do this at all until the wait ends
//	newcomer_rooms   they have posted in NewcomerRooms other rooms
//	newcomer_upload  the file is larger than NewcomerUpload
//	newcomer_slow    they are ahead of a Pace
//	newcomer_pause   a moderator has paused all newcomers

const (
	// NewcomerRooms is the most rooms in which a newcomer may post. Direct rooms do not count.
	NewcomerRooms = 3
	// NewcomerUpload is the size of a newcomer's largest file, in bytes.
	NewcomerUpload = 10 << 20
)

// Pace is how often a newcomer may do something: a token bucket.
type Pace struct {
	key   string // in Probations, of the time at which the bucket is full again
	verb  string
	burst int
	every time.Duration
}

// The paces.
var (
	PacePosts     = &Pace{"posts", "post", 3, 20 * time.Second}
	PaceReactions = &Pace{"reactions", "react or vote", 10, 10 * time.Second}
	PaceReports   = &Pace{"reports", "report", 3, time.Hour} // all users share a limit of open reports

	paceDirectPosts = &Pace{"direct_posts", "post", 10, 3 * time.Second}
	paceEdits       = &Pace{"edits", "edit", 5, 20 * time.Second}
	paceUploads     = &Pace{"uploads", "upload", 5, time.Hour}
)

// admitPace refuses a newcomer's action during the pause, or if it comes too early. Otherwise it returns
// the value to store for the pace.
func (e *Engine) admitPace(in Reader, user ID, pace *Pace) (Time, error) {
	paused, err := e.NewcomerPause(in)
	if err != nil {
		return 0, err
	}
	if paused > 0 && pace != PaceReports { // a newcomer may be a raid's victim
		message := fmt.Sprintf("a moderator has paused new accounts: you can %s again in %s, or once a moderator trusts you", pace.verb, Roughly(paused))
		return 0, newcomerError("newcomer_pause", paused, message)
	}

	full, _, err := Probations.GetOf(in, user, pace.key)
	if err != nil {
		return 0, err
	}
	now := e.now()
	capacity := time.Duration(pace.burst) * pace.every
	used := max(0, full.Std().Sub(now)) + pace.every
	if used > capacity {
		wait := used - capacity
		message := fmt.Sprintf("new accounts cannot %s this often: you can again in %s", pace.verb, Roughly(wait))
		return 0, newcomerError("newcomer_slow", wait, message)
	}
	return Time(now.Add(used).UnixMilli()), nil
}

// PaceNewcomer counts or refuses an action, if the user is a newcomer. It writes nothing for others.
func (e *Engine) PaceNewcomer(ctx context.Context, user ID, pace *Pace) error {
	probation, err := e.ProbationOf(e.store, user)
	if err != nil || !probation.Active {
		return err
	}
	_, err = e.Write(ctx, func(b *Batch) error {
		full, err := e.admitPace(b.Tx, user, pace)
		if err != nil {
			return err
		}
		return Probations.SetIn(b, OfUser(user), pace.key, full)
	})
	return err
}

// PaceUpload counts or refuses a newcomer's file, whose size is between two bounds. It returns how large
// the file may become.
func (e *Engine) PaceUpload(ctx context.Context, user ID, least, most int64) (int64, error) {
	probation, err := e.ProbationOf(e.store, user)
	if err != nil {
		return 0, err
	}
	if !probation.Active {
		return most, nil
	}
	if least > NewcomerUpload {
		return 0, probation.refusal("newcomer_upload", fmt.Sprintf("upload files of more than %d MiB", NewcomerUpload>>20))
	}
	if err := e.PaceNewcomer(ctx, user, paceUploads); err != nil {
		return 0, err
	}
	return min(most, NewcomerUpload), nil
}

// paceOfPost returns the pace of a new post; nil unless its author is a newcomer, and somebody else can read it.
func (e *Engine) paceOfPost(author ID, room Room, n *NewMessage) (*Pace, error) {
	probation, err := e.ProbationOf(e.store, author)
	if err != nil || !probation.Active {
		return nil, err
	}
	if n.Stream { // no pace would hold for its text
		return nil, probation.Refusal("stream messages")
	}
	if !room.Direct {
		return PacePosts, nil
	}
	parties, err := e.partiesOf(room)
	if err != nil || len(parties) == 1 {
		return nil, err
	}
	return paceDirectPosts, nil
}

// newcomerPost is what an admitted post changes for its author. The zero value changes nothing.
type newcomerPost struct {
	pace       *Pace
	full       Time
	entersRoom bool
	startsWait bool
}

// admitNewcomerPost applies a pace, which may be nil, and the limit of rooms. An event line, such as an
// arrival, counts only for the pace.
func (e *Engine) admitNewcomerPost(in Reader, ev *Event, pace *Pace) (newcomerPost, error) {
	if pace == nil {
		return newcomerPost{}, nil
	}
	probation, err := e.ProbationOf(in, ev.User)
	if err != nil || !probation.Active {
		return newcomerPost{}, err
	}
	p := newcomerPost{pace: pace}
	if pace == PacePosts && !ev.Payload.(*Posted).isEventLine() {
		p.entersRoom, err = admitNewcomerRoom(in, ev, probation)
		if err != nil {
			return newcomerPost{}, err
		}
		p.startsWait = !probation.Posted
	}
	p.full, err = e.admitPace(in, ev.User, pace)
	if err != nil {
		return newcomerPost{}, err
	}
	return p, nil
}

// admitNewcomerRoom refuses a post in one room too many, and reports whether it is its author's first there.
func admitNewcomerRoom(in Reader, ev *Event, probation Probation) (first bool, err error) {
	_, known, err := FirstPosts.GetOf(in, ev.User, ev.Room.String())
	if err != nil || known {
		return false, err
	}
	rooms, err := in.Records(ev.User, FirstPosts.Name)
	if err != nil {
		return false, err
	}
	if len(rooms) >= NewcomerRooms {
		return false, probation.refusal("newcomer_rooms", fmt.Sprintf("post in more than %d rooms", NewcomerRooms))
	}
	return true, nil
}

// store follows the post in its batch.
func (p newcomerPost) store(b *Batch, ev *Event) error {
	if p.pace == nil {
		return nil
	}
	author := OfUser(ev.User)
	if err := Probations.SetIn(b, author, p.pace.key, p.full); err != nil {
		return err
	}
	if p.entersRoom {
		if err := FirstPosts.SetIn(b, author, ev.Room.String(), ev.ID()); err != nil {
			return err
		}
	}
	if !p.startsWait {
		return nil
	}
	if err := Probations.SetIn(b, author, ProbationFirstPost, ev.Stamp.Time()); err != nil {
		return err
	}
	// A purge takes an account out of the index, and its ban may have been lifted since.
	if err := NewcomerIndex.SetIn(b, OfServer, NewestFirst(ev.User), ev.User); err != nil {
		return err
	}
	return RunningWaits.SetIn(b, OfServer, ev.ID().String(), ev.User)
}
