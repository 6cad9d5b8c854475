package node

import (
	"github.com/klatch-chat/klatch/cli/config"
	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/features/digest"
	"github.com/klatch-chat/klatch/internal/features/email"
	"github.com/klatch-chat/klatch/internal/smtp"
)

func (n *node) startMail(e *core.Engine, c config.Config) error {
	if c.SMTP == "" || c.OutboundOff {
		return nil
	}
	server, err := smtp.Parse(c.SMTP)
	if err != nil {
		return err
	}
	mailer, stop := email.Start(e, email.Config{PageURL: c.PublicURL, DigestEvery: c.DigestEvery, Send: server.Send})
	n.close = append(n.close, stop)
	if c.DigestEvery > 0 {
		n.close = append(n.close, digest.Start(e, mailer))
	}
	return nil
}
