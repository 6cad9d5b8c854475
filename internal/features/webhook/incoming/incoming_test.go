package incoming

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/bans"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// engine/api tests the endpoint, and cli/e2e the commands, clusters and real tools.

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

var operator = engine.TheOperator

// openApp returns a call of the operator of a server in app mode, with the private room ops.
func openApp(t *testing.T, options ...func(*engine.Config)) (c *feature.Call, room engine.ID) {
	config := engine.Config{AppMode: true}
	for _, set := range options {
		set(&config)
	}
	e := enginetest.Open(t, config).Engine
	r, _, err := roomadmin.AdminCreateRoom(t.Context(), e, operator, engine.ID{}, rooms.NewRoom{Name: "ops"})
	must(t, err)
	return &feature.Call{Engine: e, Who: operator}, r.ID
}

func TestWebhookFollowsItsRoomAndBot(t *testing.T) {
	type change func(e *engine.Engine, w IncomingWebhook, on bool) error
	for name, c := range map[string]struct {
		change change
		state  string // empty: it has ended
		code   engine.Code
	}{
		"archived": {func(e *engine.Engine, w IncomingWebhook, on bool) error {
			_, err := roomadmin.ArchiveRoom(t.Context(), e, operator, w.Room, on)
			return err
		}, roomArchived, engine.CodeConflict},
		"removed": {func(e *engine.Engine, w IncomingWebhook, on bool) error {
			_, err := roomadmin.AdminSetMember(t.Context(), e, operator, w.Room, w.Bot, map[bool]engine.Role{false: engine.RoleMember}[on])
			return err
		}, botRemoved, engine.CodeForbidden},
		"disabled": {func(e *engine.Engine, w IncomingWebhook, on bool) error {
			_, _, err := accounts.ChangeAccount(t.Context(), e, operator, w.Bot, accounts.AccountChange{Disabled: &on})
			return err
		}, botDisabled, engine.CodeForbidden},
		"banned": {func(e *engine.Engine, w IncomingWebhook, on bool) (err error) {
			if on {
				_, err = bans.Ban(t.Context(), e, operator, engine.Ban{User: w.Bot})
			} else {
				_, err = bans.Unban(t.Context(), e, operator, engine.Ban{User: w.Bot})
			}
			return err
		}, botDisabled, engine.CodeForbidden},
		"room deleted": {func(e *engine.Engine, w IncomingWebhook, _ bool) error {
			_, err := roomadmin.AdminDeleteRoom(t.Context(), e, operator, w.Room)
			return err
		}, "", engine.CodeNotFound},
		"bot deleted": {func(e *engine.Engine, w IncomingWebhook, _ bool) error {
			_, err := accounts.DeleteAccount(t.Context(), e, operator, w.Bot)
			return err
		}, "", engine.CodeNotFound},
	} {
		t.Run(name, func(t *testing.T) {
			call, _ := openApp(t)
			e := call.Engine
			w, err := add(t.Context(), call, NewIncomingWebhook{Room: "ops"})
			must(t, err)
			send := func() error { return post(t.Context(), e, w.ID, feature.Delivery{Body: []byte(`{"text":"hi"}`)}) }
			must(t, send())

			must(t, c.change(e, w.IncomingWebhook, true))
			before := e.Position()
			if err := send(); err == nil || engine.AsError(err).Code != c.code || !e.Position().Equal(before) {
				t.Errorf("posting: %v, want %s", err, c.code)
			}
			l, err := list(t.Context(), call, feature.None{})
			must(t, err)
			if c.state != "" {
				if len(l.Items) != 1 || l.Items[0].State != c.state {
					t.Errorf("the list: %+v", l)
				}
				must(t, c.change(e, w.IncomingWebhook, false))
				must(t, send())
				return
			}
			// Their names do not revive it, and the next webhook removes its record.
			_, _, _ = roomadmin.AdminCreateRoom(t.Context(), e, operator, engine.ID{}, rooms.NewRoom{Name: "ops"})
			_, err = add(t.Context(), call, NewIncomingWebhook{Room: "ops"})
			must(t, err)
			if _, err := find(e, w.Token); len(l.Items) != 0 || !errors.Is(err, engine.ErrNotFound) {
				t.Errorf("it remains: %+v, %v", l, err)
			}
		})
	}
}

