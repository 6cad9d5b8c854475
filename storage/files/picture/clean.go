package picture

import (
	"errors"
	"fmt"
	"io"

	"github.com/bep/imagemeta"
)

// errLayout is returned by a cleaner that cannot change a file safely.
var errLayout = errors.New("the file is damaged, or has an unknown layout")

// cleaners limits how many files are parsed at once, as the index of a small file can fill an editor.
var cleaners = make(chan struct{}, 4)

// Stripped is a file without the metadata that could be removed.
type Stripped struct {
	Content io.Reader // reads from the original; nil if nothing changes
	Kept    bool      // it is an image, video or audio file that may still have location data
}

// Strip removes the metadata of a file. Errors come from r alone.
func Strip(r io.ReaderAt, size int64) (Stripped, error) {
	in := &source{r: r, size: size}
	out, _ := in.strip() // Kept reports a damaged file
	if in.err != nil {
		return Stripped{}, fmt.Errorf("read a file to remove its metadata: %w", in.err)
	}
	return out, nil
}

func (s *source) strip() (out Stripped, err error) {
	name, k, err := s.detect()
	if err != nil || k.clean == nil {
		return Stripped{Kept: mayHaveLocation(name)}, err
	}
	if k.format == imagemeta.PNG || k.format == imagemeta.WebP {
		if _, err := s.measure(k.format); err != nil { // the chunks after a damaged header may be anything
			return Stripped{Kept: true}, err
		}
	}
	cleaners <- struct{}{}
	defer func() { <-cleaners }()
	e := &editor{in: s}
	if err = k.clean(e); err == nil {
		out.Content, err = e.result()
	}
	out.Kept = e.kept || err != nil
	return out, err
}
