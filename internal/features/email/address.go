package email

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"regexp"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lib/idn"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// Address is the address of an account. The zero value is none.
type Address struct {
	Address  string      `json:"address"`            // in lower case: what is compared, hashed and indexed
	Spelling string      `json:"spelling,omitempty"` // if its local part has capitals
	Verified engine.Time `json:"verified_at,omitzero"`
	Language string      `json:"language,omitempty"` // of its mail
	Source   string      `json:"source,omitempty"`   // empty: the account has chosen it, or an earlier release has stored it
}

// Written returns the address for mail and for people. Only the receiving server may ignore the case of a
// local part (RFC 5321, section 2.4).
func (a Address) Written() string { return cmp.Or(a.Spelling, a.Address) }

// New returns an unverified address, or the error of Parse.
func New(typed string) (a Address, err error) {
	if a.Address, err = Parse(typed); err != nil {
		return a, err
	}
	if local, _, _ := strings.Cut(strings.TrimSpace(typed), "@"); !strings.HasPrefix(a.Address, local) {
		a.Spelling = local + a.Address[len(local):]
	}
	return a, nil
}

var addresses = engine.RecordType[Address]{Name: "email.address", Owner: lifecycle.User, Personal: true}

var indexes = engine.RecordType[bool]{Name: "email.index.", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.User}}

// indexOf returns the server's records whose keys are the users who may have an address. The user's own
// record decides.
func indexOf(address string) engine.RecordType[bool] {
	t := indexes
	t.Name += Hash(address)[:4]
	return t
}

// Hash stands for a text that must not be readable, such as an address in a token.
func Hash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:16])
}

const maxAddress = 254 // RFC 5321, section 4.5.3.1.3

// validAddress is the dot-string of RFC 5321 without % and !, which some servers take for a route. It is
// ASCII, because case folding would make different mailboxes equal.
var validAddress = regexp.MustCompile(`^[\w#$&'*+/=^{|}~-]+(\.[\w#$&'*+/=^{|}~-]+)*@[A-Za-z0-9-]+(\.[A-Za-z0-9-]+)+$`)

// Parse returns an address as it is compared, with its domain in ASCII. Its error is about the field email.
func Parse(typed string) (string, error) {
	malformed := feature.Invalid("email", "malformed", "write one e-mail address, such as ada@example.org, with only ASCII before the @")
	local, domain, _ := strings.Cut(strings.TrimSpace(typed), "@")
	domain, err := idn.ToASCII(domain)
	if err != nil {
		return "", malformed
	}
	address := local + "@" + domain
	if len(address) > maxAddress || !validAddress.MatchString(address) {
		return "", malformed
	}
	return strings.ToLower(address), nil
}

// Of returns a user's address.
func Of(from engine.Reader, user engine.ID) (Address, error) {
	a, _, err := addresses.GetOf(from, user, "")
	return a, err
}

func holders(from engine.Reader, address string) (users []engine.ID, err error) {
	candidates, err := indexOf(address).List(from, engine.OfServer)
	for _, r := range candidates {
		user, _ := engine.ParseID(r.Key) // the zero ID has no address
		if a, err := Of(from, user); err != nil {
			return nil, err
		} else if a.Address == address {
			users = append(users, user)
		}
	}
	return users, err
}

// Find returns the one account that has a parsed address, or zero values.
func Find(from engine.Reader, address string) (engine.ID, Address, error) {
	users, err := holders(from, address)
	if err != nil || len(users) != 1 {
		return engine.ID{}, Address{}, err
	}
	a, err := Of(from, users[0])
	return users[0], a, err
}

// Taken reports whether any account has a parsed address, so that Set would refuse it to a new one.
func Taken(from engine.Reader, address string) (bool, error) {
	if address == "" {
		return false, nil
	}
	users, err := holders(from, address)
	return len(users) > 0, err
}

var errTaken = &engine.Error{Code: engine.CodeConflict, Message: "another account has this address", Fields: []engine.FieldError{{Field: "email", Code: "taken"}}}

// Set replaces or removes a user's address. It refuses another account's before its first event.
func Set(b *engine.Batch, user engine.ID, a Address) error {
	old, err := Of(b.Tx, user)
	if err != nil || old == a {
		return err
	}
	if old.Address != a.Address {
		if a.Address != "" {
			if others, err := holders(b.Tx, a.Address); err != nil || len(others) > 0 {
				return engine.FirstError(err, errTaken)
			}
		}
		if err := indexOf(old.Address).RemoveIn(b, engine.OfServer, user.String()); err != nil {
			return err
		}
	}
	if a.Address == "" {
		return addresses.RemoveIn(b, engine.OfUser(user), "")
	}
	return engine.FirstError(indexOf(a.Address).SetIn(b, engine.OfServer, user.String(), true), addresses.SetIn(b, engine.OfUser(user), "", a))
}

// Verify records that a user has proved their present address.
func Verify(b *engine.Batch, user engine.ID) error {
	a, err := Of(b.Tx, user)
	if err != nil || a.Address == "" || a.Verified != 0 {
		return err
	}
	a.Verified = b.Stamp().Time()
	return Set(b, user, a)
}
