package enginetest

import (
	"crypto/sha256"
	"encoding/base64"
	"net/url"

	"github.com/klatch-chat/klatch/engine"
)

// GrantVerifier is the PKCE verifier of GrantRequest.
const GrantVerifier = "a-verifier-of-at-least-forty-three-characters"

// GrantRequest returns the authorization request of a registered MCP client. Clients store their IDs, so this
// form of them must keep working.
func GrantRequest(name string) url.Values {
	const redirect = "https://agent.example/callback"
	encode, challenge := base64.RawURLEncoding.EncodeToString, sha256.Sum256([]byte(GrantVerifier))
	return url.Values{
		"client_id":     {"mcp." + encode([]byte(name)) + "." + engine.DerivedID("oauth", redirect).String()},
		"response_type": {"code"}, "redirect_uri": {redirect}, "state": {"a&b"},
		"code_challenge": {encode(challenge[:])}, "code_challenge_method": {"S256"},
	}
}
