package config

import "github.com/klatch-chat/klatch/internal/smtp"

func setSMTP(c *Config, text string) error {
	c.SMTP = text
	_, err := smtp.Parse(text)
	return err
}
