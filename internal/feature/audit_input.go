package feature

import (
	"bytes"
	"encoding"
	"encoding/json"
	"net/netip"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

const maxDetail = 200 // bytes

// auditedTexts are the fields whose text the audit log keeps. So it does that of a field that is one of a few
// words, a time, or has the tag audit:"keep". Others may be secrets or names of people.
var auditedTexts = []string{
	"after", "before", "create_rooms", "emoji", "mention_everyone", "name", "network", "reason", "required_of", "role", "title", "until",
	"choose_name", "claim", "color", "delete_account", "delete_messages", "mail_domains", "rename", "restriction", "label",
	"permission", "least_rank",
}

// unauditedFields ask for something that may not happen although the request succeeds, or only steer the request.
// A revoked invitation has an entry of its own.
var unauditedFields = []string{"cursor", "dry_run", "once", "revoke_invite", "send"}

// AuditInput adds the input of a request to its entry of the audit log. The fields user, owner, users and room
// name its objects.
func AuditInput(e *engine.Engine, entry *engine.AuditEntry, input any) {
	encoded, err := json.Marshal(input)
	if err != nil {
		return
	}
	var fields map[string]any
	decoder := json.NewDecoder(bytes.NewReader(encoded))
	decoder.UseNumber()
	if err := decoder.Decode(&fields); err != nil {
		return
	}
	kept := slices.Concat(auditedTexts, keptFields(reflect.TypeOf(input)))
	for name, value := range fields {
		if value == nil || slices.Contains(unauditedFields, name) {
			continue
		}
		text, isText := value.(string)
		switch {
		case name == "user" || name == "owner":
			entry.Complete(namedUser(e, text))
		case name == "users":
			entry.Complete(namedUsers(e, value))
		case name == "room":
			entry.Complete(namedRoom(e, text))
		case name == "url":
			entry.Complete(engine.AuditEntry{Details: map[string]string{name: "", "host": AuditedHost(text)}})
		case isText && slices.Contains(kept, name):
			entry.Complete(Detail(name, text))
		default:
			entry.Complete(Detail(name, scalarText(value)))
		}
	}
}

// scalarText returns a number or a boolean as text, and "" for other values.
func scalarText(value any) string {
	switch v := value.(type) {
	case json.Number:
		return v.String()
	case bool:
		return strconv.FormatBool(v)
	}
	return ""
}

// keptFields returns the fields of an input whose declaration shows that their text is no secret.
func keptFields(input reflect.Type) []string {
	if input.Kind() == reflect.Pointer {
		input = input.Elem()
	}
	if input.Kind() != reflect.Struct {
		return nil
	}
	var names []string
	for _, f := range reflect.VisibleFields(input) {
		isEnum := strings.Contains(f.Tag.Get("schema"), "enum=")
		isFormatted := f.Type.Implements(reflect.TypeFor[encoding.TextMarshaler]()) // such as a rank or a time
		if isEnum || isFormatted || f.Tag.Get("audit") == "keep" {
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			names = append(names, name)
		}
	}
	return names
}

func namedUsers(e *engine.Engine, refs any) engine.AuditEntry {
	var entry engine.AuditEntry
	list, _ := refs.([]any)
	for _, item := range list[:min(len(list), MaxNamed)] {
		ref, _ := item.(string)
		user := namedUser(e, ref).User
		if !user.IsZero() && !slices.Contains(entry.Users, user) {
			entry.Users = append(entry.Users, user)
		}
	}
	return entry
}

func namedRoom(e *engine.Engine, ref string) engine.AuditEntry {
	room, err := e.FindRoom(strings.TrimPrefix(ref, "#"))
	if err != nil {
		return engine.AuditEntry{}
	}
	return engine.AuditEntry{Room: room}
}

// AuditedHost returns what the audit log keeps of a URL: its host, because the rest may be a secret. Some
// services put the secret into a subdomain, so subdomains stay only as far as they are short words.
func AuditedHost(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	host := u.Hostname()
	if _, err := netip.ParseAddr(host); err == nil {
		return host
	}
	labels := strings.Split(host, ".")
	for i := len(labels) - 3; i >= 0; i-- {
		if !shortWord.MatchString(labels[i]) {
			return "*." + strings.Join(labels[i+1:], ".")
		}
	}
	return host
}

var shortWord = regexp.MustCompile(`^[A-Za-z-]{1,12}[0-9]{0,2}$`)
