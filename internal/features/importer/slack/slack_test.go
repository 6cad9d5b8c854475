package slack

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"testing/iotest"
	"time"

	"github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/testenv"
)

type sink struct {
	people   []record.Person
	rooms    []record.Room
	messages []record.Message
	skipped  []string
	places   []record.Place // of messages, imported or not
}

func (s *sink) Person(p record.Person) error { s.people = append(s.people, p); return nil }
func (s *sink) Room(r record.Room) error     { s.rooms = append(s.rooms, r); return nil }

func (s *sink) Message(m record.Message) error {
	s.messages, s.places = append(s.messages, m), append(s.places, m.Place)
	return nil
}

func (s *sink) Emoji(record.Emoji) error { return nil }

func (s *sink) Skip(at record.Place, kind record.Kind, reason, _ string) error {
	if kind == record.KindMessage {
		s.places = append(s.places, at)
	}
	s.skipped = append(s.skipped, fmt.Sprintf("%s %s %s", at, kind, reason))
	return nil
}

const day = "general/2024-01-01.json"

// export returns an export with the channel general, and with files given as name, content.
func export(files ...string) fstest.MapFS {
	fsys := fstest.MapFS{}
	for file := range slices.Chunk(append([]string{
		"users.json", `[{"id":"U1","team_id":"T1","name":"ada"}]`, "channels.json", `[{"id":"C1","name":"general"}]`,
	}, files...), 2) {
		fsys[file[0]] = &fstest.MapFile{Data: []byte(file[1])}
	}
	return fsys
}

// list returns a list whose elements begin in the lines 1, 2, 3 and so on.
func list(elements ...string) string { return "[" + strings.Join(elements, ",\n") + "]" }

func post(fields string) string { return `{"ts":"1700000000.000100","user":"U1",` + fields + `}` }

func read(t testing.TB, fsys fs.FS) *sink {
	t.Helper()
	s := &sink{}
	if err := Read(t.Context(), fsys, s); err != nil {
		t.Fatal(err)
	}
	return s
}

func equal[T any](t *testing.T, got []T, want ...T) {
	t.Helper()
	if len(got)+len(want) > 0 && !reflect.DeepEqual(got, want) {
		t.Errorf("got\n%+v\nwant\n%+v", got, want)
	}
}

func each[T any](list []T, describe func(T) string) (out []string) {
	for _, v := range list {
		out = append(out, describe(v))
	}
	return out
}

func text(m record.Message) string {
	return record.ReplaceMentions(m.Text, func(key string) string { return "{" + key + "}" })
}

func TestDetect(t *testing.T) {
	if !Detect(export()) || Detect(fstest.MapFS{"import.jsonl": {}, "users.json": {}, "channels.json/a": {}}) {
		t.Error("only a list of rooms marks an export")
	}
}

func TestPeople(t *testing.T) {
	s := read(t, export("users.json", "\ufeff"+list(
		`{"id":"U1","team_id":"T1","name":"ada","deleted":true,"profile":{"real_name":"Ada L","email":"ada@a.test","fields":[]}}`,
		`{"id":"U2","name":"ci","is_bot":true,"profile":{"bot_id":"B2"}}`, `{"id":"U1"}`, `{"name":"x"}`, `{"id":7}`,
	), day, list(
		`{"ts":"1","text":"a","user":"U9"}`,
		`{"ts":"2","text":"a","user":"U8","user_profile":{"name":"guest","real_name":"Gu Est","team":"T2"}}`,
		`{"ts":"3","text":"a","bot_id":"B1","username":"Alerts"}`, `{"ts":"4","text":"a","bot_id":"B1"}`,
		`{"ts":"5","text":"a","bot_id":"B2"}`, `{"ts":"6","text":"a","username":"hook"}`,
		`{"ts":"7","text":"a","user":"USLACKBOT","subtype":"slackbot_response"}`,
		`{"ts":"8","text":"a","subtype":"file_comment","comment":{"user":"U1"}}`,
	)))
	equal(t, each(s.people, func(p record.Person) string {
		return fmt.Sprintf("%s %s/%s/%s bot=%v off=%v", p.Identity, p.Username, p.Name, p.Email, p.Bot, p.Disabled)
	}), "slack:T1:U1 ada/Ada L/ada@a.test bot=false off=true", "slack:T1:U2 ci// bot=true off=false",
		"slack:T2:U8 guest/Gu Est/ bot=false off=true", "slack:T1:B1:alerts Alerts/Alerts/ bot=true off=false", "slack:T1:B1 bot/bot/ bot=true off=false",
		"slack:T1:bot:hook hook/hook/ bot=true off=false", "slack:T1:USLACKBOT slackbot/Slackbot/ bot=true off=false")
	equal(t, each(s.messages, func(m record.Message) string { return m.Author }), "U9", "U8", "B1:alerts", "B1", "U2", "bot:hook", "USLACKBOT", "U1")
	equal(t, s.skipped, "users.json:3 person is listed twice", "users.json:4 person has no id", "users.json:5 person has a value of the wrong type")
}

