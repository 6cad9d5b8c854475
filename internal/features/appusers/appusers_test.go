package appusers_test

import (
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/appusers"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestUserData(t *testing.T) {
	x := enginetest.NewTeam(t, appusers.Feature)
	write, read := feature.Call{Who: engine.TheOperator, Admin: true, User: x.Bob.User}, enginetest.Naming(x.Ann, "bob")
	x.Do(write, "adminSetUserData", `{"data": {"stars": 5}}`)
	before := x.Position()
	x.Do(write, "adminSetUserData", `{"data":{"stars":5}}`)
	x.Refused(write, "adminSetUserData", `{"data":"`+strings.Repeat("x", 4096)+`"}`, engine.CodeTooLarge)
	if !x.Position().Equal(before) {
		t.Error("equal or refused data was written")
	}
	x.Shows(read, "getUserData", `{"data":{"stars":5}}`, true)
	x.Shows(enginetest.Naming(x.Ann, "cyd"), "getUserData", "stars", false)
	x.Do(write, "adminSetUserData", `{"data":null}`)
	x.Shows(read, "getUserData", "data", false)
}

func TestAppModeHidesDataWithoutASharedRoom(t *testing.T) {
	x := enginetest.NewTeam(t, appusers.Feature)
	x.Stop()
	x.Start(engine.Config{AppMode: true})
	bot := x.AddBot("agent", x.Tea)
	x.Do(feature.Call{Who: engine.TheOperator, Admin: true, User: bot.User}, "adminSetUserData", `{"data":"helpful"}`)
	x.Shows(enginetest.Naming(x.Ann, "agent"), "getUserData", "helpful", true)
	x.Refused(enginetest.Naming(x.Cyd, "agent"), "getUserData", "", engine.CodeNotFound)
}
