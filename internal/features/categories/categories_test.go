package categories

import (
	"fmt"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestCategories(t *testing.T) {
	n := enginetest.Open(t, engine.Config{})
	ada, bob := n.AddAdmin("ada"), n.AddUser("bob")
	shared, hers := n.AddRoom("shared", ada, bob), n.AddRoom("hers", ada)
	set := func(items ...CategoryName) error {
		_, err := setNames(t.Context(), &feature.Call{Engine: n.Engine, Who: ada}, CategoryNames{items})
		return err
	}
	put := func(room engine.ID, category string) error {
		_, err := place(t.Context(), &feature.Call{Engine: n.Engine, Who: ada, Room: room}, RoomCategory{category})
		return err
	}
	sees := func(who *engine.Identity, want string, errs ...error) {
		t.Helper()
		l, err := list(t.Context(), &feature.Call{Engine: n.Engine, Who: who}, feature.None{})
		got := ""
		for _, c := range l.Items {
			got += fmt.Sprint(c.Name, len(c.Rooms))
		}
		if err = engine.FirstError(append(errs, err)...); err != nil || got != want {
			t.Fatalf("got %q, not %q: %v", got, want, err)
		}
	}
	a, b := CategoryName{"a", " A "}, CategoryName{"b", "B"}
	sees(ada, "B0A2", set(b, a), put(shared, "a"), put(hers, "a"))
	sees(bob, "A1")
	sees(bob, "A1", put(hers, "b"))
	sees(ada, "A0B1", set(b), set(a, b))
	sees(ada, "A0B0", put(hers, ""))

	var longest []CategoryName
	for i := range maxCategories {
		longest = append(longest, CategoryName{fmt.Sprintf("%016d", i), strings.Repeat("🎉", maxName)})
	}
	sees(bob, "", set(longest...))
	for i, err := range []error{set(), set(a, a), set(CategoryName{"A", "A"}), set(CategoryName{"a", " "}), set(append(longest, a)...), put(shared, "c")} {
		if err == nil {
			t.Errorf("bad request %d was accepted", i)
		}
	}
}
