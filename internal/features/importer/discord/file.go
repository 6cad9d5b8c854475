package discord

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strconv"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/klatch-chat/klatch/internal/features/importer/record"
)

// maxRecord is about the most bytes of one message.
const maxRecord = 64 << 20

var lenient = json.JoinOptions(jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))

// snowflake is an id; zero if it is missing or malformed.
type snowflake uint64

func (s snowflake) String() string { return strconv.FormatUint(uint64(s), 10) }

// UnmarshalText implements encoding.TextUnmarshaler.
func (s *snowflake) UnmarshalText(text []byte) error {
	if n, err := strconv.ParseUint(string(text), 10, 64); err == nil {
		*s = snowflake(n)
	}
	return nil
}

// millis returns when an id was made: https://discord.com/developers/docs/reference#snowflakes.
func (s snowflake) millis() int64 { return int64(s>>22) + 1_420_070_400_000 }

// file is an open file of the export, whose decoder stands before a message.
type file struct {
	io.Closer
	name    string
	channel channel
	dates   struct {
		After string `json:"after"`
	}

	in      io.LimitedReader
	decoder *jsontext.Decoder
	lines   int   // that the decoder has received
	err     error // of reading
}

var newline = []byte{'\n'}

func (f *file) Read(b []byte) (int, error) {
	n, err := f.in.Read(b)
	if f.lines += bytes.Count(b[:n], newline); err != nil && !errors.Is(err, io.EOF) {
		f.err = fmt.Errorf("read %s: %w", f.name, err)
	}
	return n, err
}

// open returns nil for a file that is not the export of a channel.
func open(fsys fs.FS, name string) (*file, error) {
	content, err := fsys.Open(name)
	if err != nil {
		return nil, err
	}
	in := bufio.NewReader(content)
	if start, _ := in.Peek(3); string(start) == "\uFEFF" {
		_, _ = in.Discard(3)
	}
	f := &file{Closer: content, name: name, in: io.LimitedReader{R: in, N: maxRecord}}
	if f.decoder = jsontext.NewDecoder(f, lenient); f.readHeader() {
		return f, nil
	}
	return nil, errors.Join(f.err, f.Close())
}

func (f *file) next(kind jsontext.Kind) bool {
	token, _ := f.decoder.ReadToken()
	return token.Kind() == kind
}

func (f *file) readHeader() bool {
	for ok := f.next('{'); ok && f.decoder.PeekKind() == '"'; {
		switch name, _ := f.decoder.ReadToken(); name.String() {
		case "channel":
			ok = json.UnmarshalDecode(f.decoder, &f.channel) == nil
		case "dateRange":
			ok = json.UnmarshalDecode(f.decoder, &f.dates) == nil
		case "messages":
			return f.channel.ID != 0 && f.next('[')
		default:
			ok = f.decoder.SkipValue() == nil
		}
	}
	return false
}

// each passes every message to use or skip. It cannot continue after invalid JSON.
func (f *file) each(ctx context.Context, use func(record.Place, *message) error, skip func(record.Place, record.Kind, string, string) error) error {
	for ctx.Err() == nil && f.decoder.PeekKind() != ']' {
		f.in.N = maxRecord
		text, err := f.decoder.ReadValue()
		at := record.Place{File: f.name, Line: 1 + f.lines - bytes.Count(f.decoder.UnreadBuffer(), newline) - bytes.Count(text, newline)}
		var m message
		switch {
		case f.err != nil:
			return f.err
		case err != nil:
			return skip(at, record.KindOther, "is the rest of a truncated or damaged file", "")
		case json.Unmarshal(text, &m, lenient) != nil:
			err = skip(at, record.KindMessage, "has a value of the wrong type", "")
		default:
			err = use(at, &m)
		}
		if err != nil {
			return err
		}
	}
	f.in.N = maxRecord
	_, _ = io.Copy(io.Discard, f) // a zip verifies its checksum at the end
	return errors.Join(ctx.Err(), f.err)
}
