package engine

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"net/url"
	"slices"
)

// Files have three lives. A user uploads one, which gives it an ID (Uploads). A message names the
// upload, and from then on is all that gives access to the content. When the last message that
// names a content is deleted, nodes remove it after a while.
//
// A post with files is two events in one batch. Posted has what clients see. Attached says which
// content the message needs: the store derives from it what must be kept, also on nodes that ran
// an earlier version when the message arrived.

// FileHash is the SHA-256 of a file's content, under which it is stored.
type FileHash [sha256.Size]byte

// IsZero reports whether there is no file.
func (h FileHash) IsZero() bool { return h == FileHash{} }

// Attachment is an uploaded file that a message shows. Its id is that of the upload.
type Attachment struct {
	ID   ID     `json:"id" cbor:"1,keyasint"`
	Name string `json:"name" cbor:"2,keyasint"`
	Size int64  `json:"size" cbor:"3,keyasint" schema:"minimum=0"` // bytes
	Type string `json:"type" cbor:"4,keyasint"`                    // a media type

	Hash        FileHash `json:"-" cbor:"5,keyasint,omitzero"`
	Width       int      `json:"width,omitempty" cbor:"6,keyasint,omitempty" schema:"minimum=1"` // of an image, as it is displayed
	Height      int      `json:"height,omitempty" cbor:"7,keyasint,omitempty" schema:"minimum=1"`
	Description string   `json:"description,omitempty" cbor:"8,keyasint,omitempty"` // alternative text, for those who do not see the file
	PreviewHash FileHash `json:"-" cbor:"9,keyasint,omitzero"`                      // a scaled picture
	PreviewSize int64    `json:"-" cbor:"10,keyasint,omitempty"`
	PreviewType string   `json:"-" cbor:"11,keyasint,omitempty"`

	// MetadataKept is set on an upload that may still say where it was recorded. Only its sender is
	// told: messages do not have it.
	MetadataKept bool `json:"-" cbor:"-"`

	// URL is where the file is, relative to the server's address. Anyone who may read the message
	// may read it.
	//
	// It begins without a slash, because the server may have only a path of a host.
	URL     string `json:"url,omitempty" cbor:"-" schema:"required"`
	Preview string `json:"preview,omitempty" cbor:"-"` // like url, for an image of at most 1280 pixels
}

// Contents returns what is stored for a file: itself and, if it has one, its preview.
func (a Attachment) Contents() []StoredFile {
	if a.PreviewHash.IsZero() {
		return []StoredFile{{a.Hash, a.Size}}
	}
	return []StoredFile{{a.Hash, a.Size}, {a.PreviewHash, a.PreviewSize}}
}

func contentsOf(files []Attachment) (all []StoredFile) {
	for _, f := range files {
		all = append(all, f.Contents()...)
	}
	return all
}

// Attachments returns the files of a message with their addresses.
func (p *Posted) Attachments(message ID) []Attachment {
	if len(p.Files) == 0 {
		return nil
	}
	all := slices.Clone(p.Files)
	for i := range all {
		base := fmt.Sprintf("api/v1/messages/%s/", message)
		all[i].URL = fmt.Sprintf("%sfiles/%d/%s", base, i, url.PathEscape(all[i].Name))
		if !all[i].PreviewHash.IsZero() {
			all[i].Preview = fmt.Sprintf("%spreviews/%d", base, i)
		}
	}
	return all
}

// Uploads are the files that users have uploaded.
type Uploads interface {
	// Uploaded returns a file that a user has uploaded within the last day. Its content is
	// complete and on stable storage. Otherwise the error matches ErrNotFound.
	Uploaded(user, upload ID) (Attachment, error)
}

// ReplicatedUploads are the Uploads of a node in a cluster.
type ReplicatedUploads interface {
	Uploads
	// Secure waits until files are on as many nodes as the write concern wants, and returns the level
	// that they have reached. An error refuses the write that would name them.
	Secure([]StoredFile) (Durability, error)
}

// SecureFiles applies the write concern to the files of a write, before its commit. It returns the most that
// the receipt may promise.
func (e *Engine) SecureFiles(files []StoredFile) (Durability, error) {
	replicated, ok := e.cfg.Uploads.(ReplicatedUploads)
	if !ok || e.cfg.Peers == nil {
		return DurableMajority, nil
	}
	if err := e.cfg.Peers.Accepting(); err != nil {
		return "", unavailable(err)
	}
	return replicated.Secure(files)
}

// AtMost lowers the durability of a receipt to a level.
func AtMost(r Receipt, level Durability) Receipt {
	if r.Durability == DurableMajority || r.Durability == DurableOne && level == DurableLocal {
		r.Durability = level
	}
	return r
}

// NewUpload is a file to upload.
type NewUpload struct {
	Name string
	Type string // as the client says
	Size int64  // bytes; at most, if it is not known

	MinSize int64 // if Size is only an upper bound: the bytes for which there must be room before any is read

	Metadata string // the client's own text about the upload, which Upload returns
}

