package node

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv/rig"
	"github.com/klatch-chat/klatch/internal/testenv/smtptest"
)

func mailFlags(url string) values {
	return values{"smtp": url, "public-url": "https://" + chatName, "registration": "open"}
}

// failingCommand returns the output of a command that must not exit with 0.
func (x *examined) failingCommand(args ...string) string {
	x.t.Helper()
	output, failed := runAdmin(x.t, append(args, "--data", x.diagnosis.config.Data)...)
	if !failed {
		x.t.Fatalf("klatch admin %s succeeds: %s", strings.Join(args, " "), output)
	}
	return output
}

// wantInvitationMail expects the state of the newest invitation's mail.
func (x *examined) wantInvitationMail(state string, revoked bool) {
	x.t.Helper()
	newest := x.must("GET", "/admin/invites", nil).list("items")[0]
	if newest.child("mail").text("state") != state || newest["revoked"] != revoked {
		x.t.Fatalf("the invitation is %v, want its mail %s", newest, state)
	}
	x.wantText("the list", x.command("invite", "list"), state)
}

func TestMailWithTheWrongScheme(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		for url, remedy := range map[string]string{
			smtptest.StartTLS(t).URL:                             "write smtps:// instead of smtp://",
			strings.Replace(smtptest.Start(t).URL, ":", "s:", 1): "write smtp:// instead of smtps://",
		} {
			x := examine(t, t.TempDir(), mailFlags(url)).signUp()
			x.wantText("the error", x.failingCommand("invite", "add", "--email", "bob@example.org"), remedy)
			x.wantInvitationMail("failed", true)
			x.begins("mail_failing", remedy)
			succeed(t, x.stop())
		}
	})
}

func TestMailServerHangs(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		server := smtptest.Start(t)
		server.Behave(smtptest.Hanging)
		x := examine(t, t.TempDir(), mailFlags(server.URL)).signUp()
		x.wantText("the error", x.failingCommand("invite", "add", "--email", "bob@example.org"), "not sent yet")
		x.wantInvitationMail("waiting", false)
		x.begins("mail_failing", "has waited for the mail server's response")

		server.Behave(nil)
		x = x.restart(mailFlags(server.URL))
		x.pass(10 * time.Second)
		x.wantInvitationMail("sent", false)
		x.wantText("the output", x.command("invite", "add", "--email", "info@münchen.test"), "sent")
		x.wantInvitationMail("sent", false)
		if got := server.Recipients(); !slices.Equal(got, []string{"bob@example.org", "info@xn--mnchen-3ya.test"}) {
			t.Errorf("the server has mail for %q", got)
		}
	})
}

func TestMailWaitsForTheSendersAccount(t *testing.T) {
	for cause, behaviour := range map[string]smtptest.Behaviour{"550 5.4.5": smtptest.GmailQuota, "554 5.2.0": smtptest.MicrosoftQuota, "not verified": smtptest.SESUnverified} {
		rig.Simulate(t, func(t *testing.T) {
			server := smtptest.Start(t)
			server.Behave(behaviour)
			x := examine(t, t.TempDir(), mailFlags(server.URL)).signUp()
			x.wantText("the error", x.failingCommand("invite", "add", "--email", "bob@example.org"), cause)
			x.wantInvitationMail("waiting", false)
			x.command("email", "set", "ada", "ada@example.org")
			link := x.must("POST", "/admin/users/ada/password-link", object{"send": true})
			if link["sent_to"] != nil || link.child("mail").text("state") != "waiting" {
				t.Errorf("the password link is %v", link)
			}
			x.must("PUT", "/me/email", object{"email": "mistyped@example.org"})
			x.must("PUT", "/me/email", object{"email": "new@example.org"})
			wantPending := func(state string) {
				t.Helper()
				if mail := x.must("GET", "/me/account", nil).child("pending_mail"); mail.text("state") != state || mail["reason"] != nil {
					t.Errorf("the confirmation is %v, want %s", mail, state)
				}
			}
			wantPending("waiting")
			x.begins("mail_failing", cause)

			server.Behave(nil)
			x.pass(2 * time.Minute)
			x.ends("mail_failing")
			x.wantInvitationMail("sent", false)
			wantPending("sent")
			if got := slices.Sorted(slices.Values(server.Recipients())); !slices.Equal(got, []string{"ada@example.org", "bob@example.org", "new@example.org"}) {
				t.Errorf("%s: the server has mail for %q", cause, got)
			}
		})
	}
}

