package node

import (
	"bytes"
	"errors"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/internal/testenv/natstest"
	"github.com/klatch-chat/klatch/internal/testenv/nodetest"
	"github.com/klatch-chat/klatch/internal/testenv/rig"
	"github.com/klatch-chat/klatch/storage"
)

// withJWTs returns default settings with a JWT secret, and any others.
func withJWTs(more values) values {
	flags := values{"auth-jwt-secret": staleSecret}
	maps.Copy(flags, more)
	return flags
}

// seesStranger signs two customers in, and reports whether one can look the other up.
func seesStranger(t *testing.T, n *node) bool {
	t.Helper()
	get := func(sub, path string) int {
		token := nodetest.Signed(t, jwt.SigningMethodHS256, []byte(staleSecret), nil, jwt.MapClaims{"sub": sub, "iat": time.Now().Unix()})
		return n.caller(t).As(token).Do("GET", path, nil).StatusCode
	}
	await(t, "a sign-in", func() bool { return get("1001", "/me") == http.StatusOK })
	status := get("1002", "/users/"+engine.UserOfSubject("1001").String())
	if status != http.StatusOK && status != http.StatusNotFound {
		t.Fatalf("looking a user up returns %d", status)
	}
	return status == http.StatusOK
}

// wantAppMode starts a node, expects a mode of it, and stops it.
func wantAppMode(t *testing.T, data string, flags values, app bool) {
	t.Helper()
	n, stop := startNode(t, data, withJWTs(flags))
	if sees := seesStranger(t, n); sees == app {
		t.Errorf("with %v, a customer sees another: %v", flags, sees)
	}
	succeed(t, stop())
}

func wantNoMode(t *testing.T, data string, flags values) {
	t.Helper()
	n, err := openNode(t.Context(), nodeConfig(t, data, withJWTs(flags)), nil, silent)
	if err == nil {
		defer n.shut()
		select {
		case err = <-n.mode.failed: // it needed long to catch up
		case <-time.After(forwardTime):
		}
	}
	if !errors.Is(err, errNoMode) {
		t.Fatalf("a start with JWTs and no mode returns %v", err)
	}
}

func TestNewInstallationWithJWTsNeedsAMode(t *testing.T) {
	t.Parallel()
	bothRefuse(t, "--app-mode on if", configWith(t, withJWTs(nil)))
	bothRefuse(t, "--app-mode on if", configWith(t, values{"auth-jwks": "https://keys.invalid/", "auth-issuer": "x", "auth-audience": "x"}))
	data := t.TempDir()
	wantNoMode(t, data, nil)
	wantNoMode(t, data, nil) // the first attempt has not made it an existing installation
	_, stop := startNode(t, data, values{"app-mode": "on"})
	succeed(t, stop())
	wantAppMode(t, data, nil, true) // although there was no account yet
}

func TestOnlyTheFlagChangesTheMode(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	wantAppMode(t, data, values{"app-mode": "on"}, true)
	wantAppMode(t, data, nil, true)
	wantAppMode(t, data, values{"app-mode": "off"}, false)
	wantAppMode(t, data, nil, false)
	wantAppMode(t, data, values{"app-mode": "on"}, true)
	wantAppMode(t, data, nil, true)
}

func TestTeamChoosesAModeWhenItAddsJWTs(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	n, stop := startNode(t, data, nil)
	operate(t, n, "POST", "/admin/users", object{"username": "helper", "bot": true}, 201)
	next := nodeConfig(t, data, withJWTs(nil))
	if err := Check(t.Context(), next, nil, &bytes.Buffer{}); !errors.Is(err, errNoMode) {
		t.Errorf("the check returns %v", err)
	}
	if err := n.reload.apply(next); !errors.Is(err, errNoMode) {
		t.Errorf("a reload returns %v", err)
	}
	succeed(t, stop())
	wantNoMode(t, data, nil)
	wantAppMode(t, data, values{"app-mode": "off"}, false)
}

func TestCheckAsksTheRunningNodeForItsMode(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	warns := func() bool {
		var warnings bytes.Buffer
		succeed(t, Check(t.Context(), nodeConfig(t, data, withJWTs(nil)), nil, &warnings))
		return strings.Contains(warnings.String(), "--app-mode")
	}
	_, stop := startNode(t, data, withJWTs(values{"app-mode": "on"}))
	if warns() {
		t.Error("the check warns although the node has a mode")
	}
	succeed(t, stop())
	if !warns() {
		t.Error("the check does not say that it cannot read the mode")
	}
}

