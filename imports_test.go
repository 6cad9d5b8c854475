package klatch_test

import (
	"fmt"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"sort"
	"strconv"
	"strings"
	"testing"
)

const module = "github.com/klatch-chat/klatch"

// A room of the house is a directory with all packages below it, except that
// each of the engine's sub-packages is a room of its own.
type room struct {
	dir    string
	may    []string // rooms it may import
	std    bool     // outside our module: the standard library and golang.org/x alone
	reason string
}

const library = "a library knows nothing of the chat"

var star = []room{
	{dir: ".", may: []string{"engine", "internal/node"},
		reason: "the root package is the API for embedding: internal/node does the wiring"},
	{dir: "docs/examples", may: []string{"."},
		reason: "an example uses only the packages that are meant for users"},
	{dir: "internal/core", may: []string{"internal/text/eventline", "internal/lifecycle", "internal/lib/turns", "internal/text/emoji", "internal/text/fold", "internal/lib/histogram", "internal/lib/jsondata", "internal/text/mentions", "internal/text/nameindex", "internal/lib/pagesize", "internal/lib/paseto", "internal/lib/password", "internal/lib/recent", "internal/text/surrogate", "internal/lib/background", "internal/lib/ratelimit"}, std: true,
		reason: "the core is the chat itself: it knows no feature, and uses only the standard library and golang.org/x, so that it can be embedded"},
	{dir: "internal/feature", may: []string{"internal/lifecycle", "internal/core", "internal/lib/pagesize"}, std: true,
		reason: "what a feature declares is the same for every protocol: it knows none"},
	{dir: "internal/features", may: []string{"internal/jsonout", "internal/text/eventline", "internal/text/mentions", "internal/lib/claimcheck", "internal/lifecycle", "internal/lib/background", "internal/core", "internal/feature", "internal/features/importer/record", "internal/text/fold", "internal/lib/jsonid", "internal/lib/lazyregexp", "internal/text/lookalike", "internal/text/markup", "internal/text/nameindex", "internal/lib/outbound", "internal/lib/pagesize", "internal/lib/password", "internal/lib/timezone", "internal/lib/ratelimit", "internal/lib/recent"},
		reason: "a feature uses the core, libraries and other features: it knows no disk, no cluster and no protocol"},
	{dir: "internal/text/eventline", std: true,
		reason: "the core, the store and the features must recognise a line alike: it knows none of them"},
	{dir: "internal/lifecycle", std: true,
		reason: "the core, the features and an offline restore read the same declarations"},
	{dir: "internal/restore/roomcopy", may: []string{"storage", "internal/core", "internal/lifecycle"},
		reason: "a room's copy knows no feature: its caller passes the declarations"},
	{dir: "internal/tools/apilist",
		reason: "the list of the API reads source code: it imports no part of klatch"},
	{dir: "internal/lib/background", std: true, reason: library},
	{dir: "internal/text/emoji", std: true, reason: library},
	{dir: "internal/lib/histogram", std: true, reason: library},
	{dir: "internal/lib/jsondata", std: true, reason: library},
	{dir: "internal/lib/ratelimit", may: []string{"internal/lib/recent"}, std: true, reason: library},
	{dir: "internal/restore/rewindmark", may: []string{"internal/core"}, std: true,
		reason: "a restore and both kinds of cluster read the mark alike: it knows none of them"},
	{dir: "internal/validator", may: []string{"internal/core"},
		reason: "the API uses the key that either kind of cluster sets: it knows none of them"},
	{dir: "internal/lib/lazyregexp", std: true, reason: library},
	{dir: "internal/lib/retry", std: true, reason: library},
	{dir: "internal/lib/turns", std: true,
		reason: "a fair queue knows nothing of chat"},
	{dir: "internal/lib/recent", std: true, reason: library},
	{dir: "internal/lib/timezone", std: true, reason: library},
	{dir: "internal/text/surrogate", std: true, reason: library},
	{dir: "internal/lib/parts", std: true, reason: library},
	{dir: "internal/lib/paseto", std: true, reason: library},
	{dir: "internal/text/mentions", std: true, reason: library},
	{dir: "internal/text/nameindex", may: []string{"internal/text/fold"}, std: true, reason: library},
	{dir: "internal/lib/password", std: true, reason: library},
	{dir: "internal/features/importer/record", std: true,
		reason: "the records of an export are the same for every format and server"},
	{dir: "internal/features/importer/archive", std: true,
		reason: "an archive is only files: it knows no format"},
	{dir: "internal/features/importer/people", std: true,
		reason: "the table of people is only a file: it knows no server"},
	{dir: "internal/features/importer/slack", may: []string{"internal/features/importer/record", "internal/text/markup"},
		reason: "a format only produces records"},
	{dir: "internal/features/importer/mattermost", may: []string{"internal/features/importer/record", "internal/text/markup"},
		reason: "a format only produces records"},
	{dir: "internal/features/importer/tables", may: []string{"internal/features/importer/record"},
		reason: "a reader turns a format into records: it knows no server"},
	{dir: "internal/features/importer/discord", may: []string{"internal/features/importer/record", "internal/text/markup"},
		reason: "a reader turns a format into records: it knows no server"},
	{dir: "internal/text/markup", may: []string{"internal/text/mentions"}, std: true,
		reason: "webhooks and imports convert other chats' markup alike: it knows neither"},
	{dir: "internal/text/lookalike", std: true,
		reason: "which names look alike depends only on their characters"},
	{dir: "internal/text/fold", std: true,
		reason: "how texts are compared is the same for names and messages: it knows neither"},
	{dir: "internal/lib/pagesize", std: true,
		reason: "the store, the engine and the protocols must cut a page alike: it knows none of them"},
	{dir: "internal/jsonout", may: []string{"internal/core"}, std: true,
		reason: "the store and the protocols must encode a message alike: it knows none of them"},
	{dir: "internal/lib/jsonid", std: true,
		reason: "tokens and the API must read a backend's identifiers alike: it knows neither"},
	{dir: "internal/lib/outbound", may: []string{"internal/lib/network"},
		reason: "HTTP to users' addresses is a library of its own: it knows no part of klatch"},
	{dir: "internal/testenv/fakelivekit",
		reason: "the fake stands for another server: it shares no code with its client"},
	{dir: "internal/lib/smtp", may: []string{"internal/lib/network"}, reason: library},
	{dir: "internal/lib/network", std: true, reason: library},
	{dir: "internal/testenv/pipenet", may: []string{"internal/lib/network"}, std: true,
		reason: "the in-memory network is for the tests of any package, so it knows no part of klatch"},
	{dir: "internal/tools/schema", may: []string{"internal/core", "internal/lib/jsonid"}, std: true,
		reason: "the generator of schemas is for tests alone: no package imports it, which would put it into the binary"},
	{dir: "internal/tools/starve", std: true,
		reason: "starve runs any test binary: it knows no part of klatch"},
	{dir: "internal/testenv", std: true,
		reason: "the tests of any package ask it for tools, so it imports none"},
	{dir: "internal/testenv/enginetest", may: []string{"engine", "storage", "internal/core", "internal/feature", "internal/features", "internal/lib/password"},
		reason: "the fixture is an engine on a store: it knows no protocol and no cluster, whose tests use it"},
	{dir: "internal/testenv/bottest", may: []string{"internal/core", "internal/feature", "internal/features"},
		reason: "the fixture runs a bot: it knows no protocol, whose tests use it"},
	{dir: "internal/testenv/calltest", may: []string{"internal/core", "internal/feature", "internal/features", "internal/testenv/fakelivekit", "internal/testenv/pipenet"},
		reason: "the fixture starts one feature: it knows no protocol, whose tests use it"},
	{dir: "internal/testenv/previewtest", may: []string{"internal/core", "internal/feature", "internal/features", "internal/lib/outbound", "internal/testenv"},
		reason: "the fixture starts one feature: it knows no protocol, whose tests use it"},
	{dir: "internal/testenv/released", may: []string{"internal/testenv"}, std: true,
		reason: "it takes the releases from git: it knows no part of today's klatch"},
	{dir: "internal/compat", std: true,
		reason: "it has only tests"},
	{dir: "internal/testenv/residue",
		reason: "it examines the store's files, so it shares no code with the store"},
	{dir: "internal/testenv/runnats", may: []string{"internal/testenv", "internal/testenv/s3test"},
		reason: "make run-nats starts binaries: it knows no part of klatch"},
	{dir: "internal/testenv/s3test",
		reason: "the S3 server is for the tests of any package, so it imports none of ours"},
	{dir: "internal/testenv/serve", std: true,
		reason: "the launcher starts a binary: it knows no part of klatch"},
	{dir: "internal/testenv/twohosts", may: []string{"internal/testenv"},
		reason: "it builds a network: it knows no part of klatch"},
	{dir: "internal/lib/weborigin", std: true,
		reason: "the settings and the API must read an origin alike: it knows neither"},
	{dir: "engine", may: []string{"engine/internal/origin", "internal/core", "internal/features", "internal/lib/histogram", "internal/lib/password", "internal/lib/background", "internal/feature", "internal/lib/ratelimit"}, std: true,
		reason: "the facade only forwards to the core and to features, so that it can be embedded"},
	{dir: "engine/internal/buffers",
		reason: "REST and the sockets reuse and compress the bytes of responses alike: it knows neither"},
	{dir: "engine/internal/origin", std: true, reason: library},
	{dir: "engine/socket", may: []string{"engine/internal/origin", "internal/core", "internal/lib/background"},
		reason: "a socket carries any protocol: it knows none of them"},
	{dir: "engine/realtime", may: []string{"engine/internal/origin", "engine/internal/buffers", "internal/jsonout", "internal/lib/pagesize", "internal/lib/recent", "internal/text/surrogate", "engine", "engine/socket", "engine/socketio", "internal/feature", "internal/features", "internal/core", "internal/lib/background"},
		reason: "realtime is klatch's own protocol, over bare sockets and over Socket.IO, which carry it; it knows no disk and no other protocol"},
	{dir: "engine/socketio", may: []string{"internal/core", "engine/socket"},
		reason: "Socket.IO is a library of its own: it carries any protocol and knows none of them"},
	{dir: "engine/socketio/redisadapter", may: []string{"engine/socketio"},
		reason: "the Redis adapter is kept apart, so that programs which import only Socket.IO do not link a Redis client"},
	{dir: "engine/api", may: []string{"internal/lib/lazyregexp", "internal/validator", "engine/internal/origin", "engine/internal/buffers", "internal/jsonout", "internal/lib/pagesize", "internal/text/surrogate", "engine", "internal/lib/jsonid", "internal/lib/weborigin", "internal/feature", "internal/features", "internal/core", "internal/lib/background"},
		reason: "REST needs no socket and no disk: what else it serves, cli hands to it"},
	{dir: "engine/client",
		reason: "the client sees only the wire: what it needs from the server's insides is missing from the protocol"},
	{dir: "storage", may: []string{"internal/lib/histogram", "internal/jsonout", "internal/text/eventline", "internal/lifecycle", "internal/restore/roomcopy", "internal/lib/pagesize", "internal/text/fold", "internal/core", "internal/lib/background", "internal/lib/retry"},
		reason: "the disk serves the engine's Store contract and knows nobody else"},
	{dir: "cluster", may: []string{"internal/lib/network", "internal/validator", "engine", "engine/socket", "internal/lib/parts", "internal/core", "internal/lib/retry", "internal/restore/rewindmark"},
		reason: "the cluster serves the engine's Peers contract; its links borrow the socket's outbox and nothing else"},
	{dir: "bench/company", std: true,
		reason: "the benchmark, its seeder and a test of the page share these definitions"},
	{dir: "bench/company/seed", may: []string{"bench/company", "bench", "storage", "internal/core", "internal/feature", "internal/features", "internal/lib/password"},
		reason: "the seeder writes a store: it knows no protocol"},
	{dir: "bench", may: []string{"internal/testenv/fakelivekit", "engine/client", "bench/company"},
		reason: "bench drives any server through public protocols: seeing our insides would make it unfair"},
	{dir: "bench/compare", may: []string{"bench", "engine/client", "internal/testenv", "internal/testenv/s3test"},
		reason: "the comparison sees servers through public protocols, and starts those that they depend on"},
	{dir: "bench/nemesis", may: []string{"internal/testenv/fakelivekit", "engine/client", "internal/testenv", "internal/testenv/residue", "internal/testenv/s3test"},
		reason: "the fault suite sees nodes through public protocols, and starts the servers that they depend on"},
	{dir: "web",
		reason: "web is the built page: it knows the server by its address only"},
	{dir: "internal/testenv/browsertest", may: []string{"internal/testenv"},
		reason: "a browser is driven from tests alone, and sees only the page: none of ours imports the driver, which would put it into the binary, and it imports none"},
	{dir: "internal/lib/terminal",
		reason: "the terminal is what every command shares: it knows no part of klatch"},
	{dir: "internal/lib/version",
		reason: "the version is a fact of the build, and needs nothing else"},
	{dir: "internal/lib/jwks",
		reason: "a key set is a library of its own: it knows no part of klatch"},
	{dir: "internal/lib/claimcheck", std: true,
		reason: "it carries results between the protocol and the features, and knows neither"},
	{dir: "internal/lib/oidc", may: []string{"internal/lib/claimcheck"},
		reason: "signing in at a provider is a library of its own: it knows no part of klatch"},
	{dir: "internal/lib/systemd",
		reason: "the service manager's protocol is a library of its own: it knows no part of klatch"},
	{dir: "internal/lib/secretenv", std: true, reason: library},
	{dir: "internal/node/config", may: []string{"internal/lib/secretenv", "engine", "cluster", "internal/lib/terminal", "internal/lib/jwks", "internal/lib/outbound", "internal/lib/smtp", "internal/lib/weborigin"},
		reason: "the configuration is settings alone: it opens nothing, and every part above it reads it"},
	{dir: "internal/node/control", may: []string{"internal/lib/network", "engine", "storage", "internal/lib/terminal", "internal/node/config"},
		reason: "the control socket is a contract of two ends: it knows neither the node nor the commands"},
	{dir: "storage/continuous", may: []string{"engine", "storage", "internal/lib/background", "internal/lib/parts", "internal/lib/retry"},
		reason: "the continuous backup reads a store and writes to a bucket: it knows neither the node nor the commands"},
	{dir: "internal/node/listen", may: []string{"internal/lib/network", "engine/socket", "internal/lib/background"},
		reason: "connections come before what they carry: it knows no part of a node"},
	{dir: "internal/node", may: []string{"internal/lib/histogram", "internal/lib/network", "internal/lib/claimcheck", "internal/lib/background", "engine", "engine/socket", "engine/realtime", "engine/socketio", "engine/socketio/redisadapter", "engine/api", "storage", "cluster", "web", "internal/lib/terminal", "internal/lib/version", "internal/lib/jwks", "internal/lib/oidc", "internal/lib/systemd", "internal/node/config", "internal/node/control", "internal/node/listen", "storage/continuous", "internal/feature", "internal/features", "internal/lib/jsonid", "internal/lib/outbound", "internal/lib/smtp", "internal/core"},
		reason: "a node serves: it knows no commands"},
	{dir: "cli/admin", may: []string{"internal/lib/secretenv", "internal/restore/roomcopy", "engine", "engine/api", "engine/client", "storage", "cluster", "internal/lib/terminal", "internal/lib/version", "internal/node/config", "internal/node/control", "storage/continuous", "internal/features", "internal/feature", "internal/features/importer/archive", "internal/features/importer/discord", "internal/features/importer/mattermost", "internal/features/importer/people", "internal/features/importer/record", "internal/features/importer/slack", "internal/features/importer/tables", "internal/lib/outbound", "internal/lib/timezone", "internal/core", "internal/lib/retry", "internal/restore/rewindmark"},
		reason: "klatch admin asks a node over its socket or by its URL: it opens none"},
	{dir: "internal/testenv/nodetest", may: []string{"engine", "storage"},
		reason: "it is for tests alone, also for those of the parts that it would import"},
	{dir: "cli", may: []string{"internal/lib/secretenv", "engine", "engine/client", "cluster", "bench", "bench/company", "bench/company/seed", "internal/lib/terminal", "internal/lib/version", "internal/node/config", "internal/node/control", "internal/node", "cli/admin", "internal/lib/background", "internal/features"},
		reason: "cli is the tree of commands; nobody imports it"},
}