func TestRooms(t *testing.T) {
	long := strings.Repeat("t", 2000)
	s := read(t, export("channels.json", list(
		`{"id":"C1","name":"general","members":null,"creator":"U1","topic":{"value":""},"purpose":{"value":"ask <@U1> &amp; <#C1>"}}`,
		`{"id":"C2","name":"old","is_private":true,"is_archived":true,"members":["U2","U1"],"creator":"U2","topic":{"value":"`+long+`"}}`,
		`{"id":"G1","name":"board"}`,
	), "groups.json", `[{"id":"G1","name":"board","members":["U1"]}]`, "dms.json", `[{"id":"D1","members":["U1","U1"]}]`,
		"teams/eu/users.json", `[{"id":"U1"}]`, "mpims.json", "null", "integration_logs.json", `[{}]`,
		"teams/eu/mpims.json", `[{"id":"G2","name":"mpdm-a--b-1","members":["U1","U2"],"purpose":{"value":"Group messaging"}}]`,
		"teams/eu/mpdm-a--b-1/2024-01-01.json", list(post(`"text":"a"`)), "D1/2024-01-01.json", list(post(`"text":"a"`))))
	equal(t, each(s.rooms, func(r record.Room) string {
		return fmt.Sprintf("%s %q %q %d %v %v %v", r.Key, r.Name, r.Topic, r.Access, r.Archived, r.Members, r.Moderators)
	}), `C1 "general" "ask @ada & #general" 1 false [] []`, `C2 "old" "`+long+`" 0 true [U1 U2] [U2]`,
		`G1 "board" "" 0 false [U1] []`, `D1 "" "" 2 false [U1] []`, `G2 "" "" 2 false [U1 U2] []`)
	equal(t, each(s.messages, func(m record.Message) string { return m.Room }), "D1", "G2")
	equal(t, s.skipped, "groups.json:1 room is listed twice", "integration_logs.json:1 other has no counterpart in klatch", "teams/eu/users.json:1 person is listed twice")
}

