// Package oauth lets a person connect an MCP client to their account. It is the authorization server that
// MCP specifies: OAuth 2.1 with codes, PKCE and public clients.
//
// # Flow
//
// A client finds the endpoints from a 401 (endpoints.go), and identifies itself (clients.go). The authorization
// endpoint passes its query to the page, which signs the person in and asks them. Their consent creates a grant
// (consent.go), whose code the client exchanges for tokens (tokens.go).
//
// # Guarantees
//
//   - Nothing is stored or fetched for a caller without a session or a token, and no browser goes to a client
//     before its user has seen the host and clicked.
//   - A grant is a sign-in, with a record of its limits. So all that ends sessions ends it, also on a node of an
//     older release. Refreshing does not extend it. A suspension only pauses it.
//   - Its tokens open only MCP, and never have the role of administrator or moderator (engine.TokenScope.Delegated).
//   - Codes and tokens are signed, so the store has no secret of theirs, and any node verifies them.
//   - A second use of a code or refresh token revokes the grant, but see refreshGrace. If two nodes accept one code
//     at the same moment, only one's tokens work once they have each other's events.
//
// # The library
//
// go-oauth2/oauth2 validates requests and PKCE, and writes redirects, tokens and errors. The MCP SDK has the
// metadata and registration formats. The candidates in December 2026, with sizes from a small stripped program:
//
//	library           last release    new modules   adds
//	go-oauth2/oauth2  December 2026   1             0.1 MB
//	zitadel/oidc      December 2026   14            4.1 MB
//	ory/fosite        December 2024   38            not measured
//
// The library's own Manager is not used. It consumes a code before it checks PKCE, does not bind a refresh token to
// its client, and notices no reuse.
//
// # Rejected alternatives
//
// Stored registrations: anybody could fill the store. Client secrets: with open registration they prove nothing.
// Grants for the users of another backend: they would outlast that backend's short tokens. A cache of metadata
// documents: only a consent reads one, twice.
package oauth
