package config

import (
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/outbound"
)

// BeforePost is the webhook that checks posts and edits.
type BeforePost struct {
	URL      string // empty: none
	Secret   []byte
	Timeout  time.Duration
	FailOpen bool
}

func (b *BeforePost) finish() error {
	if (b.URL == "") != (b.Secret == nil) {
		return errors.New("--before-post-url and --before-post-secret must be set together: openssl rand -base64 32 makes a secret")
	}
	return nil
}

func setBeforePostURL(c *Config, text string) error {
	u, err := outbound.ParseURL(text)
	if err == nil && u.User != nil {
		err = errors.New("the URL must not contain a password, because settings are logged: let the receiver verify the signature")
	}
	c.BeforePost.URL = text
	return err
}

// minWebhookSecret is the lower bound of Standard Webhooks.
const minWebhookSecret = 24

func setBeforePostSecret(c *Config, text string) error {
	secret, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(text, "whsec_"))
	if err != nil || len(secret) < minWebhookSecret {
		return fmt.Errorf("the secret must be at least %d bytes in base64, with or without whsec_ in front: openssl rand -base64 32 makes one", minWebhookSecret)
	}
	c.BeforePost.Secret = secret
	return nil
}

// maxBeforePostTimeout is less than the five seconds that the engine gives its hook, so that
// --before-post-failure decides.
const maxBeforePostTimeout = 4 * time.Second

func setBeforePostTimeout(c *Config, text string) (err error) {
	if c.BeforePost.Timeout, err = time.ParseDuration(text); err != nil || c.BeforePost.Timeout <= 0 || c.BeforePost.Timeout > maxBeforePostTimeout {
		return fmt.Errorf("%q is not a valid timeout: write a duration of at most %s, such as 500ms", text, maxBeforePostTimeout)
	}
	return nil
}

func setBeforePostFailure(c *Config, text string) error {
	policy := strings.ToLower(text)
	if policy != "allow" && policy != "reject" {
		return fmt.Errorf("%q is not reject or allow", text)
	}
	c.BeforePost.FailOpen = policy == "allow"
	return nil
}