func TestLinkIsSentOnce(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		server := smtptest.Start(t)
		x := examine(t, t.TempDir(), mailFlags(server.URL)).signUp()
		send := func(total int, flags ...string) {
			t.Helper()
			x.wantText("the output", x.command(append([]string{"user", "link", "ada", "--send", "--expires", "1m"}, flags...)...), "sent to")
			if got := server.Recipients(); len(got) != total {
				t.Fatalf("after %q the server has mail for %q, want %d", flags, got, total)
			}
		}
		x.command("email", "set", "ada", "ada@example.org")
		send(1, "--once")
		send(1, "--once")
		send(2)
		x.command("email", "set", "ada", "corrected@example.org")
		send(3, "--once")
		x.pass(time.Minute)
		send(4, "--once")
	})
}

// importOf returns the arguments of an import that mails links to people named p0, p1 and so on.
func importOf(t *testing.T, people int) []string {
	var users []string
	for i := range people {
		users = append(users, fmt.Sprintf(`{"id":"U%03d","name":"p%[1]d","profile":{"email":"p%03[1]d@example.org"}}`, i))
	}
	dir := t.TempDir()
	succeed(t, os.WriteFile(filepath.Join(dir, "users.json"), []byte("["+strings.Join(users, ",")+"]"), 0o600))
	succeed(t, os.WriteFile(filepath.Join(dir, "channels.json"), []byte(`[{"id":"C1","name":"town","members":["U000"]}]`), 0o600))
	return []string{"import", "--send-links", "--links", filepath.Join(t.TempDir(), "links.csv"), dir}
}

func wantOneMailEach(t *testing.T, server *smtptest.Server, people int) {
	t.Helper()
	got := slices.Sorted(slices.Values(server.Recipients()))
	if len(got) != people || len(slices.Compact(got)) != people {
		t.Errorf("want one mail for each of %d people, got %q", people, server.Recipients())
	}
}

func TestImportSignsInOnce(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		server, args := smtptest.Start(t), importOf(t, 120)
		server.Behave(smtptest.After(80, "AUTH", smtptest.GmailSignIns))
		x := examine(t, t.TempDir(), mailFlags(server.URL)).signUp()
		x.wantText("the report", x.command(args...), "Sent 120 of 120 links")
		x.wantText("the second report", x.command(args...), "Sent earlier: 120.")
		wantOneMailEach(t, server, 120)
		if connections, _ := server.Connections(); connections != 1 {
			t.Errorf("%d connections", connections)
		}
	})
}

func TestImportContinuesItsLinks(t *testing.T) {
	for _, restart := range []bool{false, true} {
		rig.Simulate(t, func(t *testing.T) {
			server, args := smtptest.Start(t), importOf(t, 40)
			server.Behave(smtptest.After(20, "DATA", smtptest.GmailQuota))
			x := examine(t, t.TempDir(), mailFlags(server.URL)).signUp()
			report := x.failingCommand(args...)
			x.wantText("the report", report, "Sent 20 of 40 links by e-mail, valid for 30 days. Waiting for the mail server: 10. Not sent: 10.")
			x.wantText("the report", report, "keep the file")
			if restart {
				x = x.restart(mailFlags(server.URL))
				server.Behave(nil)
				x.pass(10 * time.Second)
				x.wantText("the second report", x.command(args...), "Sent 10 of 40 links by e-mail, valid for 30 days. Sent earlier: 30.")
			} else {
				server.Behave(nil)
				x.wantText("the second report", x.failingCommand(args...), "Sent earlier: 20. Waiting for the mail server: 10.")
				x.pass(time.Minute)
			}
			x.wantText("the third report", x.command(args...), "Sent earlier: 40.")
			wantOneMailEach(t, server, 40)
		})
	}
}

func TestImportPassesWrongAddresses(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		server := smtptest.Start(t)
		server.Behave(smtptest.Responding("RCPT TO:<p00", "550 5.1.1 User unknown"))
		x := examine(t, t.TempDir(), mailFlags(server.URL)).signUp()
		x.wantText("the report", x.failingCommand(importOf(t, 12)...), "Sent 2 of 12 links by e-mail, valid for 30 days. Not sent: 10.")
	})
}
