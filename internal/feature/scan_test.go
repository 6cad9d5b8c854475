package feature_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// allPages follows a filtered list to its end, in pages of two.
func allPages[T any](t *testing.T, e *engine.Engine, list func(*engine.Engine, *engine.Identity, feature.ListFilter, engine.ID, int) ([]T, engine.ID, error), who *engine.Identity, f feature.ListFilter, name func(T) string) (names []string) {
	t.Helper()
	for after := (engine.ID{}); ; {
		items, next, err := list(e, who, f, after, 2)
		if err != nil || len(items) > 2 {
			t.Fatalf("%+v: %d items, %v", f, len(items), err)
		}
		for _, item := range items {
			names = append(names, name(item))
		}
		if after = next; next.IsZero() {
			return names
		}
	}
}

// Filtered lists have every match once, wherever a scan stops.
func TestFilteredLists(t *testing.T) {
	n := enginetest.Open(t, engine.Config{})
	root, ann := n.AddAdmin("root"), n.AddUser("ann")
	for i := range 12 {
		a, _, err := accounts.AddAccount(t.Context(), n.Engine, root, accounts.NewAccount{Username: fmt.Sprint("u", i), Bot: i%3 == 0, Admin: i == 4})
		if err == nil && i == 5 {
			_, _, err = accounts.ChangeAccount(t.Context(), n.Engine, root, a.ID, accounts.AccountChange{Disabled: new(true)})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"herb-garden", "kitchen", "garden"} {
		n.AddRoom(name, ann)
	}
	for _, most := range []int{1, 3, 100} {
		feature.LimitScans(t, most)
		for f, want := range map[feature.ListFilter][]string{
			{Kind: "bot"}:                {"u0", "u3", "u6", "u9"},
			{Kind: "admin"}:              {"root", "u4"},
			{Kind: "disabled"}:           {"u5"},
			{Kind: "admin", Search: "u"}: {"u4"},
		} {
			if got := allPages(t, n.Engine, accounts.FilterAccounts, root, f, func(a engine.Account) string { return a.Username }); !slices.Equal(got, want) {
				t.Errorf("accounts %+v, scanning %d: got %q, want %q", f, most, got, want)
			}
		}
		for f, want := range map[feature.ListFilter][]string{
			{Kind: "named"}:  {"herb-garden", "kitchen", "garden", "general"},
			{Kind: "direct"}: nil,
			{Search: "GÄRD"}: {"herb-garden", "garden"},
		} {
			if got := allPages(t, n.Engine, roomadmin.FilterRooms, root, f, func(r roomadmin.AdminRoom) string { return r.Name }); !slices.Equal(got, want) {
				t.Errorf("rooms %+v, scanning %d: got %q, want %q", f, most, got, want)
			}
		}
	}
	_, _, accountsErr := accounts.FilterAccounts(n.Engine, ann, feature.ListFilter{Kind: "bot"}, engine.ID{}, 2)
	_, _, roomsErr := roomadmin.FilterRooms(n.Engine, ann, feature.ListFilter{Kind: "named"}, engine.ID{}, 2)
	if !errors.Is(accountsErr, engine.ErrForbidden) || !errors.Is(roomsErr, engine.ErrForbidden) {
		t.Errorf("a member lists accounts: %v; rooms: %v", accountsErr, roomsErr)
	}
	if _, _, err := accounts.FilterAccounts(n.Engine, root, feature.ListFilter{Kind: "cat"}, engine.ID{}, 2); err == nil {
		t.Error("an unknown kind is accepted")
	}
}
