package e2e_test

import (
	"flag"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/pushservice"
	"github.com/klatch-chat/klatch/internal/testenv/rig"
)

var pagingRepeats = flag.Bool("paging.repeats", false, "TestPaging waits for the real repeats, which takes 11 minutes")

var awaitedAsk = regexp.MustCompile(`waiting for an answer to (\w+)`)

// The command exits with 0 only if the person whom it has asked approves the text that it has posted.
func TestScriptWaitsForApproval(t *testing.T) {
	testenv.Long(t, "real nodes")
	t.Parallel()
	g := rig.StartCluster(t, 3)
	awaitLinks(g)
	olga, intern := rest(t, g.Nodes[1].URL(), "olga", "ops"), rest(t, g.Nodes[1].URL(), "intern", "ops")
	for _, r := range []client.REST{olga, intern} {
		_, err := post(r, "ops", posting{Body: "hello"})
		mustSucceed(t, err)
	}
	var cmd *exec.Cmd
	decide := func(want string, answer func(id, version string) error) {
		t.Helper()
		cmd = g.Nodes[0].Command("admin", "ask", "ops", "Deploy the fix of @intern?", "--approve", "@olga", "--wait")
		var output rig.Log
		cmd.Stdout, cmd.Stderr = &output, &output
		mustSucceed(t, cmd.Start())
		await(t, "the ask", func() bool { return awaitedAsk.MatchString(output.String()) })
		id := awaitedAsk.FindStringSubmatch(output.String())[1]
		state, err := olga.Outcome(t.Context(), "ops", id)
		mustSucceed(t, err)
		if intern.Agree(t.Context(), "ops", id, state.Version) == nil {
			t.Error("the intern could approve")
		}
		mustSucceed(t, answer(id, state.Version))
		if err := cmd.Wait(); (err == nil) != strings.HasPrefix(want, "approved") || !output.Contains(want) {
			t.Errorf("want %q: %v\n%s", want, err, &output)
		}
	}
	decide("declined", func(id, version string) error { return olga.Decline(t.Context(), "ops", id, version) })
	var abandoned string
	decide("interrupted", func(id, _ string) error {
		abandoned = id
		return cmd.Process.Signal(syscall.SIGTERM)
	})
	await(t, "the end of the ask", func() bool {
		state, err := olga.Outcome(t.Context(), "ops", abandoned)
		return err == nil && state.Ask.Outcome == "closed"
	})
	decide("approved", func(id, version string) error {
		g.Nodes[0].Kill()
		defer g.Nodes[0].Start()
		return olga.Agree(t.Context(), "ops", id, version)
	})
}

// An unchanged Alertmanager wakes a person in their quiet hours, also after the sending node is killed.
func TestPaging(t *testing.T) {
	testenv.Long(t, "Alertmanager and three nodes")
	alertmanager := testenv.Tool(t, "prometheus-alertmanager")
	t.Parallel()
	g := rig.StartCluster(t, 3, pushFlags...)
	awaitLinks(g)
	nodes := g.Nodes
	olga := rest(t, nodes[0].URL(), "olga", "alerts")
	phone, _ := subscribeDevice(t, pushservice.Start(t), olga)
	clock := func(d time.Duration) string { return time.Now().UTC().Add(d).Format("15:04") }
	quiet := rig.Object{"quiet_hours": rig.Object{"from": clock(-time.Hour), "to": clock(time.Hour), "time_zone": "UTC"}}
	mustSucceed(t, olga.Do(t.Context(), http.MethodPut, "/me/preferences/notifications", quiet, nil))
	mustSucceed(t, olga.Do(t.Context(), http.MethodPatch, "/rooms/alerts/preferences", rig.Object{"urgent": true}, nil))
	hook := strings.TrimSpace(nodes[0].Klatch("admin", "incoming-webhook", "add", "--quiet", "alerts"))

	fire := startAlertmanager(t, alertmanager, hook+"?urgent=olga")
	fire()
	await(t, "the page", func() bool { return len(phone.Received()) > 0 })
	page := phone.Received()[0].Notification
	if !strings.Contains(page.Body, "DiskFull") {
		t.Errorf("the page says %q", page.Body)
	}

	sender := slices.IndexFunc(nodes, func(n *rig.Node) bool {
		return strings.Contains(n.Metrics(), `klatch_consumer_owner{consumer="push"} 1`)
	})
	nodes[sender].Kill()
	olga.URL = nodes[(sender+1)%len(nodes)].URL()
	reminders := func() (times []string) { // a crash may repeat a push
		for _, p := range phone.Received() {
			times = append(times, regexp.MustCompile(`"reminder":\d+`).FindString(string(p.Payload)))
		}
		return slices.Compact(times)
	}
	outlastRepeat := func(want int) {
		if *pagingRepeats {
			time.Sleep(5*time.Minute + 20*time.Second)
			if got := reminders(); len(got) != want {
				t.Errorf("the phone has the pages %v; want %d", got, want)
			}
		}
	}
	outlastRepeat(2)
	mustSucceed(t, olga.Agree(t.Context(), "alerts", page.Data.Message, ""))
	nodes[sender].Start()
	for _, n := range nodes {
		olga.URL = n.URL()
		await(t, "the answer on every node", func() bool {
			state, err := olga.Outcome(t.Context(), "alerts", page.Data.Message)
			return err == nil && state.Ask.Outcome == "acknowledged"
		})
	}
	outlastRepeat(2)
}

// startAlertmanager returns a function that fires an alert.
func startAlertmanager(t *testing.T, program, hook string) (fire func()) {
	dir, address := t.TempDir(), rig.FreeAddr(t)
	config := fmt.Sprintf("route: {receiver: klatch, group_by: [alertname], group_wait: 0s}\nreceivers: [{name: klatch, slack_configs: [{api_url: %q}]}]\n", hook)
	mustSucceed(t, os.WriteFile(filepath.Join(dir, "alertmanager.yml"), []byte(config), 0o600))
	p := rig.Start(t, rig.Command(t, dir, program, "--config.file=alertmanager.yml", "--storage.path=state", "--web.listen-address="+address, "--cluster.listen-address="))
	api := rig.At(t, "http://"+address)
	return func() {
		p.Await("Alertmanager", func() bool {
			response, err := api.TryFetch("POST", "/api/v2/alerts", []rig.Object{{"labels": rig.Object{"alertname": "DiskFull", "instance": "db1"}}})
			return err == nil && response.Err() == nil
		})
	}
}