var vagueNames = []string{"util", "utils", "common", "helper", "helpers", "model", "models"}

// graph maps the import path of each of our packages to what its non-test files import.
type graph map[string][]string

// violations returns a sentence for each import and name that breaks the star.
func violations(g graph) []string {
	var out []string
	for pkg, imports := range g {
		if slices.Contains(vagueNames, path.Base(pkg)) {
			out = append(out, fmt.Sprintf("%s: the name says nothing: name a package after the noun it holds", pkg))
		}
		home, ok := roomOf(pkg)
		if !ok {
			out = append(out, fmt.Sprintf("%s has no place in the star: put it into a room, or give it one in this test with a reason", pkg))
			continue
		}
		for _, imported := range imports {
			if !home.mayImport(imported) {
				out = append(out, fmt.Sprintf("%s imports %s: %s", pkg, imported, home.reason))
			}
		}
	}
	sort.Strings(out)
	return out
}

func (r room) mayImport(imported string) bool {
	if !ours(imported) {
		return !r.std || standard(imported)
	}
	target, ok := roomOf(imported)
	return ok && (target.dir == r.dir || slices.Contains(r.may, target.dir))
}

// roomOf returns the innermost room that a package of ours is in.
func roomOf(pkg string) (found room, ok bool) {
	rel := strings.TrimPrefix(pkg, module+"/")
	if pkg == module {
		rel = "."
	}
	for _, r := range star {
		inside := rel == r.dir || strings.HasPrefix(rel, r.dir+"/")
		if inside && len(r.dir) > len(found.dir) {
			found, ok = r, true
		}
	}
	// A new directory under engine is a new room, not more of the engine.
	if found.dir == "engine" && rel != "engine" && !strings.HasPrefix(rel, "engine/internal") {
		return room{}, false
	}
	return found, ok
}

