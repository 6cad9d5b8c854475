// Package pagesize bounds pages in bytes. A limit of items is not enough: a message or a room may
// be a thousand times as large as the usual one.
//
// Sizes are estimated from the values, and not from their encoding. So a page is cut before it is
// encoded, and has the same items in every format, from a cache or not.
package pagesize

import (
	"reflect"
	"strings"
)

// Max is the most bytes of items on a page, unless it has only one. Several such pages fit the queue
// of a connection.
const Max = 256 << 10

const (
	keySize    = 16 // a field's name and punctuation
	scalarSize = 28 // an ID, a time or a number
	flagSize   = 12
	longList   = 250 // items; a shorter list is not worth a look at its tag
)

// Of estimates the size of a value in JSON. The estimate is rarely too low, and for small values
// about twice too high.
func Of(v any) int { return size(reflect.ValueOf(v)) }

func size(v reflect.Value) (n int) {
	switch v.Kind() {
	case reflect.Invalid:
		return 0
	case reflect.Pointer, reflect.Interface:
		return size(v.Elem())
	case reflect.String:
		return textSize(v.String())
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Field(i); f.Kind() == reflect.String {
				if s := f.String(); s != "" {
					n += keySize + textSize(s)
				}
			} else if f.Kind() == reflect.Bool {
				n += flagSize // also if false: a reader's own reaction must not change the length of a page
			} else if f.Kind() == reflect.Slice && f.Len() > longList && v.Type().Field(i).Tag.Get("json") == "-" {
				n += f.Len() // it is not sent, but a page must not read any number of them
			} else if !f.IsZero() {
				n += keySize + size(f)
			}
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return v.Len()
		}
		for i := range v.Len() {
			n += 1 + size(v.Index(i))
		}
	case reflect.Map:
		for i := v.MapRange(); i.Next(); { // not Seq2, whose closure would move n to the heap in every call
			n += 2 + size(i.Key()) + size(i.Value())
		}
	default:
		return scalarSize
	}
	return n
}

// textSize returns the size of a string with its quotes and escapes.
func textSize(s string) int {
	n := len(s) + 2
	for i := range len(s) {
		switch c := s[i]; {
		case c > '\\' && c != 0xE2:
		case c == '"' || c == '\\' || c == '\n':
			n++
		case c < ' ':
			n += 5
		case c == 0xE2 && (strings.HasPrefix(s[i:], "\u2028") || strings.HasPrefix(s[i:], "\u2029")):
			n += 3
		}
	}
	return n
}

// Fit returns how many of the first items fit a page: at least one, if there is any.
func Fit[T any](items []T) int {
	_, n := Around(len(items), 0, func(i int) int { return Of(&items[i]) })
	return n
}

// Around returns the range of n items that fits a page. It contains the item at anchor, or the last
// one if anchor is beyond it, and grows in both directions alternately.
func Around(n, anchor int, size func(i int) int) (from, to int) {
	if n == 0 {
		return 0, 0
	}
	from = min(anchor, n-1)
	to = from + 1
	left := Max - size(from)
	take := func(i int) bool {
		if i < 0 || i >= n {
			return false
		}
		s := size(i)
		if s > left {
			return false
		}
		left -= s
		return true
	}
	for back, forth := true, true; back || forth; {
		if back = back && take(from-1); back {
			from--
		}
		if forth = forth && take(to); forth {
			to++
		}
	}
	return from, to
}
