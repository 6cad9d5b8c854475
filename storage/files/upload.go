package files

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"hash"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// uploadLife is how long an upload can be completed and posted.
const uploadLife = 24 * time.Hour

const (
	recordSuffix = ".json"
	newSuffix    = ".new"
)

// record is an upload on disk.
type record struct {
	User     engine.ID   `json:"user"`
	Expires  engine.Time `json:"expires"`
	Length   int64       `json:"length"`
	File     fileRecord  `json:"file"`
	Metadata string      `json:"metadata,omitempty"`
	Claimed  bool        `json:"claimed,omitempty"` // it has a claim until it is posted
}

// fileRecord is engine.Attachment with the fields that clients do not see.
type fileRecord struct {
	engine.Attachment
	Hash        []byte `json:"hash,omitempty"`
	PreviewHash []byte `json:"preview_hash,omitempty"`
	PreviewSize int64  `json:"preview_size,omitempty"`
	PreviewType string `json:"preview_type,omitempty"`

	MetadataKept bool `json:"metadata_kept,omitempty"`
}

func (r fileRecord) attachment() engine.Attachment {
	file := r.Attachment
	copy(file.Hash[:], r.Hash)
	copy(file.PreviewHash[:], r.PreviewHash)
	file.PreviewSize, file.PreviewType = r.PreviewSize, r.PreviewType
	file.MetadataKept = r.MetadataKept
	return file
}

// upload is a file on its way, or one that is complete.
type upload struct {
	id        engine.ID
	user      engine.ID
	expires   engine.Time
	length    int64 // of what is sent; the file can become smaller
	metadata  string
	unclaimed bool // a version without claims has completed it, so only the log knows whether it was posted
	received  atomic.Int64

	// Guarded by Store.mu.
	partial int64     // bytes on the disk while it is incomplete
	active  time.Time // when it last grew

	source  atomic.Pointer[interrupter] // of the one who came last
	writing sync.Mutex                  // held by the one who writes; guards what follows
	sum     hash.Hash                   // of the first received bytes; nil: they must be read again
	file    atomic.Pointer[engine.Attachment]
}

// interrupter is a source that can end early.
type interrupter interface{ Interrupt() }

// take waits for the turn to write, and returns what ends it. It interrupts the one before: a client
// that returns has lost that connection, but the server may not have noticed.
func (u *upload) take(from io.Reader) (done func()) {
	source, _ := from.(interrupter)
	if before := u.source.Swap(&source); before != nil && *before != nil {
		(*before).Interrupt()
	}
	u.writing.Lock()
	return func() {
		u.source.CompareAndSwap(&source, nil)
		u.writing.Unlock()
	}
}

func (u *upload) complete() bool { return !u.file.Load().Hash.IsZero() }

func (u *upload) state() engine.Upload {
	return engine.Upload{Attachment: *u.file.Load(), Length: u.length, Received: u.received.Load(), Expires: u.expires, Metadata: u.metadata}
}

func (u *upload) record() record {
	file := *u.file.Load()
	r := record{User: u.user, Expires: u.expires, Length: u.length, Metadata: u.metadata, File: fileRecord{Attachment: file, PreviewSize: file.PreviewSize, PreviewType: file.PreviewType}}
	r.File.MetadataKept, r.Claimed = file.MetadataKept, !u.unclaimed
	if !file.Hash.IsZero() {
		r.File.Hash = file.Hash[:]
	}
	if !file.PreviewHash.IsZero() {
		r.File.PreviewHash = file.PreviewHash[:]
	}
	return r
}

func (s *Store) part(id engine.ID) string { return filepath.Join(s.parts, id.String()) }

// Create begins an upload of n.Size bytes, or refuses it.
func (s *Store) Create(user engine.ID, n engine.NewUpload) (engine.Upload, error) {
	if err := s.admit(user, n.Size); err != nil {
		return engine.Upload{}, s.countRefusal(err)
	}
	u := s.newUpload(user, n)
	if n.Size == 0 {
		return s.Append(user, u.id, 0, strings.NewReader(""))
	}
	if err := s.save(u); err != nil {
		s.forget(u)
		return engine.Upload{}, diskError(err)
	}
	return u.state(), nil
}

