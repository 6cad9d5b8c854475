package engine_test

import (
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/people"
)

// peopleFound lists the usernames that a search finds, in order.
func (n *node) peopleFound(text string) (names []string) {
	n.t.Helper()
	users, err := people.FindPeople(n.Engine, text, 10)
	if err != nil {
		n.t.Fatal(err)
	}
	for _, u := range users {
		names = append(names, u.Username)
	}
	slices.Sort(names)
	return names
}

// People are found by what somebody remembers of their names, also after these change.
func TestPeopleAreFoundByPartsOfTheirNames(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	root := n.AddAdmin("root")
	for username, display := range map[string]string{"ada": "Ada Lövelace", "grace.hopper": "", "taro": "山田太郎", "byron": "Ada Byron"} {
		_, _, err := accounts.AddAccount(bg, n.Engine, root, accounts.NewAccount{Username: username, DisplayName: display})
		if err != nil {
			t.Fatal(err)
		}
	}
	look := func(want map[string][]string) {
		t.Helper()
		for text, names := range want {
			if got := n.peopleFound(text); !slices.Equal(got, names) {
				t.Errorf("%q finds %v, not %v", text, got, names)
			}
		}
	}
	look(map[string][]string{
		"ada": {"ada", "byron"}, "LOVE": {"ada"}, "löv ad": {"ada"}, "@hop": {"grace.hopper"}, "grace.hopper": {"grace.hopper"},
		"太郎": {"taro"}, "ada hopper": nil, "": nil, "dalove": nil, "root": {"root"}, "lace": {"ada"}, "ada LACE": {"ada"}, "ce": nil,
	})
	ada, err := n.FindUser("ada")
	if err != nil {
		t.Fatal(err)
	}
	n.changed(root, &engine.Identity{User: ada.ID}, accounts.AccountChange{DisplayName: ref("Countess")})
	byron, _ := n.FindUser("byron")
	n.changed(root, &engine.Identity{User: byron.ID}, accounts.AccountChange{Disabled: ref(true)})
	taro, _ := n.FindUser("taro")
	r, err := accounts.DeleteAccount(bg, n.Engine, root, taro.ID)
	ok(t, r, err)
	n.AddUser("late")
	look(map[string][]string{"love": nil, "count": {"ada"}, "byron": nil, "taro": nil, "deleted": nil, "la": {"late"}})
	list, err := n.UsersOf([]engine.ID{ada.ID, {1}, byron.ID})
	if err != nil || len(list) != 2 || list[1].Username != "byron" {
		t.Errorf("by id: %+v, %v", list, err)
	}
}

// In most scripts a name is another one without its vowel signs; accents, points and strokes are
// often left out.
func TestPeopleAreFoundInTheirScript(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	root := n.AddAdmin("root")
	for username, display := range map[string]string{
		"anita": "अनिता शर्मा", "anant": "अनंत", "somchai": "สมชาย ใจดี", "haneul": "김하늘", "anh": "Đặng Thị Ánh", "moshe": "מֹשֶׁה", "thor": "Þórður O’Brien",
	} {
		if _, _, err := accounts.AddAccount(bg, n.Engine, root, accounts.NewAccount{Username: username, DisplayName: display}); err != nil {
			t.Fatal(err)
		}
	}
	for text, names := range map[string][]string{
		"अनि": {"anita"}, "शर्मा": {"anita"}, "शरम": nil, "अन": {"anant", "anita"}, "สมชาย": {"somchai"}, "ใจ": {"somchai"}, "สมชย": nil,
		"하늘": {"haneul"}, "dang thi": {"anh"}, "משה": {"moshe"}, "thordur": {"thor"}, "obrien": {"thor"},
	} {
		if got := n.peopleFound(text); !slices.Equal(got, names) {
			t.Errorf("%q finds %v, not %v", text, got, names)
		}
	}
}

// newcomers has many users of another backend sign in for the first time, at once.
func newcomers(b *testing.B, n *node, count int) {
	b.Helper()
	const atOnce = 256
	var wg sync.WaitGroup
	for first := range atOnce {
		wg.Go(func() {
			for i := first; i < count; i += atOnce {
				if _, err := n.Authenticate(bg, fmt.Sprintf("lovelace%05d", i)); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	wg.Wait()
}

// BenchmarkNewcomers makes accounts at once, with and without a default room to join.
func BenchmarkNewcomers(b *testing.B) {
	for _, rooms := range []int{0, 1} {
		b.Run(fmt.Sprint("rooms=", rooms), func(b *testing.B) {
			for b.Loop() {
				b.StopTimer()
				n := openNode(b, func(c *engine.Config) {
					c.External = func(token string) (engine.ExternalUser, error) { return engine.ExternalUser{Username: token}, nil }
				})
				if rooms > 0 {
					n.AddAdmin("root")
				}
				b.StartTimer()
				newcomers(b, n, 10_000)
			}
		})
	}
}

// BenchmarkFindPeople types the first letters of names among 100,000 accounts. Each is one search.
func BenchmarkFindPeople(b *testing.B) {
	n := openNode(b, func(c *engine.Config) {
		c.External = func(token string) (engine.ExternalUser, error) {
			return engine.ExternalUser{Username: token, DisplayName: "Ada " + token}, nil
		}
	})
	newcomers(b, n, 100_000)
	if _, err := people.FindPeople(n.Engine, "a", 10); err != nil {
		b.Fatal(err)
	}
	typed := []string{"a", "ad", "ada", "ada l", "ada lovelace777", "ada lovelace77777", "nobody"}
	for i := 0; b.Loop(); i++ {
		if _, err := people.FindPeople(n.Engine, typed[i%len(typed)], 10); err != nil {
			b.Fatal(err)
		}
	}
}
