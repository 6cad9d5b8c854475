package portable

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"strconv"
	"unicode"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/engine"
)

// The names of members that every event may have, beside the fields of its kind.
const (
	nameOrigin   = "origin"
	nameSeq      = "seq"
	nameID       = "id"
	nameAt       = "at"
	nameKind     = "kind"
	nameRoom     = "room"
	nameUser     = "user"
	nameWithheld = "withheld" // names of the fields that the export leaves out
	nameExtra    = "extra"    // fields of a later version, by number
	nameData     = "data"     // the whole content as raw data, if it cannot be written as fields
)

// unknownPrefix, followed by a number, names a kind that this version does not know.
const unknownPrefix = "kind_"

// emptyMap is an empty map in CBOR: content without any field.
var emptyMap = []byte{majorMap << 5}

// clock formats times. It reuses the text of the last second, because most lines have the same
// second as the line before.
type clock struct {
	second engine.Time
	text   []byte // up to the milliseconds
}

const (
	aSecond    = 1000
	timeLayout = "2006-01-02T15:04:05."
)

func (c *clock) append(dst []byte, t engine.Time) []byte {
	second, ms := t/aSecond, t%aSecond
	if c.text == nil || second != c.second {
		c.second, c.text = second, t.Std().AppendFormat(c.text[:0], timeLayout)
	}
	dst = append(append(dst, '"'), c.text...)
	return append(dst, byte('0'+ms/100), byte('0'+ms/10%10), byte('0'+ms%10), 'Z', '"')
}

// appendEvent appends the line of an event, with its newline. It returns false if the kind is known
// and the content cannot be written as fields.
func (c *clock) appendEvent(dst []byte, e *engine.Event, redactions Redaction) (line []byte, readable bool) {
	id := e.ID()
	dst = appendOrigin(append(dst, `{"origin":`...), e.Origin)
	dst = strconv.AppendUint(append(dst, `,"seq":`...), e.Seq, 10)
	dst = appendID(append(dst, `,"id":`...), id)
	dst = c.append(append(dst, `,"at":`...), id.Time())
	dst = append(dst, `,"kind":"`...)
	k := byNumber[e.Kind]
	if k == nil {
		dst = strconv.AppendUint(append(dst, unknownPrefix...), uint64(e.Kind), 10)
	} else {
		dst = append(dst, k.name...)
	}
	dst = append(dst, '"')
	if !e.Room.IsZero() {
		dst = appendID(append(dst, `,"room":`...), e.Room)
	}
	if !e.User.IsZero() {
		dst = appendID(append(dst, `,"user":`...), e.User)
	}
	dst, readable = appendContent(dst, k, e.Data, redactions)
	return append(dst, '}', '\n'), readable
}

// appendContent appends the fields of a payload, or raw data if it cannot be written as fields.
func appendContent(dst []byte, k *kind, data []byte, redactions Redaction) (line []byte, readable bool) {
	if k == nil {
		return appendRaw(dst, data), true
	}
	c := content{dst: dst, redactions: redactions}
	if c.fields(k.fields, items{b: data}) {
		return c.end(), true
	}
	if k.redacts(redactions) { // single fields of unreadable content cannot be left out, so all of it is
		return append(appendRaw(dst, emptyMap), `,"withheld":["data"]`...), false
	}
	return appendRaw(dst, data), false
}

func appendRaw(dst, data []byte) []byte {
	return appendBytes(append(dst, `,"data":`...), data)
}

// content encodes the fields of one payload.
type content struct {
	dst        []byte
	redactions Redaction
	withheld   []byte // names, as JSON writes them, with commas
	extra      []byte // members, likewise
}

// fields appends the fields of a map, each after a comma. It returns false if they cannot be written
// as JSON fields.
func (c *content) fields(fields []field, r items) bool {
	n := r.count(majorMap)
	next := uint64(0)
	for ; n > 0 && r.err == nil; n-- {
		key := r.want(majorUint)
		if key < next {
			return false
		}
		next = key + 1
		if f := keyed(fields, key); f != nil {
			c.field(f, &r)
		} else {
			c.unnamed(key, r.one())
		}
	}
	return r.err == nil && len(r.b) == 0
}

