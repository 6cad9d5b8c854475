package config

import (
	"fmt"
	"time"

	"github.com/klatch-chat/klatch/internal/smtp"
)

func setSMTP(c *Config, text string) error {
	c.SMTP = text
	_, err := smtp.Parse(text)
	return err
}

func setDigestEvery(c *Config, text string) (err error) {
	c.DigestEvery, err = time.ParseDuration(text)
	if err != nil || c.DigestEvery != 0 && (c.DigestEvery < time.Second || c.DigestEvery > 24*time.Hour) {
		return fmt.Errorf("%q is not a valid interval: write a duration from 1s to 24h, or 0", text)
	}
	return nil
}