func TestFolders(t *testing.T) {
	for _, c := range []struct{ name, public, private, folders, want string }{
		{"half-width katakana", "ビデオ", "", "ﾋﾞﾃﾞｵ", "C"},
		{"decomposed", "café", "", "Cafe\u0301", "C"},
		{"unpacked as code page 437", "開発", "", "ΘûïτÖ║", ""},
		{"by id", "a", `{"id":"G","name":"b"}`, "C G", "C G"},
		{"named like a folder of files", "data", "", "data", "C"},
		{"in no list", "a", "", "b", ""},
		{"similar, each with its folder", "dev", `{"id":"G","name":"Dev"}`, "Dev dev", "G C"},
		{"similar, and merged by a file system", "dev", `{"id":"G","name":"Dev"}`, "dev", ""},
		{"similar to two", "dev", `{"id":"G","name":"Dev"}`, "DEV", ""},
		{"one name twice", "dev", `{"id":"G","name":"dev"}`, "dev", ""},
		{"one's name is another's id", "G", `{"id":"G","name":"b"}`, "G", ""},
		{"similar, beside the exact one", "dev", "", "Dev dev", "C"},
		{"of a room without an id", "dev", `{"name":"Dev"}`, "Dev", ""},
		{"of a damaged room", "dev", `{"id":"G","name":"Dev","members":1}`, "Dev", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			files := []string{"channels.json", `[{"id":"C","name":"` + c.public + `"}]`, "groups.json", list(c.private)}
			for folder := range strings.FieldsSeq(c.folders) {
				files = append(files, folder+"/2024-01-01.json", list(post(`"text":"a"`), post(`"text":"b"`)))
			}
			s := read(t, export(files...))
			equal(t, slices.Compact(each(s.messages, func(m record.Message) string { return m.Room })), strings.Fields(c.want)...)
			if want := 2 * len(strings.Fields(c.folders)); len(s.places) != want {
				t.Errorf("%d of %d messages are accounted for", len(s.places), want)
			}
		})
	}
}

func TestText(t *testing.T) {
	for fields, want := range map[string]string{
		`"text":"*hi* <@U1|old> <#C1|old> <#G1|> <#C7|far> &lt;@U1&gt; :wave: \ud83d"`:                              "**hi** {U1} #general #private-channel #far <@U1> 👋 \ufffd",
		`"text":"\ufdd0U1\ufdd1","attachments":[{"text":"\ufdd0U2\ufdd1"}]`:                                         "U1\n\nU2",
		`"text":"<https://a.test>","attachments":[{"from_url":"https://a.test","title":"Preview"}]`:                 "<https://a.test>",
		`"text":"","attachments":[{"from_url":"https://a.test","is_share":true,"author_name":"Bo","text":"<@U1>"}]`: "> Forwarded from Bo:\n> {U1}",
		`"text":"summary","blocks":[{"type":"section","text":{"type":"mrkdwn","text":"<@U1> \ufdd0U2\ufdd1"}}]`:     "{U1} U2",
		`"text":"a","subtype":"one_of_next_year","blocks":7`:                                                        "a",
		`"files":[{"mode":"external","title":"Plan <b>","url_private":"https://d.test/?a&b"}],"text":"see"`:         "see\n\n[Plan <b>](https://d.test/?a&b)",
		`"text":"• <@U1>","client_msg_id":"1","blocks":[{"type":"rich_text","elements":[{"type":"rich_text_list","elements":[
			{"elements":[{"type":"user","user_id":"U1"},{"type":"text","text":" in "},{"type":"channel","channel_id":"C1"}]}]}]}]`: "- {U1} in #general",
	} {
		s := read(t, export("groups.json", `[{"id":"G1","name":"board"}]`, day, list(post(fields))))
		equal(t, each(s.messages, text), want)
	}
}

func TestThreadsPinsAndReactions(t *testing.T) {
	s := read(t, export("channels.json", `[{"id":"C1","name":"general","pins":[{"id":"11.000002"},{"id":"99.000000"}]}]`, day, list(
		`{"ts":"10.000001","thread_ts":"10.000001","subtype":"tombstone"}`,
		`{"ts":"11.000002","thread_ts":"10.000001","user":"U1","text":"a","reactions":[{"name":"+1::skin-tone-2","users":["U1","U2"],"count":2},{"name":"own","users":["U1"],"count":60}]}`,
		`{"ts":"12.5","thread_ts":"3.000000","user":"U1","text":"b","subtype":"thread_broadcast","pinned_to":["C1"]}`,
		`{"ts":"13","user":"U1","text":"joined","subtype":"channel_join"}`, `{"ts":"14","user":"U1","text":"withdrawn","subtype":"message_deleted"}`,
	)))
	first := record.Ref{Time: time.Unix(10, 1000).UTC(), Key: "10.000001"}
	equal(t, s.messages,
		record.Message{Place: record.Place{File: day, Line: 1}, Ref: first, Room: "C1", Author: slackbot, Text: "_This message was deleted._"},
		record.Message{Place: record.Place{File: day, Line: 2}, Ref: record.Ref{Time: time.Unix(11, 2000).UTC(), Key: "11.000002"},
			Room: "C1", Author: "U1", Text: "a", Parent: first, Pinned: true,
			Reactions: []record.Reaction{{Person: "U1", Emoji: "👍🏻"}, {Person: "U2", Emoji: "👍🏻"}, {Person: "U1", Emoji: ":own:"}}},
		record.Message{Place: record.Place{File: day, Line: 3}, Ref: record.Ref{Time: time.Unix(12, 5e8).UTC(), Key: "12.500000"},
			Room: "C1", Author: "U1", Text: "b", Parent: record.Ref{Time: time.Unix(3, 0).UTC(), Key: "3.000000"}, Broadcast: true, Pinned: true})
	equal(t, s.skipped, day+":2 reaction is by people that the export does not name", day+":4 message is a notice that somebody joined or left",
		day+":5 message is the record of an edit or a deletion", "channels.json:1 pin is of a message that is not imported")
}

