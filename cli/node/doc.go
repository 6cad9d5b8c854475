// Package node opens a node, runs it, reloads its configuration, and closes it.
//
// node.open (open.go) opens the parts in order and connects them: listeners, TLS, storage,
// engine, cluster, real-time protocols, REST, metrics. node.shut closes them in reverse
// order. Run does both, and handles signals in between. Embed does both for package klatch,
// without the public listener.
package node