// In a cluster a record may arrive before the room that another node created.
func TestWebhookOfUnknownRoomIsKept(t *testing.T) {
	c, _ := openApp(t)
	w, err := add(t.Context(), c, NewIncomingWebhook{Room: "ops"})
	must(t, err)
	early := idOf("early")
	must(t, c.Update(t.Context(), func(u *engine.Update) error {
		return records.Set(u, ofServer, early.String(), record{Room: idOf("room"), Bot: w.Bot})
	}))
	_, err = add(t.Context(), c, NewIncomingWebhook{Room: "ops"})
	must(t, err)
	if err := post(t.Context(), c.Engine, early, feature.Delivery{Body: []byte(`{"text":"hi"}`)}); !errors.Is(err, engine.ErrNotCaughtUp) {
		t.Errorf("posting: %v", err)
	}
}

func TestSenderRepeatsWhileModerationIsDown(t *testing.T) {
	c, _ := openApp(t, func(c *engine.Config) {
		c.BeforePost = func(_ context.Context, m engine.MessageDetails) (string, error) {
			if m.Body == "spam" {
				return "", engine.ErrForbidden
			}
			return "", &engine.Error{Code: engine.CodeForbidden, Fields: []engine.FieldError{feature.Unchecked}}
		}
	})
	w, err := add(t.Context(), c, NewIncomingWebhook{Room: "ops"})
	must(t, err)
	for text, want := range map[string]engine.Code{"spam": engine.CodeForbidden, "alert": engine.CodeUnavailable} {
		if err := post(t.Context(), c.Engine, w.ID, feature.Delivery{Body: []byte(`{"text":"` + text + `"}`)}); err == nil || engine.AsError(err).Code != want {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
}

func TestRefusedWebhookChangesNothing(t *testing.T) {
	c, room := openApp(t)
	_, _, err := accounts.AddAccount(t.Context(), c.Engine, operator, accounts.NewAccount{Username: "ada"})
	must(t, err)
	refused := func(in NewIncomingWebhook, want string) {
		t.Helper()
		before := c.Engine.Position()
		if _, err := add(t.Context(), c, in); err == nil || !strings.Contains(err.Error(), want) || !c.Engine.Position().Equal(before) {
			t.Errorf("%+v: %v, want %q and no event", in, err, want)
		}
	}
	refused(NewIncomingWebhook{}, "room is missing")
	refused(NewIncomingWebhook{Room: "nowhere"}, `no room "nowhere"`)
	refused(NewIncomingWebhook{Room: "ops", Bot: "ada"}, "a person's account")
	refused(NewIncomingWebhook{Room: "ops", Bot: "a@b"}, "cannot create the bot")
	refused(NewIncomingWebhook{Room: "ops", Bot: room.String()}, "no account has this id")
	refused(NewIncomingWebhook{Room: "ops", Label: "a\nb"}, "one line")

	w, err := add(t.Context(), c, NewIncomingWebhook{Room: "ops"})
	must(t, err)
	for i := 1; i < limit; i += 111 {
		must(t, c.Update(t.Context(), func(u *engine.Update) (err error) {
			unlimited := engine.RecordType[record]{Name: records.Name}
			for j := range 111 {
				err = errors.Join(err, unlimited.Set(u, ofServer, idOf(fmt.Sprint(i+j)).String(), record{Room: room, Bot: w.Bot}))
			}
			return err
		}))
	}
	refused(NewIncomingWebhook{Room: "ops", Bot: "another"}, "revoke one first")
	_, err = roomadmin.ArchiveRoom(t.Context(), c.Engine, operator, room, true)
	must(t, err)
	refused(NewIncomingWebhook{Room: "ops"}, "archived")
}
