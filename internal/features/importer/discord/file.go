package discord

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/internal/features/importer/record"
)

// maxRecord is about the most bytes of one message.
const maxRecord = 64 << 20

var lenient = json.JoinOptions(jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))

// snowflake is an id; zero if it is missing or malformed.
type snowflake uint64

func (s snowflake) String() string { return strconv.FormatUint(uint64(s), 10) }

// optional returns "" for a missing id.
func (s snowflake) optional() string {
	if s == 0 {
		return ""
	}
	return s.String()
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (s *snowflake) UnmarshalText(text []byte) error {
	if n, err := strconv.ParseUint(string(text), 10, 64); err == nil {
		*s = snowflake(n)
	}
	return nil
}

// millis returns when an id was made: https://discord.com/developers/docs/reference#snowflakes.
func (s snowflake) millis() int64 { return int64(s>>22) + 1_420_070_400_000 }

// header is what a file says beside its messages.
type header struct {
	name     string
	channel  channel
	exported time.Time // zero in old versions
	period   *period   // nil if it is unknown, or the file is damaged

	// The first pass finds these.
	newer         []*header // the later exports of its channel that have some of its messages
	size, missing int       // its messages, and how many of them those exports lack
}

// file is an open file of the export.
type file struct {
	io.Closer
	header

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

func open(fsys fs.FS, name string) (*file, error) {
	content, err := fsys.Open(name)
	if err != nil {
		return nil, err
	}
	in := bufio.NewReader(content)
	if start, _ := in.Peek(3); string(start) == "\uFEFF" {
		_, _ = in.Discard(3)
	}
	f := &file{Closer: content, header: header{name: name}, in: io.LimitedReader{R: in, N: maxRecord}}
	f.decoder = jsontext.NewDecoder(f, lenient)
	return f, nil
}

// readHeader returns nil for a file that is not the export of a channel. Tools that rewrite JSON may put the messages first.
func readHeader(fsys fs.FS, name string) (*header, error) {
	f, err := open(fsys, name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if !f.next('{') || !f.findMessages() {
		return nil, f.err
	}
	if f.channel.ID == 0 || f.channel.guild.ID == 0 && f.channel.guild.Name == "" || f.exported.IsZero() {
		for f.decoder.PeekKind() != ']' && f.decoder.SkipValue() == nil {
			f.in.N = maxRecord
		}
		if f.next(']') {
			f.findMessages()
		}
	}
	if f.channel.ID == 0 {
		return nil, f.err
	}
	return new(f.header), f.err
}

// skipOther reports a file without a header, which may be a damaged export.
func (r *reader) skipOther(name string) error {
	f, err := open(r.fsys, name)
	if err != nil {
		return err
	}
	defer f.Close()
	reason := "is not the export of a channel"
	if f.decoder.SkipValue() != nil && f.in.N > 0 {
		reason = record.NotJSON
	}
	return cmp.Or(f.err, r.sink.Skip(record.Place{File: name}, record.KindOther, reason, ""))
}

func (f *file) next(kind jsontext.Kind) bool {
	token, _ := f.decoder.ReadToken()
	return token.Kind() == kind
}

// findMessages reads the header up to the first message.
func (f *file) findMessages() bool {
	for ok := true; ok && f.decoder.PeekKind() == '"'; {
		switch name, _ := f.decoder.ReadToken(); name.String() {
		case "channel":
			ok = json.UnmarshalDecode(f.decoder, &f.channel) == nil
		case "guild":
			value, err := f.decoder.ReadValue()
			ok, _ = err == nil, json.Unmarshal(value, &f.channel.guild, lenient) // it is optional
		case "exportedAt":
			value, err := f.decoder.ReadValue()
			ok, _ = err == nil, json.Unmarshal(value, &f.exported)
		case "dateRange":
			value, err := f.decoder.ReadValue()
			if ok = err == nil; json.Unmarshal(value, &f.period) != nil {
				f.period = nil
			}
		case "messages":
			return f.next('[')
		default:
			ok = f.decoder.SkipValue() == nil
		}
	}
	return false
}

// each passes every message to use or skip. It cannot continue after invalid JSON.
func (f *file) each(ctx context.Context, use func(record.Place, *message) error, skip func(record.Place, record.Kind, string, string) error) error {
	if !f.next('{') || !f.findMessages() {
		return cmp.Or(f.err, fmt.Errorf("%s has changed during the import", f.name))
	}
	for ctx.Err() == nil && f.decoder.PeekKind() != ']' {
		f.in.N = maxRecord
		text, err := f.decoder.ReadValue()
		at := record.Place{File: f.name, Line: 1 + f.lines - bytes.Count(f.decoder.UnreadBuffer(), newline) - bytes.Count(text, newline)}
		m := message{notUTF8: !utf8.Valid(text)}
		switch {
		case f.err != nil:
			return f.err
		case err != nil:
			return skip(at, record.KindOther, record.DamagedRest, "")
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
