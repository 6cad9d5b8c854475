package node

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"strings"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/internal/testenv/fakelivekit"
	"github.com/klatch-chat/klatch/internal/testenv/rig"
	"github.com/klatch-chat/klatch/internal/testenv/s3test"
	"github.com/klatch-chat/klatch/internal/testenv/smtptest"
)

// healthySetups are those of docs/run. Parts that do not affect each other share a node, to save CPU.
var healthySetups = []struct {
	name    string
	install func(*installation)
}{
	{"one node", func(s *installation) { s.addNode(nil) }},
	{"reverse proxy and backup timer", func(s *installation) {
		s.addNode(values{"public-url": "https://" + chatName, "registration": "invite"})
		s.useReverseProxy()
		s.useBackupTimer()
	}},
	{"own certificate and volume snapshots", func(s *installation) {
		s.useOwnCertificate()
		s.founded = append(s.founded, func() { // as before an upgrade
			s.nodes[0].command("backup", filepath.Join(s.t.TempDir(), "before-upgrade"))
		})
	}},
	{"files in a bucket", (*installation).useFilesBucket},
	{"ACME and continuous backup", (*installation).useACMEAndBucket},
	{"provider, mail, push, calls and webhooks", (*installation).useServices},
	{"one node that joins itself", func(s *installation) { s.addMembers(1) }},
	{"two members", func(s *installation) { s.addMembers(2) }},
	{"three members", func(s *installation) { s.addMembers(3) }},
}

func (s *installation) useReverseProxy() {
	proxy := rig.Serve(s.t, &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(&url.URL{Scheme: "http", Host: s.nodes[0].public.Addr().String()})
		r.SetXForwarded()
	}})
	s.front = func() string { return proxy.URL }
}

func (s *installation) useBackupTimer() {
	dir := s.t.TempDir()
	s.daily = append(s.daily, func(int) {
		s.nodes[0].command("backup", filepath.Join(dir, time.Now().UTC().Format(time.DateOnly)), "--keep", "14")
	})
}

// trust makes the requests of a simulation check certificates as a browser does.
func (s *installation) trust(a *authority) {
	http.DefaultTransport.(*http.Transport).TLSClientConfig = a.browserTLS()
}

// useOwnCertificate renews the files when a third of their lifetime is left.
func (s *installation) useOwnCertificate() {
	a, dir := startAuthority(s.t), s.t.TempDir()
	s.trust(a)
	s.addNode(a.writeFiles(dir, certificateLifetime))
	s.daily = append(s.daily, func(day int) {
		if day == 31 {
			a.writeFiles(dir, certificateLifetime)
		}
	})
}

func (s *installation) useFilesBucket() {
	s.bucket = s3mem.New()
	succeed(s.t, s.bucket.CreateBucket(s3test.Bucket))
	s.addNode(values{"files-bucket": rig.Serve(s.t, gofakes3.New(s.bucket).Server()).URL + "/" + s3test.Bucket})
}

func (s *installation) useACMEAndBucket() {
	a, bucket := startAuthority(s.t), rig.Serve(s.t, s3test.Handler()).URL+"/chat"
	s.trust(a)
	c := s.addNode(values{"backup-bucket": bucket})
	*c = a.configure(*c)
	s.atEnd = append(s.atEnd, func() {
		if issued := a.issued.Load(); issued != 2 && *healthyDays == 40 {
			s.t.Errorf("the authority has issued %d certificates, want the first and one renewal", issued)
		}
		s.nodes[0].token = s.token
		s.nodes[0].wantRestorable(bucket, "stayingword", true)
	})
}

func (s *installation) useServices() {
	t := s.t
	mail, hook, checker := smtptest.Start(t), startReceiver(t), startReceiver(t)
	s.addNode(values{
		"public-url": "https://" + chatName, "registration": "open", "smtp": mail.URL, "push-allow": "loopback", "outbound-allow": "loopback",
		"before-post-url": checker.url, "before-post-secret": beforePostSecret,
		"oidc-issuer": startHabitProvider(t).URL, "oidc-client-id": "klatch", "oidc-client-secret": "secret", "oidc-refresh-every": "4h",
		"livekit-url": rig.Serve(t, new(fakelivekit.Server)).URL, "livekit-secret": fakelivekit.Secret,
	})
	s.founded = append(s.founded, func() {
		x := s.nodes[0]
		x.must("POST", "/admin/outgoing-webhooks", object{"url": hook.url})
		device, notify := x.subscribe(startPushService(t))
		eve, err := x.signOn("eve")
		succeed(t, err)
		s.daily = append(s.daily, func(day int) {
			x := s.nodes[0]
			notify(x)
			x.command("invite", "add", "--email", fmt.Sprintf("day%d@example.org", day))
			x.wantCalls(http.StatusOK)
		})
		s.atEnd = append(s.atEnd, func() {
			visits := len(visitedDays())
			s.nodes[0].wantPushes(device, visits)
			if got := len(mail.Recipients()); got != int(visits) {
				t.Errorf("%d of %d invitations have arrived", got, visits)
			}
			if last := agingWord(visits - 1); !hook.has(last) || !checker.has(last) {
				t.Error("a webhook lacks the last day's message")
			}
			s.nodes[0].caller(t).As(eve).Do("GET", "/me", nil).Want(http.StatusOK)
		})
	})
}

// addMembers gives all nodes the same list of all of them, as cluster.md does.
func (s *installation) addMembers(count int) {
	key := make([]byte, cluster.KeySize)
	_, _ = rand.Read(key)
	var all []string
	for i := range count {
		all = append(all, fmt.Sprintf("127.0.0.%d", i+1))
	}
	for _, host := range all {
		s.addNode(values{
			"addr": host + ":8080", "cluster-addr": fmt.Sprintf("%s:%d", host, cluster.DefaultPort),
			"join": strings.Join(all, ","), "cluster-key": base64.StdEncoding.EncodeToString(key),
		})
	}
}
