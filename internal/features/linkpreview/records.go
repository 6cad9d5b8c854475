package linkpreview

import (
	"encoding/base64"
	"errors"
	"hash/crc32"
	"strconv"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

const (
	chunkSize = 3000 // bytes, which fit a record in base64
	maxChunks = 5
)

var (
	enabled  = engine.RecordType[bool]{Name: "link.enabled", Owner: lifecycle.Server}
	previews = engine.RecordType[stored]{Name: "link.preview", Owner: lifecycle.Message}
	chunks   = engine.RecordType[[]byte]{Name: "link.image", Owner: lifecycle.Message} // by number
	// removals is a type of its own, so that a preview which another node stores later does not undo one.
	removals = engine.RecordType[bool]{Name: "link.removed", Owner: lifecycle.Message}
)

type stored struct {
	LinkPreview
	Chunks int `json:"chunks,omitempty"`
	// Sum is the thumbnail's CRC-32. Two sides of a partition may have written different chunks.
	Sum    uint32 `json:"sum,omitempty"`
	Source source `json:"source,omitzero"` // of the animation
}

// wantedLink returns the link that a message should have a preview of now, or "".
func wantedLink(from engine.Reader, of engine.RecordOwner) (string, error) {
	m, err := from.Message(of.Room, of.Message, engine.ID{})
	if err != nil || m.Stream == engine.StreamOpen || !mayHaveLink(m.Body) {
		return "", engine.IgnoreNotFound(err)
	}
	if _, removed, err := removals.Get(from, of, ""); err != nil || removed {
		return "", err
	}
	return firstLink(m.Body), nil
}

// current returns the record of a message's present link.
func current(from engine.Reader, of engine.RecordOwner) (s stored, found bool, err error) {
	if s, found, err = previews.Get(from, of, ""); err != nil || !found {
		return s, false, err
	}
	link, err := wantedLink(from, of)
	return s, link == s.URL, err
}

// load returns nil if a message has no preview of its present link.
func load(from engine.Reader, of engine.RecordOwner) (*LinkPreview, error) {
	s, found, err := current(from, of)
	if err != nil || !found {
		return nil, err
	}
	var thumbnail []byte
	for i := range s.Chunks {
		chunk, _, err := chunks.Get(from, of, strconv.Itoa(i))
		if err != nil {
			return nil, err
		}
		thumbnail = append(thumbnail, chunk...)
	}
	if len(thumbnail) > 0 && crc32.ChecksumIEEE(thumbnail) == s.Sum {
		s.Image = "data:image/jpeg;base64," + base64.StdEncoding.EncodeToString(thumbnail)
	}
	return &s.LinkPreview, nil
}

// save stores a preview, unless the message has lost its link meanwhile.
func save(u *engine.Update, of engine.RecordOwner, s stored, thumbnail []byte) error {
	if link, err := wantedLink(u, of); err != nil || link != s.URL {
		return err
	}
	s.Chunks, s.Sum = (len(thumbnail)+chunkSize-1)/chunkSize, crc32.ChecksumIEEE(thumbnail)
	return errors.Join(setThumbnail(u, of, thumbnail), previews.Set(u, of, "", s)) // the notice follows the chunks
}

func discard(u *engine.Update, of engine.RecordOwner) error {
	return errors.Join(setThumbnail(u, of, nil), previews.Remove(u, of, ""))
}

func setThumbnail(u *engine.Update, of engine.RecordOwner, rest []byte) (err error) {
	for i := 0; i < maxChunks && err == nil; i++ {
		if n := min(len(rest), chunkSize); n > 0 {
			err, rest = chunks.Set(u, of, strconv.Itoa(i), rest[:n]), rest[n:]
		} else {
			err = chunks.Remove(u, of, strconv.Itoa(i))
		}
	}
	return err
}