// Save stores a whole file of at most n.Size bytes.
func (s *Store) Save(user engine.ID, n engine.NewUpload, from io.Reader) (engine.Attachment, error) {
	most, err := s.allow(user, min(max(n.MinSize, 0), n.Size), n.Size)
	if err != nil {
		return engine.Attachment{}, s.countRefusal(err)
	}
	most.limit(n.Size, errTooLong)
	u := s.newUpload(user, n)
	u.writing.Lock()
	defer u.writing.Unlock()
	err = s.receive(u, from, most)
	if err == nil {
		file := *u.file.Load()
		u.length = u.received.Load()
		file.Size = u.length
		u.file.Store(&file)
		err = s.finish(u)
	}
	if err != nil {
		s.forget(u)
		return engine.Attachment{}, err
	}
	return *u.file.Load(), nil
}

func (s *Store) newUpload(user engine.ID, n engine.NewUpload) *upload {
	u := &upload{
		id: engine.MakeID(s.clock.Next(), s.options.Origin), user: user, length: n.Size, metadata: n.Metadata, sum: sha256.New(),
		expires: engine.Time(s.options.Now().Add(uploadLife).UnixMilli()),
	}
	u.file.Store(&engine.Attachment{ID: u.id, Name: cleanName(n.Name), Type: n.Type, Size: n.Size})
	s.mu.Lock()
	defer s.mu.Unlock()
	s.uploads[u.id] = u
	s.countUnpostedLocked(user, u.id, 0)
	return u
}

func (s *Store) find(user, id engine.ID) (*upload, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	u := s.uploads[id]
	if u == nil || u.user != user || u.expires <= engine.Time(s.options.Now().UnixMilli()) {
		return nil, engine.ErrNotFound
	}
	return u, nil
}

// Upload returns how far an upload of a user has come. It ends a request that still sends it.
func (s *Store) Upload(user, id engine.ID) (engine.Upload, error) {
	u, err := s.find(user, id)
	if s.options.State != nil && (err != nil || u.complete()) {
		return s.findShared(user, id)
	}
	if err != nil {
		return engine.Upload{}, err
	}
	if u.received.Load() == u.length && !u.complete() { // the node stopped between the last byte and the end
		return s.Append(user, id, u.length, strings.NewReader(""))
	}
	defer u.take(nil)()
	return u.state(), nil
}

// Uploaded implements engine.Uploads.
func (s *Store) Uploaded(user, id engine.ID) (engine.Attachment, error) {
	if s.options.State != nil {
		u, err := s.findShared(user, id)
		if err != nil {
			return engine.Attachment{}, err
		}
		return s.posting(user, u.Attachment)
	}
	u, err := s.find(user, id)
	if err != nil || !u.complete() {
		return engine.Attachment{}, engine.ErrNotFound
	}
	return s.posting(user, *u.file.Load())
}

// Append adds the next bytes of an upload, which begin at offset. What arrives before an error
// counts. With the last byte the upload is complete.
func (s *Store) Append(user, id engine.ID, offset int64, from io.Reader) (engine.Upload, error) {
	u, err := s.find(user, id)
	if err != nil {
		return engine.Upload{}, err
	}
	defer u.take(from)()
	if _, err = s.find(user, id); err == nil && u.complete() && s.options.State != nil {
		_, err = s.findShared(user, id)
	}
	if err != nil { // it was removed meanwhile, or discarded on another node
		return engine.Upload{}, err
	}
	if offset != u.received.Load() {
		return u.state(), &engine.Error{Code: engine.CodeConflict, Message: fmt.Sprintf("the upload continues at byte %d", u.received.Load())}
	}
	if u.complete() {
		return u.state(), nil
	}
	if err := s.readVolume(user, time.Minute); err != nil {
		return u.state(), err
	}
	if offset < u.length { // an upload that cannot finish must neither displace others nor keep its own from removal
		if err := s.fits(user, u, u.length-offset); err != nil {
			return u.state(), s.countRefusal(err)
		}
	}
	if err = s.receive(u, from, allowance{u.length - offset, errTooLong}); err == nil && u.received.Load() == u.length {
		err = s.finish(u)
	}
	return u.state(), err
}