// Upload is a file on its way.
type Upload struct {
	Attachment
	Length   int64 // bytes to send. The file can become smaller: it loses where a picture was taken
	Received int64
	Expires  Time
	Metadata string
}

// NewAttachment is an upload of the author to post with a message.
type NewAttachment struct {
	Upload      ID
	Description string
}

const (
	maxAttachments = 20
	maxDescription = 1000 // characters
)

// attachments checks the files of a post.
func (e *Engine) attachments(who *Identity, post NewMessage) ([]Attachment, error) {
	list := post.Attachments
	if len(list) > maxAttachments {
		return nil, InvalidField("attachments", "too_long", fmt.Sprintf("a message may have at most %d files", maxAttachments))
	}
	repeated, _, err := e.repeatedFiles(who.User, post)
	if err != nil {
		return nil, err
	}
	files := make([]Attachment, 0, len(list))
	for _, n := range list {
		if err := CheckText("description", n.Description, 0, maxDescription); err != nil {
			return nil, err
		}
		if e.cfg.Uploads == nil {
			return nil, InvalidField("attachments", "unknown", "this server does not accept uploads")
		}
		file, err := e.uploaded(who.User, n.Upload, repeated)
		if errors.Is(err, ErrNotFound) {
			return nil, InvalidField("attachments", "unknown", "you have no such upload: uploads expire after a day")
		}
		if err != nil {
			return nil, err
		}
		file.Description, file.MetadataKept = n.Description, false
		files = append(files, file)
	}
	return files, e.admitFiles(who.User, post, files)
}

// admitFiles applies Config.AdmitFiles. A repeated post is never refused: its files count already.
func (e *Engine) admitFiles(user ID, post NewMessage, files []Attachment) error {
	if e.cfg.AdmitFiles == nil || len(files) == 0 {
		return nil
	}
	refusal := e.cfg.AdmitFiles(user, files)
	if refusal == nil {
		return nil
	}
	if first, _, err := e.repeatedFiles(user, post); err != nil || len(first) > 0 { // read again: it may have been committed meanwhile
		return err
	}
	return refusal
}

// repeatedFiles returns the files of the message that a post repeats, if there is one, and whether it
// has been deleted. Its uploads may have expired or gone with their node since (I7).
func (e *Engine) repeatedFiles(user ID, post NewMessage) (files []Attachment, deleted bool, err error) {
	if post.Nonce == "" {
		return nil, false, nil
	}
	refs, _, err := e.store.Nonce(user, post.Nonce)
	if refs = inRoom(refs, post.Room); err != nil || len(refs) == 0 {
		return nil, false, err
	}
	id := refs[len(refs)-1].Message
	if e.cfg.Now().Sub(id.Time().Std()) >= nonceWindow {
		return nil, false, nil
	}
	first, err := e.store.Posted(post.Room, id)
	if err != nil {
		return nil, false, err
	}
	m, err := e.store.Message(post.Room, id, ID{})
	return first.Files, err == nil && m.Deleted, nil // the committer reads it again, and reports an error
}

// uploaded returns an upload from the files of a repeated message, or from Uploads.
func (e *Engine) uploaded(user, upload ID, repeated []Attachment) (Attachment, error) {
	if i := slices.IndexFunc(repeated, func(f Attachment) bool { return f.ID == upload }); i >= 0 {
		return repeated[i], nil
	}
	return e.cfg.Uploads.Uploaded(user, upload)
}

// securePost is secure for a post. One that repeats a deleted message needs no files.
func (e *Engine) securePost(user ID, post NewMessage, files []Attachment) (Durability, error) {
	if first, deleted, err := e.repeatedFiles(user, post); err != nil || deleted && slices.Equal(first, files) {
		return DurableMajority, err
	}
	return e.SecureFiles(contentsOf(files))
}

// attached returns the event that follows a post with files; nil for other posts.
func attached(post *Event) *Event {
	p := post.Payload.(*Posted)
	if len(p.Files) == 0 {
		return nil
	}
	a := &Attached{Message: post.ID(), Files: contentsOf(p.Files)}
	return &Event{Kind: KindAttached, Room: post.Room, User: post.User, Payload: a}
}

// noteFiles reports the files that an event names, so that this node gets them.
func (e *Engine) noteFiles(c committed) {
	if p, ok := c.Payload.(*Posted); ok && len(p.Files) > 0 && e.cfg.PostedUploads != nil {
		e.cfg.PostedUploads(p.Files)
	}
	if e.cfg.Attached == nil {
		return
	}
	switch p := c.Payload.(type) {
	case *Attached:
		e.cfg.Attached(p.Files, c.Origin)
	case *AvatarSet:
		if !p.Hash.IsZero() {
			e.cfg.Attached([]StoredFile{{p.Hash, p.Size}}, c.Origin)
		}
	}
}
