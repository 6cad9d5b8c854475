package community_test

import (
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/community"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestSettings(t *testing.T) {
	x := enginetest.NewTeam(t)
	root, ann := enginetest.As(x.Root), enginetest.As(x.Ann)
	x.Do(root, "adminChangeCommunity", `{"name":" Chess \n club ","create_rooms":"admins"}`)
	x.Refused(ann, "createRoom", `{"name":"mine"}`, engine.CodeForbidden)
	x.Refused(ann, "adminChangeCommunity", `{"name":"Mine"}`, engine.CodeForbidden)
	for _, bad := range []string{`{"name":"Go club","create_rooms":"moderators"}`, `{"name":"` + strings.Repeat("x", 61) + `"}`} {
		x.Refused(root, "adminChangeCommunity", bad, engine.CodeInvalidField)
	}
	x.Shows(root, "adminGetCommunity", `"name":"Chess club"`, true)
	x.Do(root, "adminChangeCommunity", `{"name":"","create_rooms":"everyone"}`)
	x.Shows(root, "adminGetCommunity", `"name"`, false)
	x.Do(ann, "createRoom", `{"name":"mine"}`)
}

func TestChangesOfDifferentSettingsMerge(t *testing.T) {
	t.Parallel()
	a, b := enginetest.Open(t, engine.Config{}), enginetest.Open(t, engine.Config{})
	a.Succeeds(community.ChangeCommunity(t.Context(), a.Engine, engine.TheOperator, community.CommunityChange{Name: new("Chess")}))
	b.Succeeds(community.ChangeCommunity(t.Context(), b.Engine, engine.TheOperator, community.CommunityChange{Contact: new("Ada")}))
	a.Learn(b)
	b.Learn(a)
	for _, n := range []*enginetest.Node{a, b} {
		if s, err := community.Settings(n.Engine); err != nil || s.Name != "Chess" || s.Contact != "Ada" {
			t.Errorf("%+v, %v", s, err)
		}
	}
}

func TestColor(t *testing.T) {
	x := enginetest.NewTeam(t)
	root := enginetest.As(x.Root)
	for given, stored := range map[string]string{"#0B6B57": "#0b6b57", " ffd400 ": "#ffd400", "#08f": "#0088ff"} {
		x.Do(root, "adminChangeCommunity", `{"color":"`+given+`"}`)
		x.Shows(root, "adminGetCommunity", `"color":"`+stored+`"`, true)
	}
	x.Do(root, "adminChangeCommunity", `{"color":"#000000"}`)
	for _, bad := range []string{"red", "#", "#12345", "#0b6b57ff", "#fff;color:red", `#fff\n#000`} {
		x.Refused(root, "adminChangeCommunity", `{"name":"Other","color":"`+bad+`"}`, engine.CodeInvalidField)
	}
	x.Shows(root, "adminGetCommunity", "Other", false)
	x.Refused(enginetest.As(x.Ann), "adminChangeCommunity", `{"color":"#fff"}`, engine.CodeForbidden)

	// A client of an earlier release sends every setting that it knows.
	x.Do(root, "adminChangeCommunity", `{"name":"Chess","contact":"","create_rooms":"admins","mention_everyone":"everyone"}`)
	x.Shows(root, "adminGetCommunity", `"color":"#000000"`, true)
	x.Do(root, "adminChangeCommunity", `{"color":""}`)
	x.Shows(root, "adminGetCommunity", `"color"`, false)
}
