package admin

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
)

// target is the path of a request, and the names in it. They make a 404 understandable.
type target struct {
	path   string
	plain  string // the path without the # of rooms, if that differs
	named  []namedItem
	single bool       // the API returns this list on one page
	search url.Values // parameters of a list, besides those of its pages

	onPage func(*page) error // sees each page of a list; may be nil
}

// namedItem is a user, a room or the like that the command line names.
type namedItem struct {
	kind, name string
	list       string // the command that lists such items
}

func (t namedItem) String() string { return fmt.Sprintf("%s %q", t.kind, t.name) }

// listOf names the command that lists items of a kind.
var listOf = map[string]string{
	"user":      "klatch admin user list",
	"owner":     "klatch admin user list",
	"room":      "klatch admin room list",
	"ban of":    "klatch admin ban list",
	"move from": "klatch admin provider moves",
	"session":   "klatch admin user sessions",
}

// collection returns the path of a list of the API.
func collection(list string) target { return target{path: "/admin/" + list} }

// resource returns the path of one item: resource("user", "ada") is /admin/users/ada.
func resource(kind, name string) target { return collection(kind+"s").item(kind, name) }

// part adds a word to the path.
func (t target) part(word string) target {
	t.path += "/" + word
	if t.plain != "" {
		t.plain += "/" + word
	}
	return t
}

// item adds the name of an item to the path.
func (t target) item(kind, name string) target {
	if kind == "user" {
		name = username(name)
	}
	before := t
	t = t.part(url.PathEscape(name)).naming(kind, name)
	if room, ok := strings.CutPrefix(name, "#"); ok && kind == "room" {
		t.plain = before.path + "/" + url.PathEscape(room)
	}
	return t
}

// username returns a username without the @ that people write before it in a chat. No username
// begins with one.
func username(typed string) string { return strings.TrimPrefix(typed, "@") }

// naming adds an item that the request names elsewhere than in its path.
func (t target) naming(kind, name string) target {
	if name != "" {
		t.named = append(t.named[:len(t.named):len(t.named)], namedItem{kind, name, listOf[kind]})
	}
	return t
}

// onePage marks a list that the API returns whole.
func (t target) onePage() target {
	t.single = true
	return t
}

func (t target) query(q url.Values) target {
	if len(q) > 0 {
		t.path += "?" + q.Encode()
		if t.plain != "" {
			t.plain += "?" + q.Encode()
		}
	}
	return t
}

// missing returns a sentence that says which items do not exist. Without kinds it names
// all.
func (t target) missing(kinds ...string) string {
	var what, where []string
	for _, n := range t.named {
		if len(kinds) > 0 && !slices.Contains(kinds, n.kind) {
			continue
		}
		what = append(what, "no "+n.String())
		if n.list != "" {
			where = append(where, n.list)
		}
	}
	if what == nil {
		return ""
	}
	s := "there is " + strings.Join(what, ", or ")
	if where != nil {
		s += ": see " + strings.Join(where, " and ")
	}
	return s
}
