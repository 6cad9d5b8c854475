package profiles_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/moderation"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestProfiles(t *testing.T) {
	x := enginetest.NewTeam(t, moderation.Feature)
	x.Do(enginetest.As(x.Ann), "changeProfile", `{"title":"Baker","time_zone":"Asia/Tokyo"}`)
	x.Do(enginetest.As(x.Ann), "changeProfile", `{"status":"lunch","expires_in_s":60}`)
	x.Shows(enginetest.As(x.Bob), "listPeople", `"title":"Baker","status":"lunch"`, true)
	x.Ahead.Add(int64(2 * time.Minute))
	x.Shows(enginetest.As(x.Bob), "listPeople", `"title":"Baker","time_zone":"Asia/Tokyo"`, true)
	for _, bad := range []string{`{"time_zone":"Mars"}`, `{"title":"a\nb"}`, `{"expires_in_s":-1}`, `{"status":"` + strings.Repeat("x", 101) + `"}`} {
		x.Refused(enginetest.As(x.Ann), "changeProfile", bad, engine.CodeInvalidField)
	}
	for i := range 20 {
		x.Do(enginetest.As(x.Ann), "changeProfile", fmt.Sprintf(`{"status":"%d"}`, i))
	}
	x.Refused(enginetest.As(x.Ann), "changeProfile", `{"status":"more"}`, engine.CodeRateLimited)
	x.Do(enginetest.Naming(x.Cyd, "ann"), "block", "")
	x.Shows(enginetest.As(x.Cyd), "listPeople", "Baker", false)

	direct := feature.Call{Who: x.Bob, Room: x.IDIn(x.Do(enginetest.As(x.Bob), "openDirectRoom", `{"users":["ann"]}`))}
	x.Shows(direct, "getRoomRights", "alone", false)
	x.Do(feature.Call{Who: x.Root, User: x.Ann.User}, "adminChangeUser", `{"disabled":true}`)
	x.Shows(enginetest.As(x.Bob), "listPeople", `"ann"`, false)
	x.Shows(feature.Call{Who: x.Bob, Query: url.Values{"ids": {x.Ann.User.String()}}}, "listPeople", `"inactive":true}`, true)
	x.Shows(direct, "getRoomRights", `"alone":"disabled"`, true)
	if _, err := accounts.DeleteAccount(t.Context(), x.Engine, x.Root, x.Ann.User); err != nil {
		t.Fatal(err)
	}
	x.Shows(direct, "getRoomRights", `"alone":"deleted"`, true)
}
