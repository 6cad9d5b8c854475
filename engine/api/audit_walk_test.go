package api

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

// auditor checks what each request of TestWalk adds to the audit log. Its rules follow from the route, so
// they also cover a new one.
type auditor struct {
	t        *testing.T
	n        *node
	newest   engine.ID
	actions  map[string]bool
	requests []auditedRequest
}

type auditedRequest struct {
	route route
	*http.Request
	sent []byte
}

func watchAudit(t *testing.T, n *node) *auditor {
	a := &auditor{t: t, n: n, actions: map[string]bool{}}
	n.watch = func(operation string, got *response, sent []byte) {
		i := slices.IndexFunc(routes, func(rt route) bool { return rt.ID == operation })
		request := auditedRequest{routes[i], got.Request, sent}
		if a.check(request, got) > 0 {
			a.requests = append(a.requests, request)
		}
	}
	return a
}

// newEntries returns the entries since the last call.
func (a *auditor) newEntries() []engine.AuditEntry {
	entries, _, err := a.n.engine.AuditEntries(engine.ID{}, 10)
	must(a.t, err)
	entries = slices.DeleteFunc(entries, func(e engine.AuditEntry) bool { return e.ID.Compare(a.newest) <= 0 })
	if len(entries) > 0 {
		a.newest = entries[0].ID
	}
	return entries
}

// check judges the entries of a request, and returns their number.
func (a *auditor) check(r auditedRequest, got *response) int {
	var input, output map[string]any
	_ = json.Unmarshal(r.sent, &input) // it may be empty, or an image
	_ = json.Unmarshal(got.body, &output)
	entries := a.newEntries()
	for i, entry := range entries {
		text, err := json.Marshal(entry)
		must(a.t, err)
		fail := func(why string) { a.t.Errorf("%s %s %.200s: %s: %s", r.Method, r.URL, r.sent, why, text) }
		a.actions[entry.Action] = true
		if got.StatusCode >= 400 || entry.Incomplete {
			fail("a refused request has an entry")
		}
		if input["dry_run"] == true || output["applied"] == false {
			fail("a preview has an entry")
		}
		if i > 0 && sameAction(entry, entries[i-1]) {
			fail("the entry is there twice")
		}
		if lacking := lacksObject(r.route, input, entry); lacking != "" {
			fail("the entry does not name " + lacking)
		}
		for _, secret := range secretsOf(input, output) {
			if bytes.Contains(text, []byte(secret)) {
				fail("the entry has the secret " + secret)
			}
		}
	}
	return len(entries)
}

func sameAction(a, b engine.AuditEntry) bool {
	return a.Action == b.Action && a.User == b.User && a.Room == b.Room && a.Object == b.Object && maps.Equal(a.Details, b.Details)
}

// secretsOf returns the texts of a request and its response that no entry may have.
func secretsOf(input, output map[string]any) []string {
	var secrets []string
	add := func(fields map[string]any, names string) {
		for name := range strings.FieldsSeq(names) {
			text, _ := fields[name].(string)
			if len(text) >= 8 {
				secrets = append(secrets, text)
			}
		}
	}
	add(input, "password body email url subject topic")
	add(output, "token secret code invite path")
	return secrets
}

// wholeServer lists the actions that need neither an object nor a detail, because there is only one logo, for example.
var wholeServer = strings.Fields(`set_logo remove_logo order_erasure enable_retention apply_provider_changes
	pause_newcomers resume_newcomers resume_pages unban_newcomer_networks`)

