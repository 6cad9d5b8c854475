package features_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features"
	"github.com/klatch-chat/klatch/internal/features/email"
	"github.com/klatch-chat/klatch/internal/features/erasure"
	"github.com/klatch-chat/klatch/internal/features/linkpreview"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/features/push"
	"github.com/klatch-chat/klatch/internal/features/webhook/outgoing"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// servicesOf returns the services that run on an engine.
func servicesOf(e *engine.Engine) []any {
	return slices.DeleteFunc([]any{
		engine.Slot[email.Mailer](e).Load(), engine.Slot[erasure.Service](e).Load(), engine.Slot[notify.Rule](e).Load(),
		engine.Slot[outgoing.Sender](e).Load(), engine.Slot[push.Sender](e).Load(),
	}, func(s any) bool { return reflect.ValueOf(s).IsNil() })
}

func TestTwoEnginesShareNothing(t *testing.T) {
	x, other := enginetest.NewTeam(t, linkpreview.Feature), enginetest.Open(t, engine.Config{})
	off := outbound.Config{Off: true}
	start := func(n *enginetest.Node, previews outbound.Config) {
		stop, err := feature.Start(n.Engine, features.All, feature.Settings{
			email.Config{}, erasure.Config{}, notify.Config{}, push.Config{Config: off},
			outgoing.Config{Client: outbound.New(off)}, linkpreview.Config{Config: previews},
		})
		n.Must(err)
		n.OnStop(stop)
	}
	start(x.Node, outbound.Config{}) // no message has a link
	if got := servicesOf(other.Engine); len(got) > 0 {
		t.Fatalf("an engine has %d services before its start", len(got))
	}
	own := servicesOf(x.Engine)
	start(other, off)
	if others := servicesOf(other.Engine); len(own) != 5 || len(others) != 5 || slices.ContainsFunc(own, func(s any) bool { return slices.Contains(others, s) }) {
		t.Errorf("the engines have %d and %d services, want five different ones each", len(own), len(others))
	}

	other.Learn(x.Node) // the same IDs, which a shared cache would confuse
	x.Do(enginetest.As(x.Root), "adminSetGroup", `{"name":"design","add":["bob"]}`)
	if here, there := x.AddPost(x.Ann, x.Tea, "@design"), other.AddPost(x.Ann, x.Tea, "@design"); len(here.Mentions) != 1 || len(there.Mentions) != 0 {
		t.Errorf("the group mentions %v on its engine, and %v on the other", here.Mentions, there.Mentions)
	}

	if other.Stop(); len(servicesOf(other.Engine)) > 0 || !slices.Equal(servicesOf(x.Engine), own) {
		t.Error("a stop must remove the services of its engine, and no others")
	}
	x.Shows(enginetest.As(x.Root), "adminGetLinkPreviews", `"available":true`, true)
}
