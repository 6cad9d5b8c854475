package api

// parameter describes a parameter of requests, or a header of responses, for the documents.
type parameter struct {
	name        string
	in          string // path, query or header
	schema      string // written like the struct tag: see package internal/tools/schema
	description string
}

// parameters are those of all routes; the declared ones come from their operations. A route's query lists keys. A key differs from the
// name where two parameters share a name, and ends with Path for a value of the path.
var parameters = withFeatureParameters(map[string]parameter{
	"roomPath":   {"room", "path", "Ref", "A room's id or name, or `key:` and its key"},
	"userPath":   {"user", "path", "Ref", "A user's id or name, or `sub:` and the subject of their tokens"},
	"uploadPath": {"upload", "path", "Id", "An upload's id"},
	"placePath":  {"place", "path", "type=integer,minimum=0", "Which of the message's files; the first is 0"},
	"namePath":   {"name", "path", "type=string,minLength=1", "The file's name. It is for people, and can be any"},
	"idPath":     {"id", "path", "Id", "A message's id"},

	"filter":        {"filter", "query", "type=string,enum=joined|public,default=joined", "joined: your rooms; public: all public rooms"},
	"before":        {"before", "query", "Id", "The newest messages before this id"},
	"after_message": {"after", "query", "Id", "In pages of messages: the oldest ones after this id; the id of all zeros starts at the first message"},
	"collapsed":     {"collapsed", "query", "type=boolean", "Leave out the replies that only their thread shows"},
	"details":       {"details", "query", "type=boolean", "Add the polls, link previews, quoted messages and mentioned users of the page"},
	"around":        {"around", "query", "Id", "The messages around this id, with the message itself if it exists"},

	"transcript_user": {"user", "query", "Ref", "A user's id or name: their private and direct rooms, and the threads of public rooms in which they wrote"},
	"transcript_zone": {"time_zone", "query", "type=string,default=UTC", "The zone of the times on the pages, such as Europe/Berlin"},
	"everything":      {"everything", "query", "type=boolean", "Add earlier versions, deleted messages and deleted rooms that are still stored; only for the operator"},

	"Klatch-After":  {"Klatch-After", "header", "type=string", "A Klatch-Position: respond from a state at least that new"},
	"If-None-Match": {"If-None-Match", "header", "type=string", "ETags of responses that the client has stored"},
})

// responseHeaders are the headers of responses that the documents describe.
var responseHeaders = []parameter{
	{"Klatch-Position", "header", "type=string,minLength=1,required", "The state that has this write, for Klatch-After; also in the cookie klatch_after, whose name has the port of the URL"},
	{"Klatch-Durability", "header", "type=string,enum=local|one|majority,required", "Where the write is stored, synced: on this node, on one peer too, or on more than half of all members"},
	{unconfirmedKey, "header", "type=string,enum=true", "The change is stored, but has not reached more than half of the members in time: another node may still send a scheduled message as it was, or have decided an ask without this answer"},
	{unreachedKey, "header", "type=string,minLength=1", "The members of the cluster that have not confirmed this revocation, and may still allow what it ends: their IDs, for administrators with their addresses"},
	{"ETag", "header", `type=string,pattern=^"[!-~]+"$,required`, "The strong validator of this response, for If-None-Match"},
	{"X-Cache", "header", "type=string,enum=HIT|MISS|BYPASS,required", "Where the response is from: the cache, the store (and now in the cache), or the store past the cache"},
	{"Age", "header", "type=string,pattern=^[0-9]+$", "With HIT: seconds since the response was read"},
	{"Link", "header", "type=string", "The pages before (prev) and after (next) this one"},
	{"RateLimit-Policy", "header", `type=string,pattern=^"[a-z-]+";q=[0-9]+;w=[0-9]+$`, "The limit that this request counts against: at once (q), and the seconds in which that many come back (w); none where there is no limit"},
	{"RateLimit", "header", `type=string,pattern=^"[a-z-]+";r=[0-9]+;t=[0-9]+$`, "How many are left (r), and the seconds until all are (t)"},
	{"Retry-After", "header", "type=string,pattern=^[1-9][0-9]*$,required", "Seconds to wait"},
	{"WWW-Authenticate", "header", "type=string,required", "Bearer"},
}
