package node

import (
	"slices"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv/rig"
	"github.com/klatch-chat/klatch/internal/testenv/smtptest"
)

func wantMailFor(t *testing.T, when string, server *smtptest.Server, want ...string) {
	t.Helper()
	if got := slices.Sorted(slices.Values(server.Recipients())); !slices.Equal(got, want) {
		t.Fatalf("%s, the server has mail for %q, want %q", when, got, want)
	}
}

// deferredInvitation leaves a mail to bob waiting.
func (x *examined) deferredInvitation(server *smtptest.Server) {
	x.t.Helper()
	server.Behave(smtptest.SESUnverified)
	x.wantText("the error", x.failingCommand("invite", "add", "--email", "bob@example.org"), "keeps trying")
}

func TestMailOutlastsACorrectionOfTheServer(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		wrong, right := smtptest.Start(t), smtptest.Start(t)
		x := examine(t, t.TempDir(), mailFlags(wrong.URL)).signUp()
		x.deferredInvitation(wrong)
		x.must("PUT", "/me/email", object{"email": "ada@example.org"})
		x.command("invite", "add", "--note", "never mailed")
		x.failingCommand("invite", "add", "--email", "revoked@example.org")
		x.must("DELETE", "/admin/invites/"+x.must("GET", "/admin/invites", nil).list("items")[0].text("id"), nil)
		x.pass(time.Hour)

		x = x.restart(mailFlags(right.URL))
		x.pass(10 * time.Second)
		wantMailFor(t, "after the restart", right, "ada@example.org", "bob@example.org")
		if state := x.must("GET", "/me/account", nil).child("pending_mail").text("state"); state != "sent" {
			t.Errorf("the confirmation is %s", state)
		}
		x = x.restart(mailFlags(right.URL))
		x.pass(time.Minute)
		wantMailFor(t, "after another restart", right, "ada@example.org", "bob@example.org")
	})
}

func TestMailThatTheServerMayHaveIsNotRepeated(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		server := smtptest.Start(t)
		x := examine(t, t.TempDir(), mailFlags(server.URL)).signUp()
		x.deferredInvitation(server)
		server.Behave(smtptest.Responding(smtptest.EndOfData, smtptest.Silence))
		x.pass(time.Minute)
		x.wantInvitationMail("waiting", false)
		crashed := x.backUpAndRestore() // as kill -9 leaves it

		server.Behave(nil)
		x = x.restart(mailFlags(server.URL))
		x.pass(time.Minute)
		x.wantInvitationMail("unconfirmed", false)
		x = examineAs(x, crashed, mailFlags(server.URL))
		x.wantInvitationMail("unconfirmed", false)
		wantMailFor(t, "in the end", server)
	})
}

func TestRestoreRepeatsNoMail(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		server := smtptest.Start(t)
		x := examine(t, t.TempDir(), mailFlags(server.URL)).signUp()
		x.deferredInvitation(server)
		data := x.backUpAndRestore()
		server.Behave(nil)
		x.pass(time.Minute)
		succeed(t, x.stop())

		x = examineAs(x, data, mailFlags(server.URL))
		x.pass(time.Minute)
		x.wantInvitationMail("unconfirmed", false)
		wantMailFor(t, "after the restore", server, "bob@example.org")
	})
}

func openMailingTrio(t *testing.T, server *smtptest.Server) []*trioMember {
	return openTrio(t, func(m *trioMember) {
		m.wire = newClusterWire(t, m.flags["cluster-addr"])
		m.flags["cluster-advertise"] = m.wire.address
		m.flags["smtp"] = server.URL
		m.flags["public-url"] = "https://" + chatName
	})
}

func TestAnotherNodeSendsTheMail(t *testing.T) {
	for name, leave := range map[string]func(*trioMember){
		"its node stops":      func(m *trioMember) { succeed(m.t, m.stop()) },
		"its node is cut off": func(m *trioMember) { m.wire.cut.Store(true) },
		"its node stays":      func(*trioMember) {},
	} {
		runInSimulation(t, name, func(t *testing.T) {
			server := smtptest.Start(t)
			all := openMailingTrio(t, server)
			all[2].deferredInvitation(server)
			leave(all[2])
			all[0].pass(time.Minute)
			all[0].wantInvitationMail("waiting", false)

			server.Behave(nil)
			all[0].pass(70 * time.Second) // the longest pause between attempts so far
			all[2].wire.cut.Store(false)
			all[0].pass(time.Minute)
			all[0].wantInvitationMail("sent", false)
			all[1].wantInvitationMail("sent", false)
			wantMailFor(t, "in the end", server, "bob@example.org")
		})
	}
}

func TestPeersReportMailThatTheServerMayHave(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		server := smtptest.Start(t)
		server.Behave(smtptest.Responding(smtptest.EndOfData, smtptest.Silence))
		all := openMailingTrio(t, server)
		all[2].failingCommand("invite", "add", "--email", "bob@example.org")
		all[0].pass(time.Minute)
		all[0].wantInvitationMail("waiting", false)

		server.Behave(nil)
		all[2].wire.cut.Store(true) // as after a crash, it reports nothing
		all[0].pass(time.Minute)
		all[0].wantInvitationMail("unconfirmed", false)
		wantMailFor(t, "in the end", server)
	})
}