// finish stores the content of a complete upload durably under its name.
func (s *Store) finish(u *upload) error {
	file := *u.file.Load()
	path, err := s.inspect(u, &file)
	if err == nil {
		err = s.charge(u.user, file.Hash, storedSize(file))
	}
	if err == nil {
		err = s.claim(claim{file.Hash, u.id, u.user})
	}
	if err == nil {
		err = s.place(path, file.Hash, file.Size)
	}
	if err != nil {
		return diskError(err)
	}
	u.file.Store(&file)
	s.hold(u)
	if s.options.State != nil {
		if err := s.shareRecord(u); err != nil {
			s.forget(u) // its content has left the disk, so it cannot be finished again
			return unreachable(err)
		}
	}
	if err := s.save(u); err != nil { // it can be posted until the node restarts
		s.options.Logger.Warn("could not record an upload", "upload", u.id, "err", err)
	}
	if path != s.part(u.id) {
		_ = os.Remove(s.part(u.id)) // a later start removes what is left
	}
	return nil
}

// Discard ends an upload. A message that names it keeps its file.
func (s *Store) Discard(user, id engine.ID) error {
	u, err := s.find(user, id)
	if err == nil {
		done := u.take(nil)
		s.forget(u)
		if u.complete() {
			s.book.end(claimsOf(user, *u.file.Load())...)
		}
		done()
	}
	if s.options.State != nil && (err != nil || u.complete()) {
		return s.discardShared(user, id)
	}
	return err
}

func (s *Store) forget(u *upload) {
	s.mu.Lock()
	delete(s.uploads, u.id)
	s.setPartialLocked(u, 0)
	if !u.complete() {
		s.accountLocked(u.user).unposted.remove(u.id)
	}
	s.mu.Unlock()
	s.book.release(claim{upload: u.id})
	_ = os.Remove(s.part(u.id) + recordSuffix) // a later start removes what is left
	_ = os.Remove(s.part(u.id))
}

// save writes the record of an upload. It is not synced: after a power failure the client begins
// again.
func (s *Store) save(u *upload) error {
	b, err := json.Marshal(u.record())
	if err != nil {
		return err
	}
	path := s.part(u.id) + recordSuffix
	if err := os.WriteFile(path+newSuffix, b, 0o600); err != nil {
		return err
	}
	return os.Rename(path+newSuffix, path)
}

// loadUploads reads the uploads of an earlier run, and removes what belongs to none.
func (s *Store) loadUploads() error {
	entries, err := os.ReadDir(s.parts)
	if err != nil {
		return err
	}
	for _, e := range entries {
		name, isRecord := strings.CutSuffix(e.Name(), recordSuffix)
		if isRecord && s.load(name) {
			continue
		}
		if _, err := os.Stat(filepath.Join(s.parts, name+recordSuffix)); isRecord || err != nil {
			_ = os.Remove(filepath.Join(s.parts, e.Name()))
		}
	}
	return nil
}

func (s *Store) load(name string) bool {
	b, err := os.ReadFile(filepath.Join(s.parts, name+recordSuffix))
	id, malformed := engine.ParseID(name)
	var r record
	if err != nil || malformed != nil || json.Unmarshal(b, &r) != nil {
		return false
	}
	file := r.File.attachment()
	u := &upload{id: id, user: r.User, expires: r.Expires, length: r.Length, metadata: r.Metadata, unclaimed: !r.Claimed && !file.Hash.IsZero()}
	u.file.Store(&file)
	u.received.Store(r.Length)
	if !u.complete() {
		u.received.Store(0)
		if info, err := os.Stat(s.part(id)); err == nil {
			u.received.Store(min(info.Size(), r.Length))
			u.active = info.ModTime()
			s.setPartialLocked(u, u.received.Load())
		}
	}
	s.clock.Observe(id.Stamp())
	s.uploads[id] = u
	return true
}

func diskError(err error) error {
	return &engine.Error{Code: engine.CodeUnavailable, Message: "the node cannot store files now", RetryAfter: 10 * time.Second, Err: err}
}