func ours(imported string) bool {
	return imported == module || strings.HasPrefix(imported, module+"/")
}

func standard(imported string) bool {
	host, _, _ := strings.Cut(imported, "/")
	return !strings.Contains(host, ".") || strings.HasPrefix(imported, "golang.org/x/")
}

func TestStar(t *testing.T) {
	g := readImports(t, ".")
	if len(g) == 0 {
		t.Fatal("found no packages: the star was not checked")
	}
	for _, v := range append(violations(g), upwardImports(g)...) {
		t.Error(v)
	}
}

// layers lists directories from the bottom up. No package depends on a higher layer, even through a package
// that is in no layer, such as the facade.
var layers = [][]string{
	{"internal/lib", "internal/text", "internal/lifecycle", "engine/client"},
	{"internal/core"},
	{"storage", "engine/socket", "engine/socketio", "internal/restore", "internal/feature", "internal/jsonout", "internal/validator"},
	{"internal/features"},
	{"cluster", "engine/api", "engine/realtime"},
	{"cli"},
}

// layerOf returns -1 for a package that is in no layer.
func layerOf(pkg string) int {
	return slices.IndexFunc(layers, func(dirs []string) bool {
		return slices.ContainsFunc(dirs, func(dir string) bool { return strings.HasPrefix(pkg+"/", module+"/"+dir+"/") })
	})
}

