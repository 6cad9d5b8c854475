package node

import (
	"encoding/json"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv/nodetest"
)

func TestSubjectClaim(t *testing.T) {
	for _, c := range []struct{ setting, claims, subject, refusal string }{
		{"", `{"sub":"ada","userId":"7"}`, "ada", ""},
		{"", `{"Sub":"ada"}`, "ada", ""},
		{"userId", `{"userId":"6b3b0f2e9c1d4a0012345678","sub":"other"}`, "6b3b0f2e9c1d4a0012345678", ""},
		{"id", `{"id":9007199254740993,"sub":{"not":"ours"}}`, "9007199254740993", ""},
		{"id", `{"id":0}`, "0", ""},
		{"user.id", `{"user":{"id":7}}`, "7", ""},
		{"https://example.org/claims.id", `{"https://example.org/claims":{"id":"7"}}`, "7", ""},
		{"", `{"userId":7}`, "", "no claim sub to name its user: put the user's id there, or set --auth-subject-claim to the claim that has it, perhaps userId"},
		{"userId", `{"sub":"7","userid":7}`, "", "no claim userId"},
		{"user.id", `{"user":"ada"}`, "", "no claim user.id"},
		{"user", `{"user":{"id":7}}`, "", "perhaps user.id"},
		{"id", `{"id":1.5}`, "", "neither a string nor a whole number"},
		{"id", `{"id":null}`, "", "is empty"},
		{"id", `{"id":""}`, "", "is empty"},
	} {
		var raw rawClaims
		if err := json.Unmarshal([]byte(c.claims), &raw); err != nil {
			t.Fatal(err)
		}
		claims := jwt.MapClaims{}
		for name, value := range raw {
			claims[name] = value
		}
		token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString([]byte(staleSecret))
		if err != nil {
			t.Fatal(err)
		}
		user, err := verifyJWT(jwtRules{secret: []byte(staleSecret), subjectClaim: c.setting}, time.Now)(token)
		if user.Username != c.subject || err != nil && (c.refusal == "" || !strings.Contains(err.Error(), c.refusal)) {
			t.Errorf("%q of %s is %q, %v; want %q, %q", c.setting, c.claims, user.Username, err, c.subject, c.refusal)
		}
	}
}

func FuzzSubjectClaim(f *testing.F) {
	f.Add("a.b.c", `{"a":{"b.c":7},"a.b":[]}`)
	f.Fuzz(func(t *testing.T, claim, text string) {
		var claims externalClaims
		if json.Unmarshal([]byte(text), &claims) != nil {
			return
		}
		subject, err := claims.all.subject(claim)
		if (subject == "") == (err == nil) {
			t.Errorf("the subject is %q, and the error %v", subject, err)
		}
	})
}

// An account follows the value of its claim, and not the claim's name.
func TestChangeOfSubjectClaim(t *testing.T) {
	t.Parallel()
	s := openAppSite(t, nil)
	id := s.do(s.buyer, "GET", "/me", nil, 200).text("id")
	renamed := s.tokenWith(jwt.MapClaims{"userId": "buyer"})
	s.do(renamed, "GET", "/me", nil, 401, "--auth-subject-claim", "perhaps userId")
	dialPolled(t, s.node, `{"token":"`+renamed+`"}`).until("perhaps userId")
	forged := nodetest.Signed(t, jwt.SigningMethodHS256, []byte(strings.Repeat("f", 32)), nil, jwt.MapClaims{"userId": "buyer"})
	s.do(forged, "GET", "/me", nil, 401, "the token was not accepted")

	s.start(values{"auth-subject-claim": "userId"})
	s.do(renamed, "GET", "/me", nil, 200, id)
	s.do(s.buyer, "GET", "/me", nil, 401, "no claim userId")
}

// knownSubjects have accounts.
type knownSubjects []string

func (k knownSubjects) Standing(user engine.ID) (engine.Standing, error) {
	for _, subject := range k {
		if engine.UserOfSubject(subject) == user {
			return engine.Standing{}, nil
		}
	}
	return engine.Standing{}, engine.ErrNotFound
}

func TestWarningOfAClaimWithOtherValues(t *testing.T) {
	var log strings.Builder
	w := &claimWatch{log: slog.New(slog.NewTextHandler(&log, nil)), accounts: knownSubjects{"ada", "1"}, claim: "userId"}
	for i, c := range []struct {
		userID, sub string
		lines       int
	}{{"1", `"ada"`, 0}, {"2", `"new"`, 0}, {"3", `"ada"`, 1}, {"4", `"ada"`, 1}} {
		w.check(c.userID, rawClaims{"userId": []byte(c.userID), "sub": []byte(c.sub)})
		if strings.Count(log.String(), "claim=userId other=sub") != c.lines {
			t.Fatalf("after token %d the log has %q", i, &log)
		}
	}
}
