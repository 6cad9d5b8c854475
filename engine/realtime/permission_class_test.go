package realtime

import (
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/internal/feature"
)

// refusedBy lists for each class the callers who get 403, whatever the handler does.
var refusedBy = map[feature.Access][]string{
	feature.Public:     {},
	feature.AnyToken:   {},
	feature.RoomRead:   {},
	feature.WideRead:   {roomToken, otherToken},
	feature.RoomWrite:  {readOnlyToken},
	feature.RoomManage: {readOnlyToken, roomToken, otherToken, guestInside},
	feature.Account:    {readOnlyToken, roomToken, otherToken},

	feature.ModerateRead: append([]string{roomToken, otherToken}, withoutRole...),
	feature.Moderate:     append([]string{readOnlyToken, roomToken, otherToken}, withoutRole...),
	feature.AdminRead:    append([]string{serverModerator, roomToken, otherToken}, withoutRole...),
	feature.Admin:        append([]string{serverModerator, readOnlyToken, roomToken, otherToken}, withoutRole...),
}

var withoutRole = []string{"stranger", "member", "moderator", "owner", "bot", guestInside, guestOutside, noFactor, newcomer}

func succeeds(outcome string) bool {
	return strings.HasPrefix(outcome, "2") || outcome == typeAck || outcome == typePong || outcome == "ready"
}

func (p permission) is(classes ...feature.Access) bool { return slices.Contains(classes, p.class) }

// checkClass compares a row's outcomes with what its class promises. So make docs cannot record a breach.
func (p permission) checkClass(t *testing.T) {
	if refusedBy[p.class] == nil || strings.Contains(p.target, "/admin/") && !p.is(feature.ModerateRead, feature.Moderate, feature.AdminRead, feature.Admin) {
		t.Fatalf("the class is %q", p.class)
	}
	works := false
	for who, outcomes := range p.cells {
		for kind, got := range outcomes {
			works = works || succeeds(got)
			want := ""
			switch {
			case got == nobodyThere:
			case slices.Contains(refusedBy[p.class], who):
				if got != "403" && got != "forbidden" {
					want = "403"
				}
			case p.mustFail(who, kind):
				if succeeds(got) {
					want = "a refusal"
				}
			case p.mustSucceed(who, kind) && !succeeds(got):
				want = "success"
			}
			if want != "" {
				t.Errorf("%s, %s room: %s, but the class %q promises %s", who, roomKinds[kind], got, p.class, want)
			}
		}
	}
	if !works && p.variant == "" && !p.hasVariants {
		t.Error("the call succeeds for nobody")
	}
}

func (p permission) mustFail(who string, kind int) bool {
	private := p.inRoom() && roomKinds[kind] != "public"
	if strings.HasSuffix(p.target, "/v1/groups/{group}") && (who == guestInside || who == guestOutside) {
		return true // their lists of groups are empty
	}
	switch who {
	case "nobody", "banned", "revoked":
		return !p.is(feature.Public)
	case "stranger":
		return private
	case serverModerator:
		return !p.moderatorMay(kind)
	case newcomer:
		return p.newcomerMustFail(kind)
	case guestInside:
		return strings.HasSuffix(p.target, "/me/username") // a conflict would show which names exist
	case guestOutside, otherToken:
		return p.inRoom()
	case "administrator", backendToken:
		return private && p.is(feature.RoomWrite, feature.Account)
	case noFactor:
		if p.name() == "DELETE /api/v1/me/invitations/{invite}" { // they made it while they had the role, and may end it
			return false
		}
		consents := p.method == "POST" && strings.Contains(p.target, "/me/grant") // a grant is a new sign-in
		return consents || !succeeds(p.cells["stranger"][kind])
	}
	return false
}

// mustSucceed reports whether a caller succeeds who has the same rights, apart from the class.
func (p permission) mustSucceed(who string, kind int) bool {
	switch {
	case who == serverModerator:
		return p.moderatorMay(kind)
	case who == newcomer:
		return p.newcomerMustSucceed(kind)
	case p.is(feature.ModerateRead, feature.AdminRead):
		return who == "operator" || who == backendToken || roomKinds[kind] == "public"
	case who == guestInside:
		return succeeds(p.cells["member"][kind])
	case who == noFactor:
		return succeeds(p.cells["stranger"][kind])
	case isLimited(who):
		return succeeds(p.cells["bot"][kind])
	case who == backendToken && strings.HasSuffix(p.target, "/animation"): // app mode has no link previews
		return false
	case who == backendToken: // every room is as open to it as a public one
		return p.is(feature.AnyToken, feature.RoomRead, feature.WideRead) && succeeds(p.cells["stranger"][0])
	}
	return false
}
