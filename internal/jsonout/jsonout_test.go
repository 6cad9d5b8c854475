package jsonout_test

import (
	"bytes"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"io"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/details"
	"github.com/klatch-chat/klatch/internal/features/inbox"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/jsonout"
)

// fill sets about two thirds of all fields, so that the test notices a field that an encoder lacks.
func fill(rng *rand.Rand, v reflect.Value, text string) {
	if !v.CanSet() || v.Kind() != reflect.Struct && rng.IntN(3) == 0 {
		return
	}
	switch v.Kind() {
	case reflect.String:
		if v.Type() == reflect.TypeFor[engine.AppData]() {
			v.SetString(randomData(rng, text))
			return
		}
		v.SetString(text[rng.IntN(len(text)+1):])
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int, reflect.Int64:
		v.SetInt(rng.Int64N(1 << 42))
	case reflect.Uint8:
		v.SetUint(rng.Uint64N(uint64(engine.RoleOwner) + 1))
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(rng, v.Elem(), text)
	case reflect.Struct:
		for i := range v.NumField() {
			fill(rng, v.Field(i), text)
		}
	case reflect.Map:
		item := reflect.New(v.Type().Elem()).Elem()
		fill(rng, item, text)
		v.Set(reflect.MakeMap(v.Type()))
		for range 1 + rng.IntN(3) {
			v.SetMapIndex(reflect.ValueOf(engine.ID{byte(rng.Uint32())}), item)
		}
	case reflect.Slice:
		if v.Type() == reflect.TypeFor[json.RawMessage]() {
			v.SetBytes([]byte(randomData(rng, text)))
			return
		}
		v.Set(reflect.MakeSlice(v.Type(), rng.IntN(3), 2))
		fallthrough
	case reflect.Array:
		for i := range v.Len() {
			fill(rng, v.Index(i), text)
		}
	default:
		panic("add a case for " + v.Type().String())
	}
}

// randomData returns an app's data, which is sometimes not JSON.
func randomData(rng *rand.Rand, text string) string {
	return []string{"", `{"a": ["<b>", 1]}`, "null", text}[rng.IntN(3+rng.IntN(2))]
}

type page engine.Page

func (p *page) AppendJSON(b []byte) ([]byte, error) { return jsonout.Page(b, (*engine.Page)(p)) }

type ready engine.Ready

func (r *ready) AppendJSON(b []byte) ([]byte, error) { return jsonout.Ready(b, (*engine.Ready)(r)) }

type notice engine.MessageNotice

func (n *notice) AppendJSON(b []byte) ([]byte, error) {
	return jsonout.MessageNotice(b, (*engine.MessageNotice)(n))
}

func FuzzEqualsEncodingJSON(f *testing.F) {
	f.Add(uint64(1), "a \"b\" \\ / <&> \b\f\n\r\t\x00\x7f é\u2028\u2029\ufffd😀\xff.")
	f.Fuzz(func(t *testing.T, seed uint64, text string) {
		rng := rand.New(rand.NewPCG(seed, 0))
		for range 200 {
			for _, v := range []jsonout.Appender{
				new(page), new(ready), new(notice), new(rooms.MemberList), new(rooms.NamesakeList), new(details.PageDetails), new(inbox.Activity),
			} {
				fill(rng, reflect.ValueOf(v).Elem(), text)
				want := bytes.NewBufferString("kept")
				enc := json.NewEncoder(want)
				enc.SetEscapeHTML(false)
				got, err := v.AppendJSON([]byte("kept"))
				if refused := enc.Encode(v); (err == nil) != (refused == nil) || err == nil && string(got)+"\n" != want.String() {
					t.Fatalf("got %s, %v\nwant %s, %v", got, err, want, refused)
				}
			}
		}
	})
}

func BenchmarkMessage(b *testing.B) {
	m, buf := &engine.Message{ID: engine.ID{1}, Room: engine.ID{2}, User: engine.ID{3}, At: 1 << 40, Body: strings.Repeat("word ", 20)}, make([]byte, 0, 1024)
	for name, encode := range map[string]func() error{
		"jsonout":    func() error { _, err := jsonout.Message(buf, m); return err },
		"standard":   func() error { return json.NewEncoder(io.Discard).Encode(m) },
		"experiment": func() error { return jsonv2.MarshalWrite(io.Discard, m) },
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if err := encode(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
