package e2e_test

import (
	"net/http"
	"regexp"
	"testing"

	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/testenv/mailpit"
)

// TestImportSendsLinks mails links to addresses that only the member list or the table of people has.
func TestImportSendsLinks(t *testing.T) {
	t.Parallel()
	server := mailpit.Start(t)
	n := newGroup(t, buildKlatch(t), 1, "--smtp", "smtp://"+server.SMTP+"?from=chat@example.org", "--public-url", "https://chat.example").nodes[0]
	dir := exportTree{"members.csv": "email,userid\nada@example.org,U1\n", "people.csv": "id,email,account\nU2,bob@example.org,\n"}.folder(t)
	n.importChat(dir, "--members", "members.csv", "--people", "people.csv", "--send-links", slackTree().zip(t))
	for _, name := range []string{"ada", "bob"} {
		user, mail := client.REST{URL: n.url(), HTTP: oneShot}, server.Next(name+"@example.org")
		link := regexp.MustCompile(`#password=(\S+)`).FindStringSubmatch(mail.Text)
		if link == nil {
			t.Fatalf("%+v has no link", mail)
		}
		mustSucceed(t, user.Do(t.Context(), http.MethodPost, "/password", map[string]string{"token": link[1], "password": "correct horse"}, nil))
		mustSucceed(t, user.Do(t.Context(), http.MethodPost, "/login", map[string]string{"username": name, "password": "correct horse"}, nil))
	}
}
