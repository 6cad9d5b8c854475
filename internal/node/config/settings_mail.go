package config

import (
	"fmt"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/smtp"
)

func setSMTP(c *Config, text string) error {
	c.SMTP = text
	_, err := smtp.Parse(text)
	return err
}

func setInterval(d *time.Duration, text string) (err error) {
	*d, err = time.ParseDuration(text)
	if err != nil || *d != 0 && (*d < time.Second || *d > 24*time.Hour) {
		return fmt.Errorf("%q is not a valid interval: write a duration from 1s to 24h, or 0", text)
	}
	return nil
}
