package incoming

import (
	"cmp"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/internal/features/polls"
)

// alert is what a request says beyond its text.
type alert struct {
	key      string // requests with the same one share a thread; "" if it has none
	resolved bool
	firing   int               // how many alerts of its group are; 0 if it does not say
	ask      *polls.AskOptions // nil: it needs no answer
	names    []string          // whom the URL asks
}

const maxURLNames = polls.MaxPaged

// alertTitle matches the default title of Alertmanager and Grafana: the state, the number of alerts, the labels of the group,
// and in parentheses the labels that its present alerts have in common.
var alertTitle = regexp.MustCompile(`(?i)^\s*\[(firing|resolved):?(\d{0,9})[^\]]*\]([^(\n]*)`)

// resolvedColors are those that the two tools give a resolved alert.
var resolvedColors = []string{"good", "#36a64f"}

var validName = regexp.MustCompile(`^[\pL\pN_.~-]{1,64}$`)

// alertOf reads a content that has been normalized, and the query of its URL.
func alertOf(c content, query url.Values) alert {
	var a alert
	a.key = asText(c.payload["callback_id"])
	title := asText(c.payload["text"])
	attachments, _ := c.payload["attachments"].([]any)
	for _, element := range attachments {
		attachment := element.(object)
		a.key = cmp.Or(a.key, asText(attachment["callback_id"]))
		a.resolved = a.resolved || slices.Contains(resolvedColors, strings.ToLower(asText(attachment["color"])))
		if own := asText(attachment["title"]); alertTitle.MatchString(own) {
			title = own
		}
	}
	parts := alertTitle.FindStringSubmatch(cmp.Or(title, c.plain))
	if parts != nil {
		a.resolved = strings.EqualFold(parts[1], "resolved")
		a.firing, _ = strconv.Atoi(parts[2]) // it may have no number
	}

	a.ask = priorityOf(c.payload["priority"])
	if query.Has("urgent") {
		a.ask = &polls.AskOptions{Urgent: true}
		a.names = namesIn(query["urgent"])
	}
	if a.key == "" && parts != nil && (a.ask != nil || a.resolved) {
		a.key = "title " + strings.TrimSpace(parts[3])
	}
	if a.key != "" { // one webhook may page several teams, each in its own thread
		a.key += "\n" + strings.Join(a.names, ",")
	}
	if a.resolved {
		a.ask = nil
	}
	return a
}

// priorityOf reads Mattermost's priority: https://developers.mattermost.com/integrate/reference/message-priority/.
func priorityOf(value any) *polls.AskOptions {
	fields, isObject := value.(object)
	if isObject {
		value = fields["priority"]
	}
	if strings.EqualFold(asText(value), "urgent") {
		return &polls.AskOptions{Urgent: true}
	}
	if asText(fields["requested_ack"]) == "true" {
		return &polls.AskOptions{}
	}
	return nil
}

// namesIn returns the names in some values of a query. Commas or spaces separate them.
func namesIn(values []string) []string {
	var names []string
	for _, name := range strings.FieldsFunc(strings.Join(values, ","), func(r rune) bool { return r == ',' || r == ' ' }) {
		name = strings.TrimPrefix(name, "@")
		isSwitch := name == "1" || name == "true"
		if validName.MatchString(name) && !isSwitch && len(names) < maxURLNames {
			names = append(names, name)
		}
	}
	return names
}

// noteUnknownNames makes a content say which names of its URL page nobody.
func (p poster) noteUnknownNames(c *content, a alert) error {
	if a.ask == nil {
		return nil
	}
	var notes []string
	for _, name := range a.names {
		people, err := polls.WouldAsk(p.engine, p.bot(), p.Room, "@"+name)
		if isRefusal(err) { // postContent reports that
			continue
		}
		if err != nil {
			return err
		}
		if len(people) == 0 {
			notes = append(notes, fmt.Sprintf("the page to %q, which names no person in this room", name))
		}
	}
	c.omitted = slices.Concat(notes, c.omitted)
	return nil
}

// asking returns a content that asks as an alert does.
func (c content) asking(a alert) content {
	c.ask = a.ask
	if a.ask != nil && len(a.names) > 0 {
		c.names = "@" + strings.Join(a.names, " @") + "\n\n"
	}
	return c
}
