package inbox_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/inbox"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// All pages of each filter are compared with a plain list of tickets.
func TestFilterModel(t *testing.T) {
	x, rng := enginetest.NewTeam(t, inbox.Feature), rand.New(rand.NewPCG(3, 4))
	general, err := x.FindRoom("general")
	x.Must(err)
	x.Do(feature.Call{Who: x.Root, Admin: true, Room: general}, "adminDeleteRoom", "")
	type ticket struct {
		id                      engine.ID
		key                     string
		closed, unread, billing bool
	}
	var tickets []*ticket // latest activity first
	for step := range 200 {
		k := &ticket{key: fmt.Sprint("ticket-", step)}
		if step%4 == 0 {
			k.id = x.IDIn(x.Do(enginetest.As(x.Root), "adminAddRoom", fmt.Sprintf(`{"key":%q,"members":["cyd","ann","bob"]}`, k.key)))
		} else {
			k = tickets[rng.IntN(len(tickets))]
		}
		if step%4 == 0 || !k.closed && rng.IntN(2) == 0 {
			m := x.AddPost(x.Bob, k.id, "help")
			if k.unread = rng.IntN(2) == 0; !k.unread {
				x.Succeeds(x.MoveMarker(t.Context(), x.Cyd, k.id, m.ID, false))
			}
			tickets = slices.Insert(slices.DeleteFunc(tickets, func(other *ticket) bool { return other == k }), 0, k)
		}
		k.closed, k.billing = rng.IntN(2) == 0, rng.IntN(2) == 0
		data := map[bool]string{true: `{"team":["billing",1.0],"other":2}`, false: `"text"`}[k.billing]
		x.Do(feature.Call{Who: x.Root, Admin: true, Room: k.id}, "adminChangeRoom", fmt.Sprintf(`{"archived":%v,"data":%s}`, k.closed, data))
		if step%10 > 0 {
			continue
		}
		for query, matches := range map[string]func(*ticket) bool{
			``:                              func(*ticket) bool { return true },
			`state=open`:                    func(k *ticket) bool { return !k.closed },
			`state=closed&unread=true`:      func(k *ticket) bool { return k.closed && k.unread },
			`data={"team":["billing",1]}`:   func(k *ticket) bool { return k.billing },
			`state=open&data={"team":null}`: func(k *ticket) bool { return !k.closed && !k.billing },
			fmt.Sprintf("rooms=%s,%s,%[1]s", k.id, x.Tea): func(other *ticket) bool { return other == k },
		} {
			var want []string
			for _, k := range tickets {
				if matches(k) {
					want = append(want, k.key)
				}
			}
			if got := keysIn(x, query, 1+rng.IntN(5)); !slices.Equal(got, want) {
				t.Fatalf("step %d, %s: %v, want %v", step, query, got, want)
			}
		}
	}
	for _, query := range []url.Values{{"state": {"archived"}}, {"unread": {"yes"}}, {"data": {"team:billing"}}, {"data": {"[1]"}}, {"rooms": {"tea"}}} {
		x.Refused(feature.Call{Who: x.Cyd, Query: query}, "getInbox", "", engine.CodeInvalidField)
	}
}

// keysIn reads all pages of Cyd's inbox.
func keysIn(x *enginetest.Team, query string, limit int) (keys []string) {
	values, err := url.ParseQuery(query)
	x.Must(err)
	for c := (feature.Call{Engine: x.Engine, Who: x.Cyd, Query: values, Limit: limit}); ; c.After = c.Next {
		var page struct{ Items []inbox.InboxEntry }
		out, err := inbox.Feature.Operations[0].Serve(x.T.Context(), &c, nil)
		text, _ := json.Marshal(out)
		x.Must(engine.FirstError(err, json.Unmarshal(text, &page)))
		for _, entry := range page.Items {
			if keys = append(keys, entry.Key); len(entry.Others) != 2 {
				x.T.Errorf("%s names %v, want Ann and Bob", entry.Key, entry.Others)
			}
		}
		if c.Next == "" {
			return keys
		}
	}
}
