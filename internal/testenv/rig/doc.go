// Package rig starts nodes for tests, and calls them. Only tests import it. Of the server it
// imports only package network, so the tests of every package can use it. It drives released binaries too.
//
// A [Node] is klatch serve as a process, and a [Cluster] is several that join the first. A [Process]
// is any other program that a test needs. The end of the test kills each, and logs its output if
// the test has failed. A start waits as long as a very busy machine needs, and fails at once if
// the process exits.
//
// A [Caller] sends HTTP requests as one user, and opens a [Socket] for frames. Both use only an
// http.Client, so they work over TCP, through a proxy, and on a network in memory inside a
// synctest bubble. They start no goroutine.
//
// [Simulate] gives a test fake time and a network in memory. That test opens its nodes itself, because
// this package cannot import them.
//
// A method that returns no error ends the test when it fails, so only the test's goroutine may call
// it. Other goroutines use the methods whose names begin with Try.
//
// Package engine/client could make most of these calls. But it hides statuses and headers, and
// reconnects by itself, and those are what many tests examine. Tests of malformed input write
// their bytes themselves. Nodes could take port 0, but then an outgoing connection may get the
// port of a node while that restarts.
//
// Simulations could be parallel if each had a process, since some also change the environment, the limit of
// descriptors or the clock. But Go's test cache does not see the files that such a process reads.
package rig

import "time"

// Timeout limits each wait for a running node. It is long enough for a very busy machine: a test
// that reaches it has failed.
const Timeout = 2 * time.Minute
