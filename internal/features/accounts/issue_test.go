package accounts

import (
	"io/fs"
	"maps"
	"os"
	"regexp"
	"strings"
	"testing"
)

// A new way to sign in must call NewSession, which asks for the second factor, and join
// TestEveryWayInAsksForTheFactor of engine/api.
func TestSessionsHaveOneSource(t *testing.T) {
	want := map[string]string{
		"accounts/issue.go":   "uncheckedSession( uncheckedSession( UseSession uncheckedSession( uncheckedSession(",
		"accounts/login.go":   "uncheckedSession(",     // a new password, after mayRenew
		"accounts/tokens.go":  "uncheckedSession(",     // bots
		"renewal/renewal.go":  "UseSession",            // the same session, for longer
		"auth.go":             "UseSession UseSession", // the engine only verifies them
		"auth_token.go":       "UseSession",            // the constant
		"twofactor/prove.go":  ".RedeemTicket(",
		"twofactor/change.go": ".RenewSession(",
	}
	got, pattern := map[string]string{}, regexp.MustCompile(`uncheckedSession\(|UseSession|\.RedeemTicket\(|\.RenewSession\(`)
	for _, dir := range []string{"..", "../../../engine", "../../../internal/node"} {
		err := fs.WalkDir(os.DirFS(dir), ".", func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
				return err
			}
			source, err := os.ReadFile(dir + "/" + path)
			if found := pattern.FindAllString(string(source), -1); found != nil {
				got[path] = strings.Join(found, " ")
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if !maps.Equal(got, want) {
		t.Errorf("sessions are made in %q", got)
	}
}
