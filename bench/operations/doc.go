// Package operations is klatch bench operations. It times everything that a client or an operator can ask
// for, in a usual store and in a larger one, to find work that grows with the store instead of the response.
// It also counts that work, and TestCounts checks the counts against testdata/counts.txt.
//
// Its names may change in any release.
//
// # Guarantees
//
//   - Every route of the OpenAPI document, frame, MCP tool and command has a row, or the run fails before it
//     starts (catalog.go). A row that cannot be timed says why, and the report lists it.
//   - A call that fails is reported as an error, and has no timing.
//   - A row's CPU is all that the node's process uses from the call until it is idle again, so it includes
//     background jobs. A command adds its own process.
//   - A row's counts cover the same span, but only the node's process (counts.go).
//   - A busy machine does not fail a check of counts. Other work can only add to a call's counts, so one call
//     within the margins is enough, and later attempts wait for timers or restart the node (counts_check.go).
//   - All traffic stays on loopback. The services that a node calls are fakes in this process (services.go).
//
// # Data flow
//
//	rows/*.txt -> script.go -> catalog.go, which adds the derived rows and checks that none is missing
//	package seed -> store.go, which runs the fill blocks -> a node on a copy of it for each file (node.go)
//	measure.go -> scope.go, which makes what a call needs -> call_*.go -> report.go
//
// Each file starts with fresh copies of both stores, so its rows may change anything. The two nodes take
// turns, row by row. A bystander's posts cost CPU too, so their wait is measured in further calls.
//
// # Rows
//
// A line without indentation is a row, and is the call that is timed. It is one of these steps:
//
//	WHO OPERATION [NAME=VALUE...] [BODY]   REST, by the ID in OpenAPI
//	WHO GET|POST PATH [BODY]               a route that OpenAPI lacks
//	WHO frame TYPE [JSON]                  WebSocket
//	klatch COMMAND [ARGUMENT...]           serve restarts the node
//
// WHO is operator, nobody, or a variable with a token: rows/common.txt names those.
// A NAME is a parameter of the path or the query, or
// a header if it begins with a capital. A + is a space. A parameter of the path defaults to the variable of
// its name. BODY is JSON, @image, @form or @chunk, and defaults to the operation's Example.
// A step may end with these, in order:
//
//	! STATUS             the HTTP status, if it is not a success
//	~ PATTERN            a regular expression that the response must match
//	-> VARIABLE=FIELD... keeps fields of the response, such as items.0.id; Location is the ID in that header
//
// Lines that begin with a tab add to the row:
//
//	case TEXT        how it differs from the other rows of its operation
//	before STEP      prepares each call
//	after STEP       cleans up after each call
//	until STEP       is repeated after the call until it succeeds: the end of a job that has pauses
//	timer DURATION   the time after the call within which a timer starts its job
//	times N          each call sends the step N times, so that a small cost for each stands out from the slack
//	strict           its steady counts may grow by only 10 %
//	restart          a new process serves each call, so the caches are empty
//	audience FORM    every member has a session over WebSocket or Socket.IO, and watches the room of everybody
//	offline          the command does not use the node, so there is no bystander
//	unbounded TEXT   why the response, or the work that was asked for, grows with the store
//	skip TEXT        why it cannot be timed
//
// The rows of Socket.IO, of MCP tools and of the frames of features are derived from these. A line
// "meetings URL" gives the nodes of its file meeting links in place of LiveKit.
//
// {NAME} is a variable. One that is not set is made when a step needs it, anew for each call: by the block
// "define NAME", or else by variables.go. Such a block keeps {NAME} and {NAME.FIELD} from its before steps, or
// has a line "set TEXT". "fill N MOST" is a block that adds to the stores. It runs N times for each 300 people,
// and at most MOST times. The steps of "setup" run once before those, and the variables that they keep last.
//
// # Rejected alternatives
//
// Counts alone: they miss a loop that neither reads nor allocates, and a lock that others wait for.
//
// A node in the test's process: its counts would be exact, but its rows could not drive a binary.
//
// One rule for all rows, such as two keys for each item: too many need an exception, and it bounds no allocations.
//
// Calling each operation with its Example alone: most would fail, or return nothing.
package operations