// upwardImports returns the chains of imports that lead from a layer to a higher one.
func upwardImports(g graph) (chains []string) {
	for start := range g {
		layer, seen := layerOf(start), map[string]bool{}
		var follow func(pkg, chain string)
		follow = func(pkg, chain string) {
			if layerOf(pkg) > layer {
				chains = append(chains, strings.ReplaceAll(chain, module+"/", "")+": imports must point down")
				return
			}
			for _, next := range g[pkg] {
				if !seen[next] {
					seen[next] = true
					follow(next, chain+" > "+next)
				}
			}
		}
		if layer >= 0 {
			follow(start, start)
		}
	}
	slices.Sort(chains)
	return chains
}

func TestIndirectImportIsFound(t *testing.T) {
	got := upwardImports(graph{
		module + "/storage": {module + "/engine"},
		module + "/cluster": {module + "/engine"},
		module + "/engine":  {"fmt", module + "/internal/core", module + "/internal/features/pins"},
	})
	if want := "storage > engine > internal/features/pins: imports must point down"; !slices.Equal(got, []string{want}) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// readImports parses every non-test file below dir, also those of other
// systems and build tags, which go list would leave out.
func readImports(t *testing.T, dir string) graph {
	t.Helper()
	g := graph{}
	err := filepath.WalkDir(dir, func(file string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() {
			return skipDir(d.Name())
		}
		if !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go") {
			return nil
		}
		return g.addFile(file)
	})
	if err != nil {
		t.Fatal(err)
	}
	return g
}

