package twofactor

import (
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
)

const (
	kindApp     = "app"
	kindPasskey = "passkey"
)

var factors = engine.RecordType[factor](accounts.Factors)

// Factor is a passkey or an authenticator app.
type Factor struct {
	ID        engine.ID   `json:"id"`
	Kind      string      `json:"kind" schema:"enum=passkey|app"`
	Name      string      `json:"name,omitempty"`
	CreatedAt engine.Time `json:"created_at"`
}

// factor is a Factor as it is stored.
type factor struct {
	Factor
	Secret    string  `json:"secret,omitempty"`
	FirstStep int64   `json:"first_step,omitempty"` // of the code that added the app; only later ones are accepted
	Passkey   passkey `json:"passkey,omitzero"`
}

// key lets a new app replace the old one: each further app would make guessing easier.
func (f *factor) key() string {
	if f.Kind == kindApp {
		return kindApp
	}
	return f.ID.String()
}

// account is what this package stores about a user. The lists begin with the oldest.
type account struct {
	user     engine.User
	factors  []factor
	recovery recoverySet
	attempts []attempt
}

func load(in engine.Reader, user engine.ID) (*account, error) {
	u, err1 := in.User(user)
	recovery, _, err2 := recoverySets.GetOf(in, user, "")
	stored, err3 := factors.List(in, engine.OfUser(user))
	byNode, err4 := attempts.List(in, engine.OfUser(user))
	a := &account{user: u, recovery: recovery}
	for _, r := range stored {
		a.factors = append(a.factors, r.Value)
	}
	for _, r := range byNode {
		a.attempts = append(a.attempts, r.Value...)
	}
	slices.SortFunc(a.factors, func(f, g factor) int { return f.ID.Compare(g.ID) })
	slices.SortFunc(a.attempts, func(s, t attempt) int { return s.ID.Compare(t.ID) })
	return a, engine.FirstError(err1, err2, err3, err4)
}
