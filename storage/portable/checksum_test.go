package portable

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/klatch-chat/klatch/engine"
)

// escapeExample is an export with every kind, and with text that JSON can spell in several ways.
func escapeExample(t testing.TB) string {
	l := example(t)
	for _, body := range []string{"a\u202eb\u0085\x7f", "\b\f", "</é> \u2028 \\u0041 \\"} {
		l.add(engine.KindPosted, engine.ID{1}, engine.ID{2}, &engine.Posted{Body: body})
	}
	l.add(engine.KindRoomDeleted, engine.ID{1}, engine.ID{2}, map[uint64]int{9: 1, 10: 2})
	return l.write(l.header(), func(*engine.Event) Redaction { return 0 })
}

// sorted writes each line again with sorted keys.
func sorted(t testing.TB, file string) string {
	var out bytes.Buffer
	for line := range strings.Lines(file) {
		var v any
		d := json.NewDecoder(strings.NewReader(line))
		d.UseNumber()
		if err := errors.Join(d.Decode(&v), json.NewEncoder(&out).Encode(v)); err != nil {
			t.Fatal(err)
		}
	}
	return out.String()
}

func asciiOnly(file string) string {
	var b strings.Builder
	for _, unit := range utf16.Encode([]rune(file)) {
		if unit < 0x80 {
			b.WriteByte(byte(unit))
		} else {
			fmt.Fprintf(&b, `\u%04X`, unit)
		}
	}
	return b.String()
}

// resigned gives a file the checksum of its bytes.
func resigned(file string) string {
	body := file[:strings.LastIndex(file, `{"events"`)]
	return fmt.Sprintf("%s{\"events\":%d,\"sha256\":\"%x\"}\n", body, strings.Count(body, "\n")-1, sha256.Sum256([]byte(body)))
}

var (
	spaced    = strings.NewReplacer(`":`, `": `, `,"`, `, "`).Replace
	unescaped = strings.NewReplacer(`\u202e`, "\u202e", `\u0085`, "\u0085", `\u007f`, "\x7f").Replace
)

func TestReformattedFiles(t *testing.T) {
	current := escapeExample(t)
	want, _ := readAll(current)
	for release, file := range map[string]string{"current": current, "first": resigned(unescaped(current))} {
		for name, variant := range map[string]string{
			"as written":       file,
			"sorted":           sorted(t, file),
			"Python":           asciiOnly(spaced(sorted(t, file))),
			"spaces":           spaced(file),
			"ASCII":            asciiOnly(file),
			"short escapes":    strings.NewReplacer(`\u0008`, `\b`, `\u000c`, `\f`, "/", `\/`).Replace(unescaped(file)),
			"blank lines":      file + "\n \r\n\t",
			"no final newline": strings.TrimSpace(file),
			"Windows":          "\uFEFF" + strings.TrimSpace(strings.ReplaceAll(file, "\n", "\r\n")),
			"own checksum":     resigned(sorted(t, file)),
		} {
			if got, err := readAll(variant); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%s, %s: %d events, %v", release, name, len(got), err)
			}
			if !relayed(variant, nil) || !IsExport([]byte(variant)) {
				t.Errorf("%s, %s: the relay or IsExport refuses it", release, name)
			}
			for _, change := range [][2]string{{`"Yes"`, `"Yes "`}, {`"1.0.0"`, `"1.0.1"`}, {`["password"]`, `[]`}} {
				changed := strings.Replace(variant, change[0], change[1], 1)
				if _, err := readAll(changed); changed != variant && (err == nil || relayed(changed, nil)) {
					t.Errorf("%s, %s: %s is accepted for %s", release, name, change[1], change[0])
				}
			}
		}
	}
}

func TestReformattedFileIsCutOrDamaged(t *testing.T) {
	file := strings.TrimSpace(spaced(sorted(t, escapeExample(t))))
	random := rand.New(rand.NewPCG(1, 2))
	for range 100 {
		at := random.IntN(len(file))
		if _, err := readAll(file[:at]); !errors.Is(err, ErrCut) || !relayed(file[:at], ErrCut) {
			t.Fatalf("cut at %d: %v", at, err)
		}
		damaged := file[:at] + "~" + file[at+1:]
		if _, err := readAll(damaged); err == nil || relayed(damaged, nil) {
			t.Fatalf("damage at %d is accepted", at)
		}
	}
	events := file[:strings.LastIndex(file, "\n")+1]
	if _, err := readAll(events + "\n\n"); !errors.Is(err, ErrCut) || !relayed(events+"\n\n", ErrCut) {
		t.Errorf("blank lines in place of the trailer: %v", err)
	}
	for _, bad := range []string{strings.Replace(file, "\n", "\n\n", 1), file + "\n\n" + file[len(events):]} {
		if _, err := readAll(bad); err == nil || relayed(bad, nil) {
			t.Error("lines after a blank line are accepted")
		}
	}
}

func TestReformattedFileResumes(t *testing.T) {
	file := escapeExample(t)
	lines := strings.SplitAfter(file, "\n")
	cut := "\uFEFF" + sorted(t, strings.Join(lines[:5], "")) + lines[5][:20]
	r, err := NewReader(strings.NewReader(cut))
	for err == nil {
		_, err = r.Next()
	}
	out := bytes.NewBufferString(cut[:r.Size()])
	w := r.Continue(out)
	for _, line := range lines[5 : len(lines)-2] {
		w.Line([]byte(line))
	}
	w.Close()
	if _, err := readAll(out.String()); err != nil {
		t.Error(err)
	}
}

func TestIsExport(t *testing.T) {
	for start, want := range map[string]bool{
		`{"after":"` + strings.Repeat("A", 9000) + `","klatch_export":1,"no`: true,
		"{\n  \"klatch_export\": 1":                         true,
		`{"type":"version"}` + "\n" + `{"klatch_export":1}`: false,
		`{"text":"klatch_export","a":{"klatch_export":1}}`:  false,
		`["klatch_export"]`:                                 false,
		"":                                                  false,
	} {
		if IsExport([]byte(start)) != want {
			t.Errorf("%.60q: want %v", start, want)
		}
	}
}

// FuzzCanonical checks that encoding a line again changes no value, and that a Relay survives any line.
func FuzzCanonical(f *testing.F) {
	file := escapeExample(f)
	for line := range strings.Lines(sorted(f, file)) {
		f.Add(line)
	}
	header, _, _ := strings.Cut(file, "\n")
	f.Fuzz(func(t *testing.T, line string) {
		r := NewRelay()
		io.WriteString(r, header+"\n"+line+"\n{}\n")
		r.Close()
		if _, err := members([]byte(line)); err != nil {
			return
		}
		line = strings.ReplaceAll(line, "\n", " ")
		if got := (canonical{}).line([]byte(line)); sorted(t, string(got)) != sorted(t, line) {
			t.Errorf("%s became %s", line, got)
		}
	})
}
