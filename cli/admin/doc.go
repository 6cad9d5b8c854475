// Package admin is klatch admin: commands for users, rooms, messages, invites, tokens, bans
// and the store. They ask a running node, through its control socket or its URL. Commands
// for the whole store also open the directory of a stopped node.
//
// Its names may change in any release.
package admin