func TestFiles(t *testing.T) {
	s := read(t, export("__uploads/F1/a b.json", "x", "general/attachments/F2-b.png", "x", "data/F3/c", "x", "data/F4-d.json", "x", day, list(
		post(`"files":[{"id":"F1","name":"a","mimetype":"text/plain","url_private":"https://f.test/1"},{"id":"F2"},{"id":"F3"},{"id":"F4"},
			{"id":"F5","url_private":"https://f.test/5","url_private_download":"https://f.test/d/5?t=1"},{"id":"F6","mode":"tombstone"},
			{"id":"F7","mode":"hidden_by_limit"},{"id":"../users.json","url_private":"file:///users.json"}]`),
		post(`"subtype":"file_share","file":{"id":"F3"}`))))
	equal(t, s.skipped)
	equal(t, slices.Concat(s.messages[0].Files, s.messages[1].Files),
		record.File{Name: "a", Type: "text/plain", Path: "__uploads/F1/a b.json"}, record.File{Name: "F2", Path: "general/attachments/F2-b.png"},
		record.File{Name: "F3", Path: "data/F3/c"}, record.File{Name: "F4", Path: "data/F4-d.json"},
		record.File{Name: "F5", URL: "https://f.test/d/5?t=1"}, record.File{Name: "F6", Lost: "was deleted"},
		record.File{Name: "F7", Lost: "is hidden by the limits of Slack's free plan"},
		record.File{Name: "../users.json", Lost: "is neither included nor linked"}, record.File{Name: "F3", Path: "data/F3/c"})
}

// badRecords has the reason for each.
var badRecords = [][2]string{
	{`{"text":"hi"}`, "has no time"}, {`null`, "has no time"}, {`{"ts":"soon","user":"U1","text":"a"}`, "has no time"},
	{`{"ts":"1","text":"a"}`, "has no author"}, {post(`"text":" "`), "has no text or files"},
	{post(`"text":["a"]`), "has a value of the wrong type"}, {`7`, "has a value of the wrong type"}, {`[{}]`, "has a value of the wrong type"},
	{post(`"text":"a" "b"`), "is not valid JSON"}, {post(`"text":"open`), "is not valid JSON"}, {`{"ts":"1"`, "is not valid JSON"},
	{post(`"files":[{"id":"F1"}`), "is not valid JSON"}, {post(`"edited":{"a":{"b":1`), "is not valid JSON"}, {`oops`, "is not valid JSON"},
}

func TestBadRecords(t *testing.T) {
	good := post(`"text":"a"`)
	for _, bad := range badRecords {
		s := read(t, export(day, list(good, bad[0], good)))
		if equal(t, s.skipped, day+":2 message "+bad[1]); len(s.messages) != 2 {
			t.Errorf("%d messages beside %s", len(s.messages), bad[0])
		}
	}
	for content, want := range map[string]string{
		"": " other is not a JSON list", good: " other is not a JSON list",
		"[" + good + ",\n": ":2 other is the end of a truncated file", "[" + good + ",\n" + good[:20]: ":2 message is not valid JSON",
	} {
		equal(t, read(t, export(day, content)).skipped, day+want)
	}
}

