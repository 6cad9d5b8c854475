// Package problems keeps the list of what is wrong with an installation now.
//
// # Data flow
//
// Features and the node declare what can be wrong (feature.Problem). Every few seconds the node calls
// Monitor.Check, which looks for each problem, and logs those that begin or end. The node also fetches the
// Report of each other member. Readers get the last results, so they never wait for a disk or a peer.
//
// One elected node that can write compares the list with the record of what has been announced, and sends
// the difference to the administrators who have subscribed. So a peer reports a node's full disk, and a
// problem whose remedy is a restart still gets its second message.
//
// # Rejected alternatives
//
// Problems as replicated records: a node with a full disk, or without a majority, cannot write them.
// Problems in readiness: a load balancer would remove all nodes because their mail server is down.
package problems
