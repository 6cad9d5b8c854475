package node

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/klatch-chat/klatch/internal/node/config"
)

// revokeSite is an app whose clock the test advances. Its tests cannot run in parallel.
type revokeSite struct {
	*appSite
	ahead atomic.Int64
}

func openRevokeSite(t *testing.T) *revokeSite {
	s := &revokeSite{appSite: &appSite{t: t, dir: t.TempDir()}}
	usual := config.Clock
	t.Cleanup(func() { config.Clock = usual })
	config.Clock = func() time.Time { return time.Now().Add(time.Duration(s.ahead.Load())) }
	s.restart()
	return s
}

func (s *revokeSite) restart() {
	if s.stop != nil {
		s.check(s.stop())
	}
	s.node, s.stop = startNode(s.t, s.dir, values{"app-mode": "on", "auth-jwt-secret": staleSecret})
}

// advance lets a minute pass. It restarts the node, because a running one distrusts a clock that jumps.
func (s *revokeSite) advance() {
	s.ahead.Add(int64(time.Minute))
	s.restart()
}

func (s *revokeSite) dated(sub string) string {
	return s.tokenWith(jwt.MapClaims{"sub": sub, "iat": config.Clock().Unix()})
}

func (s *revokeSite) expiring(sub string, lifetime time.Duration) string {
	return s.tokenWith(jwt.MapClaims{"sub": sub, "exp": config.Clock().Add(lifetime).Unix()})
}

func (s *revokeSite) signOut(sub string) {
	s.operate("DELETE", "/admin/users/sub:"+sub+"/sessions", nil, 204)
}

func TestEndingAccessEndsEveryJWT(t *testing.T) {
	s := openRevokeSite(t)
	endings := map[string]func(sub string){
		"revoked": s.signOut,
		"disabled": func(sub string) {
			s.operate("PATCH", "/admin/users/sub:"+sub, object{"disabled": true}, 200)
			s.operate("PATCH", "/admin/users/sub:"+sub, object{"disabled": false}, 200)
		},
		"banned": func(sub string) {
			s.operate("POST", "/admin/bans", object{"user": "sub:" + sub}, 201)
			s.operate("DELETE", "/admin/bans?user=sub:"+sub, nil, 204)
		},
		"password": func(sub string) {
			s.operate("PATCH", "/admin/users/sub:"+sub, object{"password": "correct horse"}, 200)
		},
	}
	for sub, end := range endings {
		t.Log(sub)
		timeless := s.tokenWith(jwt.MapClaims{"sub": sub})
		tokens := []string{s.expiring(sub, time.Hour), s.dated(sub), timeless}
		s.do(tokens[0], "GET", "/me", nil, 200)
		s.advance()
		var closed []<-chan struct{}
		for _, token := range tokens {
			closed = append(closed, s.dial(token).Done())
		}
		unused := s.tokenWith(jwt.MapClaims{"sub": sub, "exp": config.Clock().Add(time.Hour - 10*time.Second).Unix()})
		tokens = append(tokens, unused)

		end(sub)
		for _, done := range closed {
			<-done
		}
		for _, token := range tokens {
			s.do(token, "GET", "/me", nil, 401)
		}
		s.advance()
		s.do(s.dated(sub), "GET", "/me", nil, 200)
		s.do(s.expiring(sub, time.Hour), "GET", "/me", nil, 200)
		for _, token := range tokens {
			s.do(token, "GET", "/me", nil, 401)
		}
		s.do(timeless, "GET", "/me", nil, 401, "sign a new token, with iat")
	}
}

func TestRevocationSparesOtherUsersJWTs(t *testing.T) {
	s := openRevokeSite(t)
	others := []string{s.expiring("service", 365*24*time.Hour), s.tokenWith(jwt.MapClaims{"sub": "bob"})}
	s.do(others[0], "GET", "/me", nil, 200)
	s.do(s.expiring("ann", time.Hour), "GET", "/me", nil, 200)
	s.signOut("ann")
	s.advance()
	for _, token := range append(others, s.expiring("ann", time.Hour)) {
		s.do(token, "GET", "/me", nil, 200)
	}
}

// As for the accounts of earlier releases, the node knows no lifetime at the revocation.
func TestRevocationBeforeFirstUndatedJWT(t *testing.T) {
	s := openRevokeSite(t)
	s.do(s.dated("ann"), "GET", "/me", nil, 200)
	old := s.expiring("ann", time.Hour)
	s.signOut("ann")
	s.advance()
	s.do(old, "GET", "/me", nil, 401, "sign a new token")
	s.advance()
	s.do(s.expiring("ann", time.Hour), "GET", "/me", nil, 200)
	s.do(old, "GET", "/me", nil, 401)
}
