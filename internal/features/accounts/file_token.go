package accounts

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// A file token lets its holder read one file as the user who asked for it. It is for URLs, because
// <img> and <video> cannot send a header. It proves only who asks: the caller checks the user's
// permissions at each request, as for a session token. Nothing is stored, so every node accepts it.
//
// It has the ID of the session token that asked for it, so it ends when that is revoked. Its use
// keeps it from being accepted as any other token.
//
// Signed URLs inside messages were the alternative. But a message is encoded once for all its
// readers and cached, while a signature is for one user and expires.

var errFileToken = &engine.Error{Code: engine.CodeUnauthorized, Message: "the signed URL has expired, has been changed, or its session has ended: request a new one"}

// FileTokens are tokens for several files.
type FileTokens struct {
	Tokens  []string // in the order of the files
	Expires engine.Time
	After   engine.Position // what another node needs to know the files and their reader; zero without a cluster
}

// SignFiles returns a token for each file, named in any way that is unique. The tokens last at most
// lifetime, and no longer than the caller's own token.
func SignFiles(e *engine.Engine, who *engine.Identity, files []string, lifetime time.Duration) FileTokens {
	// Rounding makes a repeated call return the same tokens, so that browsers can use their cache.
	expires := e.Now().Add(lifetime).Truncate(lifetime / 10)
	if !who.Expires.IsZero() && who.Expires.Before(expires) {
		expires = who.Expires
	}
	signed := FileTokens{Tokens: make([]string, len(files)), Expires: engine.Time(expires.UnixMilli())}
	claims := engine.Claims{ID: who.Token, Use: engine.UseFile, User: who.User, Expires: expires.UTC(), Scope: engine.ScopeOf(who)}
	if who.Token.IsZero() { // valid until the user's sessions are next ended, and the same for each of their JWTs
		ended, _ := engine.RevokedUpTo(e.Store(), who.User) // after an error the tokens may be refused
		claims.Issued = int64(ended) + 1
	}
	for i, file := range files {
		claims.File = fileClaim(file)
		signed.Tokens[i] = e.SignToken(claims)
	}
	if e.Config().Peers != nil {
		signed.After = e.Position()
	}
	return signed
}

// AuthenticateFile returns the identity for which a token of SignFiles reads a file, or an error that
// matches ErrUnauthorized, or the user's ban. The caller must use it for that file only.
func AuthenticateFile(ctx context.Context, e *engine.Engine, token, file string) (*engine.Identity, error) {
	ctx, cancel := context.WithTimeout(ctx, engine.WaitLimit)
	defer cancel()
	c, err := e.AwaitToken(ctx, token, engine.UseFile)
	if err == nil && c.File != fileClaim(file) {
		err = engine.ErrToken
	}
	if err == nil {
		err = e.CheckAccount(c.User) // holds accepts an unknown user of another backend
	}
	who := c.Identity()
	if err == nil {
		err = e.CheckIdentity(who)
	}
	if errors.Is(engine.HideTokenError(err), engine.ErrUnauthorized) {
		err = errFileToken
	}
	if err != nil {
		return nil, err
	}
	return who, nil
}

// fileClaim has a fixed length, whatever the name of the file.
func fileClaim(file string) string {
	sum := sha256.Sum256([]byte(file))
	return base64.RawURLEncoding.EncodeToString(sum[:])
}
