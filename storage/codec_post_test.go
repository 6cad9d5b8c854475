package storage

import (
	"bytes"
	"reflect"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

// A new field of a post must leave the plain form, or it would not be stored.
func TestEveryOtherFieldMakesAPostNotPlain(t *testing.T) {
	for field := range reflect.TypeFor[engine.Posted]().Fields() {
		p := &engine.Posted{}
		switch v := reflect.ValueOf(p).Elem().FieldByIndex(field.Index); v.Kind() {
		case reflect.String:
			v.SetString("text")
		case reflect.Bool:
			v.SetBool(true)
		case reflect.Array:
			v.Index(0).SetUint(1)
		case reflect.Slice:
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		default:
			t.Fatalf("add a case for %s", field.Name)
		}
		if want := field.Name == "Body" || field.Name == "Nonce"; isPlainPost(p) != want {
			t.Errorf("a post with %s is plain: got %v, want %v", field.Name, !want, want)
		}
	}
}

func FuzzEncodePlainPost(f *testing.F) {
	for _, size := range []int{0, 1, 23, 24, 255, 256, 65535, 65536} {
		f.Add(strings.Repeat("a", size), "")
		f.Add("é 🍵", strings.Repeat("n", size))
	}
	f.Add("\xff", "\x00")
	f.Fuzz(func(t *testing.T, body, nonce string) {
		p := &engine.Posted{Body: body, Nonce: nonce}
		got := must(new(Store).EncodePayload(p))
		if want := must(encMode.Marshal(p)); !bytes.Equal(got, want) {
			t.Fatalf("got %x, want %x", got, want)
		}
		wantSameDecoding(t, got)
	})
}

func FuzzDecodePlainPost(f *testing.F) {
	for _, p := range []engine.Posted{{}, {Body: "tea", Nonce: "n"}, {Body: strings.Repeat("é", 200)}, {Body: "tea", ReplyTo: engine.ID{1}}} {
		b := must(encMode.Marshal(p))
		for size := range len(b) + 1 {
			f.Add(b[:size])
		}
		f.Add(append(b, 0))
	}
	f.Fuzz(wantSameDecoding)
}

func wantSameDecoding(t *testing.T, b []byte) {
	var got, want engine.Posted
	err := unmarshal(b, &got)
	wantErr := decMode.Unmarshal(b, &want)
	if (err == nil) != (wantErr == nil) || !reflect.DeepEqual(got, want) {
		t.Errorf("%x is %+v, %v: want %+v, %v", b, got, err, want, wantErr)
	}
}

func TestPlainPostsAreDecodedWithoutTheLibrary(t *testing.T) {
	for _, p := range []engine.Posted{{Body: "tea"}, {Body: strings.Repeat("é", 200), Nonce: strings.Repeat("n", 26)}} {
		if !decodePlainPost(must(encMode.Marshal(p)), new(engine.Posted)) {
			t.Errorf("%+v is left to the library", p)
		}
	}
}
