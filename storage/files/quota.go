package files

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// The package comment explains these.
const (
	holdTime     = 10 * time.Minute // a complete upload counts for this long; an incomplete one may pause for this long
	volumeFactor = 4                // a user's uploads of a day, in user quotas
	storedFactor = 2                // all stored bytes, in server quotas
	shareFactor  = 8                // a user's uploads of a day, in multiples of the storage that they leave to others
)

// With more than smallStore files in messages, their sum is reused for sumLife.
const (
	smallStore = 10_000
	sumLife    = 10 * time.Second
)

// account is what one user's uploads take. Store.mu guards it.
type account struct {
	partial int64     // bytes of incomplete uploads
	volume  int64     // bytes of the last day's complete uploads
	read    time.Time // when volume was read from the ledger

	unposted unposted
}

func (a *account) total() int64 { return a.volume + a.partial }

// allowance is how much a user may add under the quotas.
type allowance struct {
	bytes   int64
	refusal error // of more than that
}

func (a *allowance) limit(bytes int64, refusal error) {
	if bytes < a.bytes {
		*a = allowance{bytes, refusal}
	}
}

func tooLarge(format string, args ...any) error {
	return &engine.Error{Code: engine.CodeTooLarge, Message: fmt.Sprintf(format, args...)}
}

func (s *Store) errMaxUpload() error {
	return tooLarge("a file may have at most %s", sizeText(s.options.MaxUpload))
}

func (s *Store) errUserQuota(used int64) error {
	return tooLarge("your storage quota is %s, and your files use %s: delete messages with files that you no longer need", sizeText(s.options.UserQuota), sizeText(used))
}

func (s *Store) errQuota() error {
	return tooLarge("the server's storage quota for files, %s, is used up: delete messages with files, or ask an administrator to raise it", sizeText(s.options.Quota))
}

func (s *Store) hasQuota() bool { return s.options.UserQuota > 0 || s.options.Quota > 0 }

// admit refuses a file before it is sent. The zero user stands for an image that belongs to nobody's quota.
func (s *Store) admit(user engine.ID, size int64) error {
	_, err := s.allow(user, size, size)
	return err
}

// allow is admit for a file whose size is between two bounds. It returns how large the file may become.
func (s *Store) allow(user engine.ID, least, most int64) (allowance, error) {
	o := &s.options
	a := allowance{o.MaxUpload, s.errMaxUpload()}
	if most < 0 || most > o.MaxUpload {
		return a, a.refusal
	}
	own, all := s.held(user)
	if o.UserQuota > 0 && !user.IsZero() {
		used, err := o.Used(user)
		if err != nil {
			return a, err
		}
		a.limit(o.UserQuota-used-own, s.errUserQuota(used+own))
	}
	if s.mayExceedQuota(most) {
		_, posted, err := s.posted()
		if err != nil {
			return a, err
		}
		a.limit(o.Quota-posted-all, s.errQuota())
	}
	if least > a.bytes {
		return a, a.refusal
	}
	if err := s.readVolume(user, 0); err != nil {
		return a, err
	}
	return a, s.fits(user, nil, least)
}

// mayExceedQuota reports whether the server's quota needs a closer look. A node does not see at once
// what others add to a bucket.
func (s *Store) mayExceedQuota(more int64) bool {
	return s.options.Quota > 0 && (s.options.Shared != nil || s.bytes.Load()+more > s.options.Quota)
}

// AdmitPost returns an error if a message with these files would exceed a quota. It is for
// engine.Config.AdmitFiles.
func (s *Store) AdmitPost(user engine.ID, files []engine.Attachment) error {
	var size int64
	for _, f := range files {
		size += f.Size // without previews: their size was unknown when the uploads were admitted
	}
	if s.options.UserQuota > 0 {
		used, err := s.options.Used(user)
		if err != nil {
			return err
		}
		if used+size > s.options.UserQuota {
			s.refused.Add(1)
			return s.errUserQuota(used)
		}
	}
	if !s.mayExceedQuota(0) {
		return nil
	}
	named, posted, err := s.posted()
	added := hashSet{}
	for _, f := range files {
		if !named.has(f.Hash) && !added.has(f.Hash) {
			added.add(f.Hash)
			posted += f.Size
		}
	}
	if err == nil && len(added) > 0 && posted > s.options.Quota {
		s.refused.Add(1)
		return s.errQuota()
	}
	return err
}

