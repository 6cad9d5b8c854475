package releases

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"
)

// mayDiffer lists every field whose value may differ from the recording. Lost data never belongs
// here: fix the code.
func (c comparison) mayDiffer(path string, was, got any) bool {
	route := c.read.Route
	switch path[strings.LastIndex(path, ".")+1:] {
	case "last_sign_in_at":
		// The readers sign in again.
		return c.isNew(was) && c.isNew(got)
	case "delay_s":
		// The delay of retention is the time for which no node has run.
		return route == "GET /admin/retention"
	case "store_format":
		// A node switches to format 2 at its start.
		return was == 1.0 && got == 2.0
	case "backlog":
		// A restored copy does not send the events that waited for the original's webhooks.
		return c.form != "directory" && got == 0.0
	case "reason":
		// No message notifies during the quiet hours of the story.
		return strings.HasSuffix(route, "/notification") && c.read.As == "bob" && got == nil && mayBeQuiet(c.now)
	case "room_name":
		// The audit log names a deleted room only until its erasure, and a node orders one each day.
		return was == "farewell-fay" && got == nil
	case "status":
		// Only v0.1.0 showed who is online in a room to people outside it.
		return c.Release == "v0.1.0" && was == "offline" && got == nil
	case "unread":
		// Since v0.5.0 the count includes the message that carol has marked as unread, and leaves out
		// the one that dave has seen.
		change := map[string]float64{"carol": 1, "dave": -1}[c.read.As]
		return before(c.Release, "v0.5.0") && got == was.(float64)+change
	}
	return false
}

// mayBeQuiet reports whether a time is near the hours from 22:00 to 07:00 in Berlin, in winter or in summer.
func mayBeQuiet(now time.Time) bool {
	hour := now.UTC().Hour()
	return hour >= 19 || hour <= 6
}

// margin covers the time between the node's look at the clock and the test's.
const margin = time.Minute

// comparison compares one response with the recording.
type comparison struct {
	*recording
	form string // the entry of the fixture that was opened
	read read
	now  time.Time
}

// losses describes what a response has lost or changed. It ignores fields that were added.
func (c comparison) losses(got response) []string {
	want := c.read
	if !want.Expires.IsZero() && c.now.Add(margin).After(want.Expires) {
		if got.Status < 400 && c.now.After(want.Expires.Add(margin)) {
			return []string{fmt.Sprintf("status %d, but the credential expired at %s", got.Status, want.Expires)}
		}
		return nil
	}
	if want.Status == http.StatusUnauthorized && isDisabledSignIn(got) {
		return nil
	}
	if got.Status != want.Status {
		return []string{fmt.Sprintf("status %d, was %d: %v", got.Status, want.Status, got.Result)}
	}
	if want.Status >= 400 {
		return nil
	}
	return c.values("", want.Result, got.Result)
}

// isDisabledSignIn reports whether a response refuses a disabled account, which v0.7.0 did with 401.
func isDisabledSignIn(r response) bool {
	return r.Status == http.StatusForbidden && strings.HasPrefix(text(field(r.Result, "detail")), "this account is disabled")
}

func (c comparison) values(path string, want, got any) (found []string) {
	switch want := want.(type) {
	case object:
		if got, ok := got.(object); ok {
			for _, key := range slices.Sorted(maps.Keys(want)) {
				found = append(found, c.values(path+"."+key, want[key], got[key])...)
			}
			return found
		}
	case []any:
		if got, ok := got.([]any); ok {
			return c.lists(path, c.lasting(want), c.lasting(got))
		}
	default:
		if want == got {
			return nil
		}
	}
	if c.mayDiffer(path, want, got) {
		return nil
	}
	return []string{fmt.Sprintf("%s is %v, was %v", path, got, want)}
}

func (c comparison) lists(path string, want, got []any) (found []string) {
	if path == ".rights" { // releases add rights, as they add fields
		got = slices.DeleteFunc(got, func(right any) bool { return !slices.Contains(want, right) && isLaterRight(right) })
	}
	if !slices.ContainsFunc(want, isLaterPermission) {
		got = slices.DeleteFunc(got, isLaterPermission)
	}
	if len(got) != len(want) {
		return []string{fmt.Sprintf("%s is %d long, was %d:\nnow %v\nwas %v", path, len(got), len(want), got, want)}
	}
	for i := range want {
		found = append(found, c.values(fmt.Sprintf("%s[%d]", path, i), want[i], got[i])...)
	}
	return found
}

// isLaterRight reports whether v0.7.0 lacks a right, or withheld it also in a small room.
func isLaterRight(right any) bool {
	return slices.Contains([]any{"invite", "moderate", "make_private", "archive_room", "mention_everyone"}, right)
}

// isLaterPermission reports whether an item is a row of the permissions that v0.8.0 lacks.
func isLaterPermission(item any) bool { return field(item, "permission") == "send_urgent" }

// lasting returns a list without the items that depend on when it is read: those that are newer
// than the data, such as the readers' sessions, and those that have expired or become due.
func (c comparison) lasting(items []any) []any {
	return slices.DeleteFunc(slices.Clone(items), func(item any) bool {
		return slices.ContainsFunc([]string{"at", "created_at", "expires_at", "wait_ends_at"}, func(name string) bool {
			return c.isNew(field(item, name))
		})
	})
}

// isNew reports whether a value is a time between the making of the fixture and now.
func (c comparison) isNew(value any) bool {
	at, err := time.Parse(time.RFC3339, text(value))
	return err == nil && at.After(c.Made) && at.Before(c.now.Add(margin))
}

// TestComparison guards the leniency of the comparison, which TestStoredData cannot show while it passes.
func TestComparison(t *testing.T) {
	made := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	decode := func(text string) (v any) {
		check(t, json.Unmarshal([]byte(text), &v))
		return v
	}
	for _, tc := range []struct {
		name, was, got string
		same           bool
	}{
		{"added field", `{"a": 1}`, `{"a": 1, "b": 2}`, true},
		{"lost field", `{"a": 1, "b": false}`, `{"a": 1}`, false},
		{"changed value", `[{"a": ["x"]}]`, `[{"a": ["y"]}]`, false},
		{"changed order", `[1, 2]`, `[2, 1]`, false},
		{"lost list", `{"a": []}`, `{}`, false},
		{"lost item", `[{"at": "2026-12-01T00:00:00Z"}]`, `[]`, false},
		{"returned item", `[]`, `[{"at": "2026-12-01T00:00:00Z"}]`, false},
		{"new item", `[]`, `[{"at": "2027-06-01T00:00:00Z"}]`, true},
		{"expired item", `[{"expires_at": "2027-02-01T00:00:00Z"}]`, `[]`, true},
		{"item lost before it expires", `[{"expires_at": "2030-01-01T00:00:00Z"}]`, `[]`, false},
		{"newcomer whose wait has ended", `[{"wait_ends_at": "2027-01-04T00:00:00Z"}]`, `[]`, true},
		{"newcomer who has not posted", `[{"joined_at": "2026-12-01T00:00:00Z"}]`, `[]`, false},
		{"backlog of a directory", `{"backlog": 1}`, `{"backlog": 0}`, false},
	} {
		c := comparison{
			recording: &recording{Release: "v0.7.0", Made: made},
			form:      "directory",
			read:      read{response: response{Status: 200, Result: decode(tc.was)}},
			now:       made.AddDate(1, 0, 0),
		}
		losses := c.losses(response{Status: 200, Result: decode(tc.got)})
		if (len(losses) == 0) != tc.same {
			t.Errorf("%s: the losses are %q", tc.name, losses)
		}
	}
}
