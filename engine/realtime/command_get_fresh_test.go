package realtime

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"reflect"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/api"
	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// A crowd shares the read of a thread. In a small room it is not cached, because few would ask again.
func TestGetCachesThreadsOnlyForCrowds(t *testing.T) {
	t.Parallel()
	n := newNode(t, nodeConfig{})
	rest := n.serveAPI(api.Config{})
	e := n.engine
	ann := n.register("ann")
	room := n.room("hall", ann)
	root := callHTTP(t, rest, ann.token, "POST", "/api/v1/rooms/hall/messages", `{"body":"Tea?"}`)["body"].(fields)["id"]
	r := n.raw(client.JSON)
	r.hello(ann, "")
	openTwice := func() api.Stats {
		for range 2 {
			want(t, r.get(fmt.Sprint("/rooms/hall/messages/", root, "/replies"))[0], fields{"status": int64(200)})
			e.Store().Parts().Wait()
		}
		return rest.Stats()
	}
	small := openTwice()
	if small.Bypassed != 2 || small.Hits+small.Misses != 0 {
		t.Errorf("in a small room: %+v", small)
	}
	for i := range engine.PresenceLimit {
		n.fixture.AddBot(fmt.Sprint("bot", i), room)
	}
	large := openTwice()
	if large.Misses != 1 || large.Hits != 1 {
		t.Errorf("in a large room: %+v", large)
	}
}

// TestGetIsNeverStale (I8, I9) reads a private room after each of many random writes. What get assembles from
// shared parts must equal what is read for that reader alone.
func TestGetIsNeverStale(t *testing.T) {
	t.Parallel()
	n, rng := newNode(t), rand.New(rand.NewPCG(1, 2))
	rest := n.serveAPI(api.Config{})
	uncached := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Set("Cache-Control", "no-cache")
		rest.ServeHTTP(w, r)
	})
	call := func(a account, method, path, body string) fields {
		return callHTTP(t, uncached, a.token, method, "/api/v1"+path, body)
	}
	people, sessions := []account{n.register("ann"), n.register("bob"), n.register("cat")}, []*raw{}
	room := "/rooms/" + call(people[0], "POST", "/rooms", `{"name":"cellar","private":true}`)["body"].(fields)["id"].(string)
	for i, a := range people {
		sessions = append(sessions, n.raw(client.JSON))
		sessions[i].hello(a, "")
		eventually(t, "presence", func() bool { return n.engine.StatusOf(a.ID) == engine.Online })
	}
	ids := []any{call(people[0], "POST", room+"/messages", `{"body":"first"}`)["body"].(fields)["id"]}
	done := map[int]bool{}
	var writes [][3]string
	for i := range testenv.Rounds(120, 190) {
		actor, other, id := people[rng.IntN(3)], people[1+rng.IntN(2)].Username, ids[rng.IntN(len(ids))]
		message, toggle := fmt.Sprint(room, "/messages/", id), []string{"PUT", "PUT", "PUT", "DELETE"}[rng.IntN(4)]
		writes = [][3]string{
			{toggle, room + "/members/" + other, `{"role":"moderator"}`},
			{"POST", room + "/messages", `{"body":"@` + other + `"}`},
			{"POST", room + "/messages", fmt.Sprintf(`{"body":"reply","reply_to":%q,"thread_only":true}`, id)},
			{"PATCH", message, fmt.Sprintf(`{"body":"edit %d"}`, i)},
			{toggle, message + "/reactions/%F0%9F%91%8D", ""},
			{toggle, "/me/blocks/" + other, ""},
			{"PATCH", "/me", fmt.Sprintf(`{"display_name":"Name %d"}`, i)},
			{"PATCH", "/me/profile", fmt.Sprintf(`{"status":"status %d"}`, i)},
		}
		kind := i % len(writes)
		if kind == 0 {
			actor = people[0]
		}
		if r := call(actor, writes[kind][0], writes[kind][1], writes[kind][2]); r["status"].(int64) < 300 {
			if done[kind] = true; kind == 1 {
				ids = append(ids, r["body"].(fields)["id"])
			}
		}
		for j, a := range people {
			page, members := room+"/messages?collapsed=true&details=true", room+"/members?details=true&limit="
			thread := fmt.Sprint(room, "/messages/", ids[0], "/replies?details=true")
			older := fmt.Sprint(room, "/messages?details=true&limit=3&around=", ids[len(ids)/2])
			got := sessions[j].get(page, members+"200", thread, older)
			want := []fields{call(a, "GET", page, ""), call(a, "GET", fmt.Sprint(members, 3+i), "")} // a new limit has no part yet
			want = append(want, call(a, "GET", thread, ""), call(a, "GET", older, ""))
			if status := got[0]["status"]; !reflect.DeepEqual(got, want) || status != int64(200) && status != int64(404) {
				t.Fatalf("%s after %q:\n%v\nwant %v", a.Username, writes[kind], got, want)
			}
		}
	}
	if len(done) < len(writes) {
		t.Errorf("only these writes succeeded: %v", done)
	}
}
