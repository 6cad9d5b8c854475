package node

import (
	"crypto/x509"
	"errors"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv/rig"
)

func wantExpired(t *testing.T, visit error) {
	t.Helper()
	if invalid, ok := errors.AsType[x509.CertificateInvalidError](visit); !ok || invalid.Reason != x509.Expired {
		t.Fatalf("a browser gets %v, want an expired certificate", visit)
	}
}

func TestRemedyOfCertificateFiles(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		a, dir := startAuthority(t), t.TempDir()
		x := examine(t, t.TempDir(), a.writeFiles(dir, 10*time.Minute))
		x.pass(8 * time.Minute)
		x.begins("certificate_expiring", "until")
		x.advises("certificate_expiring", "Renew the files of `--tls-cert` and `--tls-key`; no restart is needed")
		a.writeFiles(dir, 10*time.Minute)
		x.ends("certificate_expiring")
		x.pass(2 * time.Minute)
		succeed(t, a.visit(x.node)) // the first one has expired

		x.pass(7 * time.Minute)
		x.begins("certificate_invalid", "until")
		wantExpired(t, a.visit(x.node))
		x.advises("certificate_invalid", "Renew the files of `--tls-cert` and `--tls-key`; no restart is needed")
		a.writeFiles(dir, certificateLifetime)
		x.ends("certificate_invalid")
		succeed(t, a.visit(x.node))
	})
}

func TestRemedyOfACME(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		a := startAuthority(t)
		c := a.configure(nodeConfig(t, t.TempDir(), nil))
		a.misrouted.Store(true)
		x := examineConfigured(t, c)
		x.begins("certificate_missing", chatName)
		x.wantText("the problem", x.finds("certificate_missing"), "nothing responds on port 443")
		if a.visit(x.node) == nil {
			t.Fatal("a browser connects without a certificate")
		}
		x.advises("certificate_missing", "The log has the authority's response")
		x.wantText("the log", x.logs.String(), "nothing responds on port 443")
		x.advises("certificate_missing", "must lead to this node on port 443")
		a.misrouted.Store(false)
		x.advises("certificate_missing", "asks again every 15 minutes")
		x.pass(15 * time.Minute) // in which no browser comes
		x.ends("certificate_missing")
		succeed(t, a.visit(x.node))

		// The certificate ages while the node is off, which costs no CPU.
		succeed(t, x.stop())
		a.misrouted.Store(true)
		time.Sleep(certificateLifetime - 6*time.Minute)
		x = examineConfigured(t, c)
		x.step() // the node's first look may find the problem before its first request has failed
		x.begins("certificate_expiring", chatName)
		x.wantText("the problem", x.finds("certificate_expiring"), "connection: nothing responds on port 443")
		x.wantText("the log", x.logs.String(), "nothing responds on port 443")
		x.pass(5 * time.Minute)
		x.begins("certificate_invalid", chatName)
		wantExpired(t, a.visit(x.node))
		x.advises("certificate_invalid", "the name must lead to this node on port 443; the node then renews it within an hour")
		a.misrouted.Store(false)
		a.limited.Store(true)
		x.pass(time.Hour)
		x.wantText("the problem", x.finds("certificate_invalid"), "rateLimited: too many failed authorizations")
		a.limited.Store(false)
		x.pass(time.Hour)
		x.ends("certificate_invalid")
		x.lacks("certificate_expiring")
		succeed(t, a.visit(x.node))
	})
}
