package realtime

import (
	"bytes"
	"encoding/json"
	"reflect"
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

const commonPost = `{"type":"post","ref":4711,"room":"01ARZ3NDEKTSV4RRFFQ69G5FAV","body":"Shall we have tea at five? I will bring the scones.","nonce":"k3J9x0aQ"}`

// commonFrames must take the fast path.
var commonFrames = []string{
	commonPost,
	`{"type":"read","room":"01ARZ3NDEKTSV4RRFFQ69G5FAV","id":"01ARZ3NDEKTSV4RRFFQ69G5FAW"}`,
	`{"room": "tea", "ref": 0, "type": "typing"}`,
	`{"body":""}`,
	`{"type":"get","ref":1,"paths":["/me","/rooms"],"etags":["", "a"],"position":"p","compress":true,"interactive":true}`,
	`{"type":"watch","watch":{"rooms":["A"],"members":["A","B"],"users":["C"],"slow_counts":true,"watched_signals":true,"details":true}}`,
	`{"id":"A","id":"","ref":1,"ref":2,"paths":["a","b"],"paths":["c"],"watch":{"rooms":["A"]},"watch":{"users":["B"]}}`,
	`{"type":"p\u006fst","body":"é 🍵 \"\\\/\b\f\n\r\t\u0000\u00E9\uffff\\u0041"}`,
	`{"ref":999999999999999999}`,
}

// unusualFrames must be left to encoding/json.
var unusualFrames = []string{
	``, `{`, `{}`, `null`, `[]`, `{"id"}`, `{"id":}`, `{"id":"A"`, `{"id":"A",}`, `{"id":"A"}x`, `{"id":"A""room":"B"}`,
	`{"paths":[]}`, `{"paths":["a",]}`, `{"paths":["a""b"]}`, `{"paths":[null]}`, `{"paths":["a"}`, `{"compress":truer}`, `{"watch":{"id":"A"}}`,
	`{"ID":"A"}`, `{"\u0069d":"A"}`, `{"type":"post","data":1}`, `{"body":null}`, `{"room":1}`,
	`{"ref":"1"}`, `{"ref":-1}`, `{"ref":01}`, `{"ref":1.0}`, `{"ref":1e3}`, `{"ref":9223372036854775808}`,
	`{"body":"\ud83c\udf75"}`, `{"body":"\udc00"}`, `{"body":"\u+041"}`, `{"body":"\u0_41"}`, `{"body":"\u41"}`, `{"body":"\x"}`, `{"body":"\`,
	"{\"body\":\"\xff\"}", "{\"body\":\"\xed\xa0\x80\"}", "{\"body\":\"\n\"}",
}

func TestDecodeCommonTakesOnlyCommonFrames(t *testing.T) {
	t.Parallel()
	for _, data := range commonFrames {
		if !decodeCommon([]byte(data), &frame{}) {
			t.Errorf("%q is left to encoding/json", data)
		}
	}
	for _, data := range unusualFrames {
		if decodeCommon([]byte(data), &frame{}) {
			t.Errorf("%q takes the fast path", data)
		}
	}
}

// FuzzDecodeCommon checks that the fast path agrees with encoding/json, or changes nothing.
func FuzzDecodeCommon(f *testing.F) {
	for _, seed := range append(commonFrames, unusualFrames...) {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var got, want frame
		data := []byte(text)
		if decodeCommon(data, &got) {
			if err := json.Unmarshal(data, &want); err != nil {
				t.Fatalf("%q is accepted: %v", text, err)
			}
		}
		if string(data) != text {
			t.Errorf("%q has become %q", text, data)
		}
		clear(data) // the socket reuses it
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%q is %+v, not %+v", text, got, want)
		}
	})
}

// checkEncoding compares jsonBuffer.encode with encoding/json.
func checkEncoding(t *testing.T, v any) {
	t.Helper()
	var want bytes.Buffer
	e := json.NewEncoder(&want)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		t.Fatal(err)
	}
	b := jsonBuffers.Get().(*jsonBuffer)
	defer b.free()
	if got := string(b.encode(v)) + "\n"; got != want.String() {
		t.Errorf("got  %swant %s", got, &want)
	}
}

// FuzzAppendCommon checks that the fast path writes the bytes that encoding/json writes.
func FuzzAppendCommon(f *testing.F) {
	f.Add("", "", []byte{}, int64(0), uint8(0))
	f.Add("<tea> & / é 🍵 \u2028\u2029\ufffd", "n", []byte("0123456789abcdef"), int64(1893553445006), uint8(3))
	f.Add("\"\\\b\f\n\r\t\x00\x1f\x7f", "\xff\xe2\x80\xed\xa0\x80", []byte{0xff}, int64(-1), uint8(5))
	f.Add("x", "", []byte{1}, int64(1<<63-1), uint8(2))
	f.Fuzz(func(t *testing.T, text, other string, bits []byte, n int64, shape uint8) {
		var id engine.ID
		copy(id[:], bits)
		ack := &postAck{Type: other, ID: id, At: engine.Time(n), Position: text, Durability: engine.Durability(other)}
		m := engine.Message{ID: id, Room: engine.ID{1}, User: engine.ID{2}, Body: text, At: engine.Time(n), Nonce: other}
		if shape&1 != 0 {
			ack.Ref, m.ReplyTo = &n, id
		}
		m.Mentions = []engine.ID{id, {}, {3}}[:shape>>1&3]
		for _, v := range []any{ack, &engine.MessageNotice{Type: other, Message: m}} {
			if _, ok := appendCommon(nil, v); !ok {
				t.Errorf("%+v is left to encoding/json", v)
			}
			checkEncoding(t, v)
		}
	})
}

// TestAppendCommonKnowsEveryField fails for a new field that the fast path neither writes nor
// leaves to encoding/json.
func TestAppendCommonKnowsEveryField(t *testing.T) {
	t.Parallel()
	for _, typ := range []reflect.Type{
		reflect.TypeFor[postAck](), reflect.TypeFor[engine.MessageNotice](), reflect.TypeFor[engine.Ready](), reflect.TypeFor[activityAck](),
	} {
		checkEncoding(t, reflect.Zero(reflect.PointerTo(typ)).Interface())
		checkEncoding(t, reflect.New(typ).Interface())
		for _, field := range reflect.VisibleFields(typ) {
			t.Run(typ.Name()+"."+field.Name, func(t *testing.T) {
				v := reflect.New(typ)
				fill(v.Elem().FieldByIndex(field.Index))
				checkEncoding(t, v.Interface())
			})
		}
	}
}

func BenchmarkCommonJSON(b *testing.B) {
	const at = 1893553445006
	id, data := engine.ID{1}, []byte(commonPost)
	var f frame
	decodeCommon(data, &f)
	ack := &postAck{typeAck, f.Ref, id, at, "AQIDBAUGBwgJCgsMDQ4PEA", "synced"}
	notice := &engine.MessageNotice{Type: "message", Message: engine.Message{ID: id, Room: id, User: id, Body: *f.Body, At: at, Nonce: f.Nonce}}
	buffer := jsonBuffers.Get().(*jsonBuffer)
	defer buffer.free()
	for _, bench := range []struct {
		name string
		run  func()
	}{
		{"post/fast", func() { f = frame{}; decodeCommon(data, &f) }},
		{"post/reflect", func() { f = frame{}; _ = json.Unmarshal(data, &f) }},
		{"ack/fast", func() { buffer.encode(ack) }},
		{"ack/reflect", func() { buffer.Reset(); _ = buffer.Encode(ack) }},
		{"message/fast", func() { buffer.encode(notice) }},
		{"message/reflect", func() { buffer.Reset(); _ = buffer.Encode(notice) }},
	} {
		b.Run(bench.name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				bench.run()
			}
		})
	}
}