// postedSum caches the result of Store.posted.
type postedSum struct {
	mu    sync.Mutex // held during the scan, so that only one runs
	named hashSet
	bytes int64
	at    time.Time
}

// posted returns the content that messages name, which callers must not change, and its size.
func (s *Store) posted() (hashSet, int64, error) {
	if s.options.Named == nil {
		return nil, 0, nil
	}
	sum := &s.postedSum
	sum.mu.Lock()
	defer sum.mu.Unlock()
	if sum.named != nil && s.options.Now().Sub(sum.at).Abs() < sumLife {
		return sum.named, sum.bytes, nil
	}
	named, bytes, uses := hashSet{}, int64(0), 0
	err := s.options.Named(func(f engine.StoredFile) error {
		if uses++; !named.has(f.Hash) {
			named.add(f.Hash)
			bytes += f.Size
		}
		return nil
	})
	if sum.named = nil; err == nil && uses > smallStore {
		sum.named, sum.bytes, sum.at = named, bytes, s.options.Now()
	}
	return named, bytes, err
}

// Posted ends the holds and claims on content that a new message names. It does not block, and is for
// engine.Config.Attached.
func (s *Store) Posted(files []engine.StoredFile) {
	for _, f := range files {
		s.book.named(claim{hash: f.Hash}, s.options.Now())
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, f := range files {
		delete(s.holds, f.Hash)
	}
}

// held returns the size of the uploads that wait to be posted: a user's, and everybody's.
func (s *Store) held(user engine.ID) (own, all int64) {
	now := s.options.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	for h, uploads := range s.holds {
		uploads = slices.DeleteFunc(uploads, func(u *upload) bool { return s.uploads[u.id] != u || now.Sub(u.active) >= holdTime })
		if s.holds[h] = uploads; len(uploads) == 0 {
			delete(s.holds, h)
			continue
		}
		size := storedSize(*uploads[0].file.Load())
		all += size
		if slices.ContainsFunc(uploads, func(u *upload) bool { return u.user == user }) {
			own += size
		}
	}
	return own, all
}

func storedSize(file engine.Attachment) int64 { return file.Size + file.PreviewSize }

// hold turns the bytes of an upload that has just become complete into a hold on the quotas.
func (s *Store) hold(u *upload) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.setPartialLocked(u, 0)
	s.countUnpostedLocked(u.user, u.id, storedSize(*u.file.Load()))
	if s.hasQuota() {
		h := u.file.Load().Hash
		u.active, s.holds[h] = s.options.Now(), append(s.holds[h], u)
	}
}

func (s *Store) accountLocked(user engine.ID) *account {
	if s.accounts[user] == nil {
		s.accounts[user] = &account{}
	}
	return s.accounts[user]
}

// setPartialLocked records how many bytes an incomplete upload has on the disk.
func (s *Store) setPartialLocked(u *upload, bytes int64) {
	s.accountLocked(u.user).partial += bytes - u.partial
	s.partial += bytes - u.partial
	u.partial = bytes
}

// countRefusal counts an error of a limit, and returns it.
func (s *Store) countRefusal(err error) error {
	if err != nil && !errors.Is(err, engine.ErrNotFound) {
		s.refused.Add(1)
	}
	return err
}

// forgetAccounts frees the memory of ended holds, and of users without uploads.
func (s *Store) forgetAccounts() {
	s.held(engine.ID{})
	s.mu.Lock()
	defer s.mu.Unlock()
	kept := map[engine.ID]*account{}
	for _, u := range s.uploads {
		kept[u.user] = s.accountLocked(u.user)
	}
	for user, a := range s.accounts {
		if s.expireUnpostedLocked(&a.unposted); a.unposted.bytes > 0 {
			kept[user] = a
		}
	}
	s.accounts = kept
}
