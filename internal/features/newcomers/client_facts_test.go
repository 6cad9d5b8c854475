package newcomers_test

import (
	"net/url"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/moderation"
	"github.com/klatch-chat/klatch/internal/features/permissions"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestListOfOneUser(t *testing.T) {
	x := newCommunity(t)
	x.stranger("lin")
	x.stranger("mallory")
	call := x.moderating()
	call.Query = url.Values{"user": {"lin"}}
	x.Shows(call, "adminListNewcomers", `"username":"lin"`, true)
	x.Shows(call, "adminListNewcomers", "mallory", false)
	call.Query.Set("user", "ann")
	x.Shows(call, "adminListNewcomers", `"items":[]`, true)
	call.Query.Set("user", "nobody")
	x.Refused(call, "adminListNewcomers", "", engine.CodeInvalidField)
}

func TestRightsSayWhatOnlyWaits(t *testing.T) {
	x := community{enginetest.NewTeam(t, moderation.Feature, permissions.Feature)}
	lin := enginetest.As(x.stranger("lin"))
	x.Shows(lin, "getRights", `"rooms_later":true,"direct_later":true`, true)
	x.Do(x.Managing(engine.ID{}), "adminSetPermission", `{"permission":"create_rooms","least_rank":"admin"}`)
	x.Shows(lin, "getRights", "rooms_later", false)
	x.Shows(lin, "getRights", "direct_later", true)
}
