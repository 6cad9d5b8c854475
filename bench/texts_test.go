package bench

import (
	"bytes"
	"encoding/json"
	"testing"
	"time"
	"unicode/utf8"
)

// Bodies have their size and their mark in every language, differ in their text, and are valid in JSON as they are.
func TestBodies(t *testing.T) {
	const rooms, posts = 150, 600
	for _, size := range []int{minBody, 200, 3000} {
		texts := textsFor(Config{Rooms: rooms, Rate: posts, Duration: time.Second, Body: size})
		different := map[string]bool{}
		for i := range posts {
			m := mark{i % rooms, uint32(i / rooms), int64(i) * 1e6}
			body := texts.appendBody([]byte("before"), m, i%rooms, size)[len("before"):]
			if got, ok := readMark(body); !ok || got != m || len(body) != size || !utf8.Valid(body) {
				t.Fatalf("%v in %d bytes is %q", m, size, body)
			}
			if quoted, _ := json.Marshal(string(body)); !bytes.Equal(quoted[1:len(quoted)-1], body) {
				t.Fatalf("%q needs escapes", body)
			}
			different[string(body[len(m.append(nil)):])] = true
		}
		if len(different) < posts*8/10 {
			t.Errorf("%d bodies of %d bytes have %d texts", posts, size, len(different))
		}
	}
}
