package main

const (
	e2e      = "cli/e2e"
	browser  = "web"
	faults   = "bench/nemesis"
	binary   = "cli/klatch"
	features = "internal/features"
	pages    = "web/src/features"
)

// suites are the packages whose tests run the binary, and so depend on nearly everything. The slowest
// come first.
var suites = []string{e2e, browser, faults, "cli/e2e/deploy", "internal/testenv/runnats"}

// always are the long tests that every change runs.
var always = map[string]string{
	faults:  "Nemesis",
	browser: "TwoPeople|Newcomer|Thread|Files|Search|Offline|ReadMeansSeen|Moderation|Administration|Widget",
}

// transcripts is a test of cli/e2e that counts as long although it is not skipped: make test leaves out
// single lines of it.
const transcripts = "Scripts"

// rule is a dependency that imports do not show.
type rule struct {
	paths  string // prefixes, separated by spaces
	target string // of make, or
	dir    string // a package,
	tests  string // and a regular expression for its long tests; empty: all
}

// A file that is no Go source selects all tests of the package around it, unless a rule names some of them.
var rules = []rule{
	{paths: "Makefile web/ internal/mentions/testdata/", target: "web"},
	{paths: "Makefile .github/", target: "check-workflows"},
	{paths: "Makefile internal/apilist/", target: "check-api"},
	{paths: "Makefile go.mod bench/compare/", target: "test-compare"},

	{paths: features, dir: "cli/node"},
	{paths: features, dir: "cluster", tests: "Model"},
	{paths: "web/dist/ web/test/ web/client/test/", dir: browser, tests: "SecondStart"},
	{paths: "web/src/i18n/", dir: browser, tests: "Languages|Texts"},
	{paths: "web/client/src/protocol/generated.ts", dir: browser, tests: "PackedClient"},
	{paths: "web/src/widget/", dir: browser, tests: "Widget"},
	{paths: "web/src/markdown/", dir: "internal/markup"},
	{paths: "web/client/ web/src/widget/ docs/examples/shop/ docs/apps.md docs/widget.md", dir: e2e, tests: "Shop|JWTApp"},
	{paths: "web/client/ web/src/widget/ docs/examples/desk/", dir: e2e, tests: "Desk"},
	{paths: "docs/deploy/ Dockerfile cli/packaging/ .ci/setup", dir: "cli/e2e/deploy"},
	{paths: "docs/calls.md", dir: "cli/e2e/deploy"},
	{paths: "docs/systemd/", dir: e2e, tests: "Units"},
	{paths: "cli/testdata/lb/ docs/install.md", dir: e2e, tests: "Balancer|Behind|Proxy|Apache|ACME|UnderPath"},
	{paths: "cli/e2e/testdata/script/", dir: e2e, tests: transcripts},
	{paths: "cli/e2e/testdata/mcp/", dir: browser, tests: "MCP"},
	{paths: "cli/e2e/provider/", dir: e2e, tests: "Provider"},
	{paths: "docs/buttons.md", dir: browser, tests: "PackedClient"},
	{paths: "docs/bots.md docs/webhooks.md", dir: e2e, tests: "Webhook|Bots"},
	{paths: "bench/compare/go.mod", dir: "cluster/jetstream"}, // it pins nats-server
	{paths: "bench/compare/go.mod", dir: e2e, tests: "NATS"},
}

// featureTests has regular expressions for the tests that a feature has in the suites, besides those
// with its name. A feature is a directory in features or in pages.
var featureTests = map[string]string{
	"accounts":     "Sessions|SignOut|Revoked",
	"admin":        "Community|BackupPanel",
	"appusers":     "AppMode|JWTApp|Shop",
	"audit":        "Administration",
	"auth":         "SignOut|Passkey|OneTimeCodes|PasswordReset|ProviderButton|Invite",
	"bots":         "Buttons",
	"calls":        "Meeting", // make check-calls has those with a real LiveKit
	"cards":        "LinkPreview|Forward",
	"categories":   "Sidebar",
	"composer":     "Completion|Paste|FormattingBar|VoiceMessage|TypedText",
	"email":        "Mail|SendsLinks",
	"recovery":     "RecoversAn|Employee",
	"erasure":      "Retention|DeletedText|Expired",
	"files":        "Upload|Images|Lightbox|VoiceMemos",
	"importer":     "Import",
	"interactions": "Buttons|PackedClient",
	"inbox":        "Desk|Shop",
	"later":        "Reminder",
	"messageadmin": "Purge",
	"moderation":   "Banned|RoomRules|Report",
	"notify":       "Notifi|Push",
	"oauth":        "MCP",
	"people":       "Profile|Block",
	"providers":    "Employee",
	"references":   "MessageLink|Completion",
	"roomadmin":    "Archived|MakePublic|RestoreRoom",
	"roster":       "People|LongLists",
	"scopes":       "MCP",
	"selfservice":  "OwnAccount|PasswordReset",
	"setup":        "Newcomer|FirstWeek",
	"shell":        "Places|Switcher|BackCloses|Accessible",
	"takeout":      "OwnAccount",
	"timeline":     "Scroll|Jump|Unread|CatchUp|Rows|Message",
	"twofactor":    "Passkey|OneTimeCodes",
	"webhook":      "Bots",
}