func TestModeFollowsBackupsAndExports(t *testing.T) {
	copies := func(data string) []string {
		dir := t.TempDir()
		backup, restored := filepath.Join(dir, "backup"), filepath.Join(dir, "restored")
		adminSucceeds(t, data, "backup", backup)
		adminSucceeds(t, restored, "restore", backup)
		export, imported := filepath.Join(dir, "export.jsonl"), filepath.Join(dir, "imported")
		adminSucceeds(t, data, "export", export)
		adminSucceeds(t, imported, "import", export)
		return []string{restored, imported}
	}
	shop := t.TempDir()
	wantAppMode(t, shop, values{"app-mode": "on"}, true)
	for _, data := range copies(shop) {
		wantAppMode(t, data, nil, true)
	}

	team := t.TempDir()
	n, stop := startNode(t, team, nil)
	operate(t, n, "POST", "/admin/users", object{"username": "helper", "bot": true}, 201)
	succeed(t, stop())
	for _, data := range copies(team) {
		wantNoMode(t, data, nil)
	}
}

// dataWithoutMode returns a directory with a customer, as the releases before v0.8.0 have left it.
func dataWithoutMode(t *testing.T) string {
	t.Helper()
	data := t.TempDir()
	old := enginetest.New(t, data, storage.Options{}).Start(engine.Config{})
	_, _, err := accounts.AddAccount(t.Context(), old.Engine, engine.TheOperator, accounts.NewAccount{Subject: "1001"})
	succeed(t, err)
	old.Stop()
	return data
}

func TestDataWithJWTAccountsNeedsAMode(t *testing.T) {
	t.Parallel()
	data := dataWithoutMode(t)
	wantNoMode(t, data, nil)
	n, err := openNode(t.Context(), nodeConfig(t, data, nil), nil, silent)
	if err == nil {
		n.shut()
	}
	if !errors.Is(err, errNoMode) {
		t.Fatalf("a start without the JWT secret returns %v", err)
	}
	wantAppMode(t, data, values{"app-mode": "off"}, false)
	wantAppMode(t, data, nil, false)
}

func TestRestoreStoresTheBackupsMode(t *testing.T) {
	restored := func(mode string) string {
		dir := t.TempDir()
		settings, backup, data := filepath.Join(dir, "klatch.yaml"), filepath.Join(dir, "backup"), filepath.Join(dir, "data")
		succeed(t, os.WriteFile(settings, []byte("app-mode: "+mode+"\n"), 0o600))
		adminSucceeds(t, dataWithoutMode(t), "backup", backup, "--config", settings)
		adminSucceeds(t, data, "restore", backup)
		return data
	}
	shop := restored("on")
	wantAppMode(t, shop, nil, true)
	if export := adminSucceeds(t, shop, "export"); !strings.Contains(export, engine.Modes.Name) {
		t.Error("the mode is not stored with the data")
	}
	wantNoMode(t, restored("off"), nil) // earlier releases listed that by default
}

func TestMembersFollowTheStoredMode(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		data := t.TempDir()
		first, stop := startNode(t, data, withJWTs(values{"cluster-addr": "127.0.0.1:0", "app-mode": "on"}))
		seesStranger(t, first)
		second, _ := startNode(t, t.TempDir(), withJWTs(values{"join": first.members.Addr()}))
		if seesStranger(t, second) {
			t.Fatal("a new member shows the app's customers to each other")
		}

		succeed(t, stop())
		first, _ = startNode(t, data, withJWTs(values{"join": second.members.Addr(), "app-mode": "off"}))
		await(t, "both leave app mode", func() bool { return seesStranger(t, first) && seesStranger(t, second) })

		third, _ := startNode(t, t.TempDir(), withJWTs(values{"join": second.members.Addr(), "app-mode": "on"}))
		await(t, "the node with off follows", func() bool { return first.control.engine.AppMode() })
		if seesStranger(t, first) {
			t.Error("a response of the earlier mode is still served")
		}

		startNode(t, t.TempDir(), values{"join": second.members.Addr(), "app-mode": "off"})
		await(t, "the stored mode is off", func() bool {
			app, _, _ := engine.StoredMode(third.control.store)
			return !app
		})
		if seesStranger(t, third) {
			t.Error("a peer has taken a node with --app-mode on out of app mode")
		}
	})
}

func TestNewMemberNeedsAModeIfItsClusterHasNone(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		first, _ := startNode(t, t.TempDir(), values{"cluster-addr": "127.0.0.1:0"})
		operate(t, first, "POST", "/admin/users", object{"username": "helper", "bot": true}, 201)
		wantNoMode(t, t.TempDir(), values{"join": first.members.Addr()})
	})
}

func TestModeOnNATS(t *testing.T) {
	flags := values{"nats": natstest.Start(t, 1).URL(), "files-bucket": emptyBucket(t)}
	wantNoMode(t, t.TempDir(), flags)
	flags["app-mode"] = "on"
	wantAppMode(t, t.TempDir(), flags, true)
	delete(flags, "app-mode")
	wantAppMode(t, t.TempDir(), flags, true)
}