func (c *content) field(f *field, r *items) {
	c.dst = append(append(append(c.dst, `,"`...), f.name...), `":`...)
	if f.left&c.redactions == 0 {
		c.dst = appendValue(c.dst, f, r)
		return
	}
	value := r.one()
	if f.form == formText {
		c.dst = append(c.dst, `""`...)
		if len(value) > 0 && value[0] == majorText<<5 {
			return // the text was empty anyway
		}
	} else {
		c.dst = c.dst[:len(c.dst)-len(f.name)-len(`,"":`)]
	}
	c.withheld = append(append(append(c.withheld, `,"`...), f.name...), '"')
}

func (c *content) unnamed(key uint64, value []byte) {
	c.extra = strconv.AppendUint(append(c.extra, `,"`...), key, 10)
	c.extra = appendBytes(append(c.extra, `":`...), value)
}

func (c *content) end() []byte {
	if len(c.extra) > 0 {
		c.dst = append(append(append(c.dst, `,"extra":{`...), c.extra[1:]...), '}')
	}
	if len(c.withheld) > 0 {
		c.dst = append(append(append(c.dst, `,"withheld":[`...), c.withheld[1:]...), ']')
	}
	return c.dst
}

// appendValue appends the next item in the form of its field.
func appendValue(dst []byte, f *field, r *items) []byte {
	switch f.form {
	case formText:
		return appendText(dst, r)
	case formFlag:
		return strconv.AppendBool(dst, r.flag())
	case formID:
		return appendNamed(dst, r)
	case formBytes:
		return appendBytes(dst, r.bytes(majorBytes))
	case formHash:
		return append(hex.AppendEncode(append(dst, '"'), r.bytes(majorBytes)), '"')
	case formCount:
		return strconv.AppendUint(dst, r.want(majorUint), 10)
	case formTime:
		return appendMoment(dst, r)
	case formRole:
		return appendRole(dst, r)
	case formIDs:
		return appendList(dst, r, func(dst []byte) []byte { return appendNamed(dst, r) })
	case formItems:
		return appendList(dst, r, func(dst []byte) []byte { return appendItem(dst, f.items, r) })
	}
	r.fail()
	return dst
}

func appendList(dst []byte, r *items, one func(dst []byte) []byte) []byte {
	dst = append(dst, '[')
	for i := r.count(majorArray); i > 0 && r.err == nil; i-- {
		dst = append(one(dst), ',')
	}
	if dst[len(dst)-1] == ',' {
		dst = dst[:len(dst)-1]
	}
	return append(dst, ']')
}

// appendItem appends an object. Inside it, fields of later versions cannot be written.
func appendItem(dst []byte, fields []field, r *items) []byte {
	c := content{dst: append(dst, '{')}
	start := len(c.dst)
	if !c.fields(fields, items{b: r.one()}) || len(c.extra) > 0 {
		r.fail()
		return dst
	}
	if len(c.dst) > start {
		c.dst = append(c.dst[:start], c.dst[start+1:]...) // the first comma
	}
	return append(c.dst, '}')
}

func appendNamed(dst []byte, r *items) []byte {
	b := r.bytes(majorBytes)
	if len(b) != len(engine.ID{}) {
		r.fail()
		return dst
	}
	return appendID(dst, engine.ID(b))
}

// lastTime is the last millisecond that RFC 3339 can write.
const lastTime = 253_402_300_799_999

func appendMoment(dst []byte, r *items) []byte {
	n := r.want(majorUint)
	if n > lastTime {
		r.fail()
	}
	return appendTime(dst, engine.Time(n))
}

func appendRole(dst []byte, r *items) []byte {
	n := r.want(majorUint)
	if n > uint64(engine.RoleOwner) {
		r.fail()
		return dst
	}
	return append(append(append(dst, '"'), engine.Role(n).String()...), '"')
}

func appendOrigin(dst []byte, o engine.Origin) []byte {
	const digits = "0123456789abcdef"
	dst = append(dst, '"')
	for shift := 60; shift >= 0; shift -= 4 {
		dst = append(dst, digits[o>>shift&15])
	}
	return append(dst, '"')
}

// pairs are the digits of Crockford's base 32 for every ten bits.
var pairs = func() (t [1024][2]byte) {
	const digits = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
	for i := range t {
		t[i] = [2]byte{digits[i>>5], digits[i&31]}
	}
	return t
}()

