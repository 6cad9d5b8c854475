// Package listen has the connections of a node before they are HTTP: the listeners, the
// server with its timeouts, and the queue between the kernel and that server.
package listen