func skipDir(name string) error {
	hidden := name != "." && (strings.HasPrefix(name, ".") || strings.HasPrefix(name, "_"))
	if hidden || name == "testdata" || name == "node_modules" {
		return filepath.SkipDir
	}
	return nil
}

func (g graph) addFile(file string) error {
	f, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.ImportsOnly)
	if err != nil {
		return err
	}
	pkg := path.Join(module, filepath.ToSlash(filepath.Dir(file)))
	g[pkg] = slices.Grow(g[pkg], len(f.Imports))
	for _, spec := range f.Imports {
		imported, err := strconv.Unquote(spec.Path.Value)
		if err != nil {
			return err
		}
		if !slices.Contains(g[pkg], imported) {
			g[pkg] = append(g[pkg], imported)
		}
	}
	return nil
}

// TestStarBreaks shows the checker made-up houses, good and bad.
func TestStarBreaks(t *testing.T) {
	for _, c := range []struct {
		name, pkg, imports string
		want               string // part of the complaint; empty for none
	}{
		{"engine on std", "engine", "encoding/json", ""},
		{"engine on x", "engine", "golang.org/x/time/rate", ""},
		{"engine on a library", "engine", "github.com/lxzan/gws", "embedded"},
		{"engine on storage", "engine", module + "/storage", "embedded"},
		{"engine on its own sub-package", "engine", module + "/engine/socket", "embedded"},
		{"the core on a feature", "internal/core", module + "/internal/features/pins", "knows no feature"},
		{"the core on its facade", "internal/core", module + "/engine", "knows no feature"},
		{"a feature on the facade", "internal/features/pins", module + "/engine", "no protocol"},
		{"a library on the core", "internal/text/mentions", module + "/internal/core", "nothing of the chat"},
		{"storage on the core", "storage", module + "/internal/core", ""},
		{"storage on the facade", "storage", module + "/engine", "Store contract"},
		{"storage on a library", "storage", "github.com/cockroachdb/pebble/v2", ""},
		{"storage on its own", "storage", module + "/storage/keys", ""},
		{"storage sideways", "storage", module + "/cluster", "Store contract"},
		{"storage on a part of the engine", "storage", module + "/engine/api", "Store contract"},
		{"socket on a protocol", "engine/socket", module + "/engine/realtime", "knows none"},
		{"realtime on socket", "engine/realtime", module + "/engine/socket", ""},
		{"realtime on what carries it", "engine/realtime", module + "/engine/socketio/engineio", ""},
		{"realtime sideways", "engine/realtime", module + "/engine/api", "no other protocol"},
		{"realtime on storage", "engine/realtime", module + "/storage", "no other protocol"},
		{"socketio on what it carries", "engine/socketio", module + "/engine/realtime", "library of its own"},
		{"api sideways", "engine/api", module + "/engine/realtime", "hands to it"},
		{"client on engine", "engine/client", module + "/engine", "only the wire"},
		{"cluster on socket", "cluster", module + "/engine/socket", ""},
		{"cluster on storage", "cluster", module + "/storage", "Peers contract"},
		{"bench on client", "bench", module + "/engine/client", ""},
		{"compare on bench", "bench/compare", module + "/bench", ""},
		{"bench on engine", "bench", module + "/engine", "public protocols"},
		{"web on anything", "web", module + "/engine", "built page"},
		{"the driver on a library", "internal/testenv/browsertest", "github.com/chromedp/chromedp", ""},
		{"the driver on the page", "internal/testenv/browsertest", module + "/web", "tests alone"},
		{"the driver on the engine", "internal/testenv/browsertest", module + "/engine", "tests alone"},
		{"web on the driver", "web", module + "/internal/testenv/browsertest", "built page"},
		{"cli on the driver", "cli", module + "/internal/testenv/browsertest", "tree of commands"},
		{"cli on its parts", "cli", module + "/internal/node", ""},
		{"cli on what only tests import", "cli", module + "/internal/testenv/nodetest", "tree of commands"},
		{"terminal on config", "internal/lib/terminal", module + "/internal/node/config", "every command shares"},
		{"config on terminal", "internal/node/config", module + "/internal/lib/terminal", ""},
		{"config on node", "internal/node/config", module + "/internal/node", "opens nothing"},
		{"control on config", "internal/node/control", module + "/internal/node/config", ""},
		{"control on admin", "internal/node/control", module + "/cli/admin", "two ends"},
		{"node on all parts", "internal/node", module + "/cluster", ""},
		{"node on admin", "internal/node", module + "/cli/admin", "no commands"},
		{"admin on node", "cli/admin", module + "/internal/node", "opens none"},
		{"admin on cli", "cli/admin", module + "/cli", "opens none"},
		{"main on cli", "cli/klatch", module + "/cli", ""},
		{"api on cli", "engine/api", module + "/cli", "hands to it"},
		{"cluster on cli", "cluster", module + "/cli", "Peers contract"},
		{"cli on the unknown", "cli", module + "/attic", "tree of commands"},
		{"a new room", "attic", "fmt", "no place in the star"},
		{"a new room in the engine", "engine/attic", "fmt", "no place in the star"},
		{"the root on the wiring", "", module + "/internal/node", ""},
		{"the root on storage", "", module + "/storage", "does the wiring"},
		{"a vague name", "storage/util", "fmt", "says nothing"},
		{"another", "cli/helpers", "fmt", "says nothing"},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := violations(graph{path.Join(module, c.pkg): {c.imports}})
			if c.want == "" && len(got) != 0 {
				t.Fatalf("complained: %q", got)
			}
			if c.want != "" && (len(got) != 1 || !strings.Contains(got[0], c.want)) {
				t.Fatalf("complaint %q does not hold %q", got, c.want)
			}
		})
	}
}
