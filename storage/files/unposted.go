package files

import "github.com/klatch-chat/klatch/engine"

// minUpload is the least that an upload counts towards Options.UnpostedQuota, because an empty one
// takes memory and a record too.
const minUpload = 64 << 10

// unposted is a user's uploads of the last day that no message has named. It includes complete ones that
// were discarded, and avatars, because their content stays too. Store.mu guards it.
type unposted struct {
	sizes map[engine.ID]int64 // by upload; without the bytes of incomplete ones, which are in account.partial
	bytes int64               // their sum
}

func (p *unposted) remove(upload engine.ID) {
	p.bytes -= p.sizes[upload]
	delete(p.sizes, upload)
}

// countUnpostedLocked sets how much an upload counts.
func (s *Store) countUnpostedLocked(user, upload engine.ID, size int64) {
	if s.options.UnpostedQuota == 0 || user.IsZero() {
		return
	}
	p := &s.accountLocked(user).unposted
	if p.remove(upload); p.sizes == nil {
		p.sizes = map[engine.ID]int64{}
	}
	p.sizes[upload] = max(size, minUpload)
	p.bytes += p.sizes[upload]
}

// expireUnpostedLocked removes the uploads that are older than a day.
func (s *Store) expireUnpostedLocked(p *unposted) {
	now := s.options.Now()
	for upload := range p.sizes {
		if now.Sub(upload.Time().Std()) >= uploadLife {
			p.remove(upload)
		}
	}
}

// unpostedLocked returns a user's unposted bytes with more of them, for u or, if that is nil, for a new upload.
func (s *Store) unpostedLocked(user engine.ID, u *upload, more int64) int64 {
	if s.options.UnpostedQuota == 0 || user.IsZero() {
		return 0
	}
	a := s.accountLocked(user)
	if u == nil {
		more = max(more, minUpload)
	} else {
		more -= a.unposted.sizes[u.id]
	}
	if a.partial+a.unposted.bytes+more > s.options.UnpostedQuota {
		s.expireUnpostedLocked(&a.unposted)
	}
	return a.partial + a.unposted.bytes + more
}

// overUnposted returns by how many bytes a demand exceeds the quota of unposted uploads.
func (s *Store) overUnposted(d demand) int64 { return max(0, d.unposted-s.options.UnpostedQuota) }

// loadUnposted counts the uploads of an earlier run. A complete one has its claim until it is posted.
func (s *Store) loadUnposted() {
	for _, u := range s.uploads {
		if !u.complete() {
			s.countUnpostedLocked(u.user, u.id, 0)
		} else if s.book.owns(u.id) {
			s.countUnpostedLocked(u.user, u.id, storedSize(*u.file.Load()))
		}
	}
}
