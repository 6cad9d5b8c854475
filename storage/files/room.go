package files

import (
	"math"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// maxQuota keeps multiples of a quota from overflowing.
const maxQuota = math.MaxInt64 / 8

// demand is the storage as it would be with more bytes of one user.
type demand struct {
	own    int64 // the user's volume and incomplete uploads
	paused int64 // the part of own in incomplete uploads that no request is sending
	stored int64 // all content and incomplete uploads

	unposted int64 // of the user; zero without that quota
}

// without returns the demand after the removal of a paused upload.
func (d demand) without(u *upload, user engine.ID) demand {
	d.stored -= u.partial
	if u.user == user {
		d.own, d.paused, d.unposted = d.own-u.partial, d.paused-u.partial, d.unposted-u.partial
	}
	return d
}

// volumeLimit returns how much a user may store within a day under a user quota.
func (s *Store) volumeLimit() int64 {
	quota := min(s.options.UserQuota, maxQuota)
	if s.options.Quota == 0 {
		return volumeFactor * quota
	}
	return min(volumeFactor*quota, max(s.options.Quota, 2*quota))
}

// overVolume returns by how many bytes a demand exceeds the user's daily volume.
func (s *Store) overVolume(d demand) int64 {
	if s.options.UserQuota == 0 {
		return 0
	}
	return max(0, d.own-s.volumeLimit())
}

// overStored returns by how many bytes a demand exceeds the server's storage, less the part that the user
// must leave to others. The user's paused uploads count towards that part, as others may remove them.
func (s *Store) overStored(d demand) int64 {
	if s.options.Quota == 0 {
		return 0
	}
	forOthers := max(0, (d.own-d.paused)/shareFactor-d.paused)
	return max(0, d.stored+forOthers-storedFactor*min(s.options.Quota, maxQuota))
}

// fits returns the error that reserve would return, but changes nothing.
func (s *Store) fits(user engine.ID, u *upload, more int64) error {
	if err := s.hasRoom(more); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	inTheWay, err := s.planLocked(user, u, more)
	for _, other := range inTheWay {
		other.writing.Unlock()
	}
	return err
}

// reserve returns an error if more bytes would exceed the limits of what is stored. Otherwise it removes
// the paused uploads that are in the way, and adds the bytes to the upload, if there is one.
func (s *Store) reserve(user engine.ID, u *upload, more int64) error {
	if err := s.hasRoom(more); err != nil {
		return err
	}
	s.mu.Lock()
	inTheWay, err := s.planLocked(user, u, more)
	for _, other := range inTheWay {
		s.setPartialLocked(other, 0)
	}
	if err == nil && u != nil {
		s.setPartialLocked(u, u.partial+more)
		u.active = s.options.Now()
	}
	s.mu.Unlock()
	for _, other := range inTheWay {
		s.forget(other)
		other.writing.Unlock()
	}
	return err
}

// planLocked returns the paused uploads whose removal makes room for more bytes, locked for writing. If
// there are not enough of them, it returns none, and the refusal. The caller is writing u, if there is one.
func (s *Store) planLocked(user engine.ID, u *upload, more int64) (inTheWay []*upload, err error) {
	if u != nil && s.uploads[u.id] != u {
		return nil, engine.ErrNotFound
	}
	d := demand{own: more, stored: s.bytes.Load() + s.partial + more, unposted: s.unpostedLocked(user, u, more)}
	if !user.IsZero() {
		d.own += s.accountLocked(user).total()
	}
	overVolume := func(d demand) int64 {
		if user.IsZero() {
			return 0
		}
		return s.overVolume(d)
	}
	if overVolume(d) == 0 && s.overUnposted(d) == 0 && s.overStored(d) == 0 {
		return nil, nil
	}

	paused := s.lockPausedLocked()
	defer func() {
		for _, other := range paused {
			other.writing.Unlock()
		}
	}()
	for _, other := range paused {
		if other.user == user {
			d.paused += other.partial
		}
	}
	later := d // when all paused uploads may be removed
	for _, other := range paused {
		later = later.without(other, user)
	}
	for _, over := range []func(demand) int64{overVolume, s.overUnposted, s.overStored} {
		paused = slices.DeleteFunc(paused, func(other *upload) bool {
			after := d.without(other, user)
			if over(after) == over(d) || !s.removableLocked(other, user) {
				return false
			}
			d, inTheWay = after, append(inTheWay, other)
			return true
		})
	}

	when := "in about ten minutes, when paused uploads are removed"
	if overVolume(later) > 0 || s.overUnposted(later) > 0 || s.overStored(later) > 0 {
		when = "in about a day"
	}
	switch {
	case overVolume(d) > 0:
		err = tooLarge("you may upload %s within a day, and deleted files count: try again later, %s", sizeText(s.volumeLimit()), when)
	case s.overUnposted(d) > 0:
		err = tooLarge("you may have %s of uploads that are not posted, and cancelled ones count: post some, or try again later, %s", sizeText(s.options.UnpostedQuota), when)
	case s.overStored(d) > 0:
		err = tooLarge("your share of the server's storage is too small for this file, as deleted files and incomplete uploads count: try again later, %s", when)
	default:
		return inTheWay, nil
	}
	paused = append(paused, inTheWay...)
	return nil, err
}

// lockPausedLocked returns the incomplete uploads that no request is sending, oldest first and locked for writing.
func (s *Store) lockPausedLocked() (paused []*upload) {
	for _, u := range s.uploads {
		if u.partial > 0 && u.writing.TryLock() {
			paused = append(paused, u)
		}
	}
	slices.SortFunc(paused, func(a, b *upload) int { return a.active.Compare(b.active) })
	return paused
}

// removableLocked reports whether a paused upload gives way to a user: after holdTime, or at once if it
// belongs to another user who takes more than the server's quota.
func (s *Store) removableLocked(u *upload, user engine.ID) bool {
	return s.options.Now().Sub(u.active) >= holdTime || u.user != user && s.options.Quota > 0 && s.accountLocked(u.user).total() > s.options.Quota
}
