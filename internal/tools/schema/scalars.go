package schema

import (
	"encoding/json"
	"reflect"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/jsonid"
)

// customTypes has a tag for each type whose JSON does not follow from its kind, or that has
// few values.
var customTypes = map[reflect.Type]string{
	reflect.TypeFor[engine.ID]():          "Id",
	reflect.TypeFor[engine.Time]():        "Time",
	reflect.TypeFor[engine.Role]():        "RoleInRoom",
	reflect.TypeFor[engine.Code]():        "Code",
	reflect.TypeFor[engine.Durability]():  "Durability",
	reflect.TypeFor[engine.RightName]():   "Right",
	reflect.TypeFor[engine.Permission]():  "Permission",
	reflect.TypeFor[engine.LeastRank]():   "LeastRank",
	reflect.TypeFor[engine.Status]():      "type=string,enum=online|away|busy|offline",
	reflect.TypeFor[engine.StreamState](): "type=string,enum=open|finished|interrupted",
	reflect.TypeFor[engine.AppData]():     "",
	reflect.TypeFor[jsonid.ID]():          "type=string|integer",
	reflect.TypeFor[json.RawMessage]():    "",
}

var stringType = Types{"string"}

// scalars are the named schemas that are no structs in Go. A document has those that it uses.
var scalars = map[string]Schema{
	"Id": {Type: stringType, Description: "A ULID; ids of messages sort by time",
		Pattern: `^[0-7][0-9A-HJKMNP-TV-Z]{25}$`, Examples: []string{"01JD4ZV8E50008XKQ2M7T3W9RC"}},
	"Time": {Type: stringType, Description: "RFC 3339 in UTC with milliseconds",
		Format: "date-time", Pattern: `^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$`},
	"Name": {Type: stringType, Description: "Not in the form of an id, and not only dots",
		MinLength: 1, MaxLength: 64, Pattern: `^[a-z0-9._-]+$`},
	"ShownName": {Type: stringType, Description: "A name, with a suffix ~xxxxx if another user or room had it first",
		Pattern: `^[a-z0-9._-]{1,64}(~[a-z0-9]+)?$`},
	"Ref": {Type: stringType,
		Description: "An id or a name; also `key:` and a room's key, or `sub:` and the subject of a user's tokens. An ambiguous name is a conflict"},
	"RoomOrName": {Type: stringType, Description: "The id or the name of a room", MinLength: 1, MaxLength: 70},
	"Avatar": {Type: stringType,
		Description: "The URL of a small image, relative to the server's. It changes with the image; absent if there is none"},
	"Emoji":     {Type: stringType, Description: "One emoji, or the name of a custom one between colons", MinLength: 1, MaxLength: 64},
	"EmojiName": {Type: stringType, Description: "The name of a custom emoji", Pattern: `^[a-z0-9_+-]{2,30}$`},

	"ServerRole": {Type: stringType, Description: "What a user may do on the server", Enum: []string{"admin", "moderator", "user", "guest"}},
	"Right": {Type: stringType, Description: "Something that a user may do; see docs/reference/permissions.md. Later versions may add some", Enum: []string{
		"read", "join", "leave", "post", "reply", "react", "edit_own", "delete_own", "delete_others", "change_room", "make_private", "make_public", "add_members", "set_roles",
		"remove_members", "archive_room", "delete_room", "pin", "ban_members", "set_rules", "set_topic", "mention_everyone", "skip_slow_mode", "report", "create_room", "invite", "moderate", "administer"}},
	"RoleInRoom": {Type: stringType, Description: "What a member may do in a room", Enum: []string{"owner", "moderator", "member"}},
	"RoomRole": {Type: stringType, Description: "A user's role in a room; empty if they are not a member",
		Enum: []string{"owner", "moderator", "member", ""}},

	"Permission": {Type: stringType, Description: "A row of the table of who may do what; see docs/run/admin.md#permissions. Later versions may add some", Enum: permissionNames()},
	"LeastRank": {Type: stringType,
		Description: "A rank, with those above it. except_newcomers includes guests. local is all but guests, unless they have used single sign-on",
		Enum:        []string{"guest", "except_newcomers", "newcomer", "local", "member", "moderator", "admin", "nobody"}},

	"Cursor":        {Type: stringType, Description: "Pass it as after for the next page; null at the end", MinLength: 1},
	"SessionCursor": {Type: stringType, Description: "The position of a session. Opaque; valid on any node"},
	"Position": {Type: stringType,
		Description: "The state after a write. A REST request that sends it as Klatch-After gets a response that is not older"},
	"Durability": {Type: stringType, Enum: []string{"local", "one", "majority"},
		Description: "Where a write is stored, synced, when it is acknowledged. local is this node; one is also a peer; majority is more than half of all members"},

	"FrameRef":   {Type: Types{"integer"}, Description: "The client's number of a frame, 64 bits, signed"},
	"SignalName": {Type: stringType, Description: "The name of an application's own event", MinLength: 1, MaxLength: 64},
	"SignalData": {Description: "Anything of null, booleans, 64-bit integers and floats, strings, arrays and maps with strings as keys, " +
		"up to 16 levels and 4,096 elements of one array or map; in CBOR also byte strings"},
	"Code": {Type: stringType, Description: "Stable, for programs. protocol_error comes before a close with 4002",
		Enum: []string{"invalid_json", "invalid_field", "unauthorized", "forbidden", "not_found", "conflict", "too_large",
			"rate_limited", "not_caught_up", "unavailable", "internal", "protocol_error"}},
}

func permissionNames() []string {
	var names []string
	for _, p := range engine.Permissions() {
		names = append(names, string(p))
	}
	return names
}