// appendID writes the same as engine.ID.AppendText, but two digits at a time, because IDs make up
// half of most lines.
func appendID(dst []byte, id engine.ID) []byte {
	if id.IsZero() {
		return append(dst, '"', '"')
	}
	hi, lo := binary.BigEndian.Uint64(id[:8]), binary.BigEndian.Uint64(id[8:])
	dst = append(dst, '"')
	for shift := 120; shift >= 70; shift -= 10 {
		p := &pairs[hi>>(shift-64)&1023]
		dst = append(dst, p[0], p[1])
	}
	p := &pairs[(hi<<4|lo>>60)&1023]
	dst = append(dst, p[0], p[1])
	for shift := 50; shift >= 0; shift -= 10 {
		p := &pairs[lo>>shift&1023]
		dst = append(dst, p[0], p[1])
	}
	return append(dst, '"')
}

func appendTime(dst []byte, t engine.Time) []byte { return new(clock).append(dst, t) }

func appendBytes(dst, b []byte) []byte {
	return append(base64.StdEncoding.AppendEncode(append(dst, '"'), b), '"')
}

// plain marks the bytes that need no escape in a string (RFC 8259, section 7). It leaves out
// those with which characters begin that a terminal obeys: see obeyed.
var plain = func() (t [256]bool) {
	for c := range t {
		t[c] = c >= ' ' && c != '"' && c != '\\' && c != 0x7F && c != 0xC2 && c != 0xD8 && c != 0xE2
	}
	return t
}()

// obeyed reports whether a character moves a terminal's cursor, sets its title or turns the
// direction of text. JSON may hold such characters, but people read exports in terminals.
func obeyed(r rune) bool {
	return r >= 0x7F && r <= 0x9F || unicode.Is(unicode.Bidi_Control, r)
}

// appendText appends a string, if it is UTF-8.
func appendText(dst []byte, r *items) []byte {
	b := r.bytes(majorText)
	dst = append(dst, '"')
	from := 0
	for i := plainWords(b); i < len(b); i++ {
		c := b[i]
		switch {
		case c >= utf8.RuneSelf:
			if !utf8.Valid(b[i:]) {
				r.fail()
				return dst
			}
			return append(appendEscaped(append(dst, b[from:i]...), b[i:]), '"')
		case !plain[c]:
			dst = appendEscape(append(dst, b[from:i]...), c)
			from = i + 1
		}
	}
	return append(append(dst, b[from:]...), '"')
}

// appendEscaped appends UTF-8.
func appendEscaped(dst, b []byte) []byte {
	from := 0
	for i := 0; i < len(b); i++ {
		c := b[i]
		switch {
		case plain[c]:
		case c < utf8.RuneSelf:
			dst = appendEscape(append(dst, b[from:i]...), c)
			from = i + 1
		default:
			r, size := utf8.DecodeRune(b[i:])
			if obeyed(r) {
				dst = fmt.Appendf(append(dst, b[from:i]...), `\u%04x`, r)
				from = i + size
			}
			i += size - 1
		}
	}
	return append(dst, b[from:]...)
}

// plainWords returns how many bytes at the beginning of b are certainly plain ASCII. It tests eight
// bytes at a time.
func plainWords(b []byte) (n int) {
	const ones, high = 0x0101010101010101, 0x8080808080808080
	for ; len(b)-n >= 8; n += 8 {
		w := binary.LittleEndian.Uint64(b[n:])
		quote, slash, del := w^('"'*ones), w^('\\'*ones), w^(0x7F*ones)
		if (w|(w-' '*ones)|(quote-ones)|(slash-ones)|(del-ones))&high != 0 {
			break
		}
	}
	return n
}

func appendEscape(dst []byte, c byte) []byte {
	const digits = "0123456789abcdef"
	switch c {
	case '"', '\\':
		return append(dst, '\\', c)
	case '\n':
		return append(dst, '\\', 'n')
	case '\r':
		return append(dst, '\\', 'r')
	case '\t':
		return append(dst, '\\', 't')
	}
	return append(dst, '\\', 'u', '0', '0', digits[c>>4], digits[c&15])
}