// streamed is an export whose day is read from a stream.
type streamed struct {
	fs.FS
	day io.Reader
}

type streamedFile struct {
	fs.File
	from io.Reader
}

func (f streamedFile) Read(p []byte) (int, error) { return f.from.Read(p) }

func (s streamed) Open(name string) (fs.File, error) {
	f, err := s.FS.Open(name)
	if name == day {
		f = streamedFile{f, s.day}
	}
	return f, err
}

func stream(parts ...io.Reader) fs.FS { return streamed{export(day, ""), io.MultiReader(parts...)} }

func repeated(text string, times int) io.Reader {
	parts := make([]io.Reader, times)
	for i := range parts {
		parts[i] = strings.NewReader(text)
	}
	return io.MultiReader(parts...)
}

// counter keeps nothing.
type counter struct {
	sink
	onMessage func() error
}

func (c *counter) Message(record.Message) error { return c.onMessage() }

func TestFailures(t *testing.T) {
	failure := errors.New("failure")
	two := export(day, list(post(`"text":"a"`), post(`"text":"b"`)))
	if err := Read(t.Context(), two, &counter{onMessage: func() error { return failure }}); !errors.Is(err, failure) {
		t.Errorf("a sink fails, and Read returns %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	calls := 0
	if err := Read(ctx, two, &counter{onMessage: func() error { calls++; cancel(); return nil }}); !errors.Is(err, context.Canceled) || calls != 1 {
		t.Errorf("a cancelled Read returns %v after %d messages", err, calls)
	}
	for _, start := range []string{"", `[{"ts":`} {
		if err := Read(t.Context(), stream(repeated(start, 1), iotest.ErrReader(failure)), &sink{}); !errors.Is(err, failure) {
			t.Errorf("a file fails, and Read returns %v", err)
		}
	}
}

func TestLargeRecords(t *testing.T) {
	testenv.Long(t, "reads 85 MiB")
	mib, start := strings.Repeat("a", 1<<20), `{"ts":"1","user":"U1","text":"`
	s := read(t, stream(repeated("["+start, 1), repeated(mib, 20), repeated("\"},\n"+start, 1), repeated(mib, 65), repeated("\"},\n"+start+`z"}]`, 1)))
	equal(t, each(s.messages, func(m record.Message) string { return fmt.Sprint(m.Place.Line, len(m.Text)) }), "1 20971520", "3 1")
	equal(t, s.skipped, day+":2 message is larger than 64 MiB")
}

func TestMemoryIsFlat(t *testing.T) {
	testenv.Long(t, "reads 20 MB")
	const n = 20_000
	var heap []int64
	seen := 0
	err := Read(t.Context(), stream(repeated("[", 1), repeated(post(`"text":"`+strings.Repeat("a", 1000)+`"`)+",", n)), &counter{onMessage: func() error {
		if seen++; seen == 1 || seen == n {
			var stats runtime.MemStats
			runtime.GC()
			runtime.ReadMemStats(&stats)
			heap = append(heap, int64(stats.HeapAlloc))
		}
		return nil
	}})
	if err != nil || len(heap) != 2 || max(heap[0], heap[1]) > 10<<20 {
		t.Errorf("%v; the heap at the first and last message is %v", err, heap)
	}
}

// However a list is laid out, damaged and cut into reads, each element is accounted for with its line.
func TestAccounting(t *testing.T) {
	noise := []string{`"`, `\`, "{", "}", "[", "]", ",", ":", "\n", "é", " ", `\"`}
	for seed := range uint64(testenv.Rounds(300, 3000)) {
		random := rand.New(rand.NewPCG(seed, 1))
		content, imported := "[", 0
		var want []record.Place
		for i := range random.IntN(12) {
			content += ","[:min(i, 1)] + []string{"\n", "\r\n"}[random.IntN(2)]
			want = append(want, record.Place{File: day, Line: 1 + strings.Count(content, "\n")})
			if random.IntN(4) == 0 {
				content += badRecords[random.IntN(len(badRecords))][0]
				content += ",\n" + post(`"text":"next"`) // two damaged neighbours may count as one
				want, imported = append(want, record.Place{File: day, Line: want[len(want)-1].Line + 1}), imported+1
				continue
			}
			words := "a"
			for range random.IntN(8) {
				words += noise[random.IntN(len(noise))]
			}
			layout := []json.Options{jsontext.Multiline(false), jsontext.WithIndent(""), jsontext.WithIndent("  ")}[random.IntN(3)]
			element, _ := json.Marshal(map[string]any{"ts": "1", "user": "U1", "text": words, "x": []any{map[string]any{words: words}, map[string]any{}}}, layout, json.Deterministic(true))
			content, imported = content+string(element), imported+1
		}
		var from io.Reader = strings.NewReader(content + "\n]\n")
		if seed%2 == 0 {
			from = iotest.OneByteReader(from)
		}
		if s := read(t, stream(from)); !slices.Equal(s.places, want) || len(s.messages) != imported || len(s.skipped) != len(want)-imported {
			t.Fatalf("seed %d: %s\nhas %v, want %v; skipped %q", seed, content, s.places, want, s.skipped)
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, bad := range badRecords {
		f.Add(list(bad[0], typed))
	}
	f.Fuzz(func(t *testing.T, content string) {
		s := read(t, export(day, content, "groups.json", content, "org_users.json", content))
		var elements []jsontext.Value
		if json.Unmarshal([]byte(content), &elements) == nil && len(s.places) != len(elements) {
			t.Fatalf("%d of %d elements are accounted for", len(s.places), len(elements))
		}
		if whole, bytewise := read(t, export(day, content)), read(t, stream(iotest.OneByteReader(strings.NewReader(content)))); !reflect.DeepEqual(whole, bytewise) {
			t.Fatalf("the size of reads matters:\n%+v\n%+v", whole, bytewise)
		}
		for _, m := range s.messages {
			if m.Time.IsZero() || m.Author == "" || m.Text == "" && len(m.Files) == 0 {
				t.Fatalf("incomplete: %+v", m)
			}
		}
	})
}

// typed is a message with the fields and layout that Slack exports.
const typed = `
    {
        "user": "U1",
        "type": "message",
        "ts": "1700000000.000100",
        "client_msg_id": "0d5a1f6e-7c1b-4c55-9a39-5f2f6f0c8a11",
        "text": "I think that we should ship it on Tuesday, after the review.",
        "team": "T1",
        "user_profile": {
            "image_72": "https:\/\/avatars.test\/2024-01-01\/0123456789_0123456789abcdef_72.png",
            "real_name": "Ada Lovelace",
            "display_name": "ada",
            "team": "T1",
            "name": "ada",
            "is_restricted": false
        },
        "blocks": [
            {
                "type": "rich_text",
                "elements": [
                    {
                        "type": "rich_text_section",
                        "elements": [
                            {
                                "type": "text",
                                "text": "I think that we should ship it on Tuesday, after the review."
                            }
                        ]
                    }
                ]
            }
        ]
    }`

func BenchmarkRead(b *testing.B) {
	for name, element := range map[string]string{
		"text":         post(`"text":"I think that we should ship it on Tuesday, after the review."`),
		"markup":       post(`"text":"<@U1> we should *ship* it on Tuesday: <https://a.test/r|the review> :tada:"`),
		"typed":        typed,
		"typed markup": strings.ReplaceAll(typed, "Tuesday,", "Tuesday:"),
	} {
		b.Run(name, func(b *testing.B) {
			const n = 5000
			fsys := export(day, list(slices.Repeat([]string{element}, n)...))
			for b.Loop() {
				if err := Read(b.Context(), fsys, &counter{onMessage: func() error { return nil }}); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(n*b.N)/b.Elapsed().Seconds(), "messages/s")
		})
	}
}