// lacksObject returns what an entry should name and does not, or "".
func lacksObject(rt route, input map[string]any, e engine.AuditEntry) string {
	hasUser := !e.User.IsZero() || len(e.Users) > 0
	hasRoom := e.RoomName != "" || e.RoomKind == engine.AuditDirectRoom
	hasValue := slices.ContainsFunc(slices.Collect(maps.Values(e.Details)), func(value string) bool { return value != "" })
	if !e.Room.IsZero() && !hasRoom {
		return "its room"
	}
	if !hasUser && !hasRoom && e.Object == "" && !hasValue && !slices.Contains(wholeServer, e.Action) {
		return "anything"
	}
	if e.Action != rt.auditAction() {
		return "" // a further action of the request
	}
	has := map[string]bool{"user": hasUser, "owner": hasUser, "users": hasUser, "room": hasRoom, "id": hasRoom && e.Object != ""}
	for field := range input {
		if named, isObject := has[field]; isObject && !named {
			return "the field " + field
		}
	}
	for part := range strings.SplitSeq(rt.Path, "/") {
		name, isParameter := strings.CutPrefix(strings.TrimSuffix(part, "}"), "{")
		named, isBuiltIn := has[name]
		if isParameter && (isBuiltIn && !named || !isBuiltIn && !namesOwnObject(e)) {
			return part + ": declare it in feature.Feature.Objects"
		}
	}
	if rt.status() == http.StatusCreated && !hasUser && !hasRoom && !namesOwnObject(e) && e.Details["name"]+e.Details["network"] == "" {
		return "what the request has created"
	}
	return ""
}

// namesOwnObject reports whether people can tell which of a feature's objects an entry means. The ID of an
// invitation or a session says when it was created.
func namesOwnObject(e engine.AuditEntry) bool {
	id, err := engine.ParseID(e.Object)
	switch {
	case err != nil:
		return e.Object != ""
	case strings.HasSuffix(e.Action, "_invite") || strings.HasSuffix(e.Action, "_session"):
		return id.Time() <= e.At
	case strings.Contains(e.Action, "_incoming_webhook"):
		return !e.Room.IsZero() && !e.User.IsZero()
	}
	return e.Details["group"]+e.Details["label"]+e.Details["host"] != ""
}

// needsReceiver lists the routes that change something only with a server that receives the webhook.
var needsReceiver = []string{"testOutgoingWebhook", "resendFailedWebhookEvents"}

// finish expects an entry of each administrative route. It then repeats all audited requests: most of their
// objects are gone, so that many are refused late.
func (a *auditor) finish(admin caller) {
	walkFailedWebhook(a.t, admin)
	for _, rt := range operatorRoutes {
		if rt.audited() && !a.actions[rt.auditAction()] && !slices.Contains(needsReceiver, rt.ID) {
			a.t.Errorf("the audit log has no entry of %s", rt.ID)
		}
	}
	refused := 0
	for _, r := range a.requests {
		again := httptest.NewRequest(r.Method, r.URL.RequestURI(), bytes.NewReader(r.sent))
		again.Header = r.Header
		got := admin.unchecked(again)
		a.check(r, got)
		if got.StatusCode == http.StatusNotFound || got.StatusCode == http.StatusConflict {
			refused++
		}
	}
	if refused < 20 {
		a.t.Errorf("only %d of %d repeated requests have reached their operation and were refused", refused, len(a.requests))
	}
}

// walkFailedWebhook skips and discards events, which the examples of these routes do not have.
func walkFailedWebhook(t *testing.T, admin caller) {
	var hook struct{ ID engine.ID }
	admin.do("POST", "/admin/outgoing-webhooks", `{"url":"https://bot.invalid/klatch","paused":true}`).want(201).into(&hook)
	type record = engine.RecordType[map[string]any]
	id := hook.ID.String()
	_, err := admin.n.engine.Update(t.Context(), func(u *engine.Update) error {
		status := map[string]any{"failing_since": u.Now(), "last_error": map[string]any{"event": id}}
		if err := (record{Name: "consumer.webhook"}).Set(u, engine.OfServer, id, status); err != nil {
			return err
		}
		return record{Name: "consumer.webhook.failed." + id}.Set(u, engine.OfServer, id, map[string]any{"event": id})
	})
	must(t, err)
	admin.do("POST", "/admin/outgoing-webhooks/"+id+"/skip", nil).want(200)
	admin.do("POST", "/admin/outgoing-webhooks/"+id+"/discard", nil).want(204)
}
