package node

import (
	"crypto/tls"
	"log/slog"

	"github.com/klatch-chat/klatch/internal/node/config"
)

// certificates are the node's TLS certificates, from files or by ACME.
type certificates struct {
	config *tls.Config  // nil: no TLS
	file   *certificate // nil: no certificate file
	acme   *acmeCertificates
}

func openTLS(c config.Config, log *slog.Logger) (t certificates, err error) {
	switch {
	case len(c.ACMEDomains) > 0:
		t.acme = openACME(c, log)
		t.config = t.acme.tlsConfig()
	case c.TLSCert != "":
		if t.file, err = openCertificate(c, log); err == nil {
			t.config = t.file.tlsConfig()
		}
	}
	return t, err
}

// start must be called when the node answers handshakes.
func (t *certificates) start() {
	if t.acme != nil {
		t.acme.start()
	}
}

func (t *certificates) close() error {
	if t.acme == nil {
		return nil
	}
	return t.acme.close()
}
