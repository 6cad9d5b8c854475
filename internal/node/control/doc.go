// Package control defines the control socket of a node: HTTP on a unix socket in the data
// directory. It has the client and the types of requests and responses. Package node has
// the handlers.
//
// Everybody who can open the socket may do anything with the node. Its mode, 0600, protects
// it.
package control
