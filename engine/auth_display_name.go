package engine

import (
	"cmp"
	"encoding/hex"
	"slices"

	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// A user of another backend may hold several valid tokens with different display names. The newest
// token decides. A record remembers the token that set the name.
//
// Tokens are compared by the time of issue, else by their expiry. If that does not tell, a token
// counts as newer the first time it is used, so that two tokens never alternate.

var nameSources = RecordType[nameSource]{Name: "user.name_source", Owner: lifecycle.User}

// nameSource describes what set a display name: a token, or an administrator.
type nameSource struct {
	Issued  int64    `json:"issued,omitempty"` // milliseconds; zero if unknown
	Expires int64    `json:"expires,omitempty"`
	Current string   `json:"current,omitempty"` // the token; empty for an administrator
	Earlier []string `json:"earlier,omitempty"` // tokens that set the name before
}

const maxEarlierTokens = 16

func (g *grant) nameSource() nameSource {
	return nameSource{Issued: int64(g.issued()), Expires: int64(timeOrZero(g.Expires)), Current: hex.EncodeToString(g.digest[:6])}
}

// replaces reports whether a source may change a name that another one has set.
func (s nameSource) replaces(old nameSource) bool {
	for _, times := range [][2]int64{{s.Issued, old.Issued}, {s.Expires, old.Expires}} {
		if order := cmp.Compare(times[0], times[1]); order != 0 && times[0] != 0 && times[1] != 0 {
			return order > 0
		}
	}
	return !slices.Contains(old.Earlier, s.Current)
}

// after returns the source as it is stored when it replaces another.
func (s nameSource) after(old nameSource) nameSource {
	s.Earlier = slices.DeleteFunc(append(old.Earlier, old.Current), func(t string) bool { return t == "" || t == s.Current })
	s.Earlier = s.Earlier[max(0, len(s.Earlier)-maxEarlierTokens):]
	return s
}

// renames reports whether a token changes its user's display name. old is the name's present source.
func (g *grant) renames(r Reader, u User) (renames bool, old nameSource, err error) {
	if g.DisplayName == "" || g.DisplayName == u.DisplayName {
		return false, old, nil
	}
	old, _, err = nameSources.GetOf(r, u.ID, "")
	return err == nil && g.nameSource().replaces(old), old, err
}

func (b *Batch) renameByToken(g *grant, u User) error {
	renames, old, err := g.renames(b.Tx, u)
	if err != nil || !renames {
		return err
	}
	if err := b.Append(&Event{Kind: KindUserUpdated, User: u.ID, Payload: &UserUpdated{DisplayName: &g.DisplayName}}); err != nil {
		return err
	}
	return b.namedByToken(g, old)
}

func (b *Batch) namedByToken(g *grant, old nameSource) error {
	return nameSources.SetIn(b, OfUser(g.user), "", g.nameSource().after(old))
}

// NamedByAdministrator keeps the tokens that exist now from undoing a new display name.
func (b *Batch) NamedByAdministrator(user ID) error {
	old, _, err := nameSources.GetOf(b.Tx, user, "")
	if err != nil {
		return err
	}
	return nameSources.SetIn(b, OfUser(user), "", nameSource{Issued: int64(b.Stamp().Time())}.after(old))
}
