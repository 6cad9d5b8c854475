package config

import (
	"fmt"
	"regexp"
	"time"
)

const maxNotifyDelay = time.Minute

func setNotifyDelay(c *Config, text string) (err error) {
	if c.NotifyDelay, err = time.ParseDuration(text); err != nil || c.NotifyDelay < 0 || c.NotifyDelay > maxNotifyDelay {
		return fmt.Errorf("%q is not a valid delay: write a duration of at most 1m, such as 5s", text)
	}
	return nil
}

var (
	mailContact = regexp.MustCompile(`^(?:mailto:)?([^\s@:]+@[^\s@.]+\.[^\s@]+)$`)
	webContact  = regexp.MustCompile(`^https://[^\s./]+\.\S+$`)
)

func setPushContact(c *Config, text string) error {
	if mail := mailContact.FindStringSubmatch(text); mail != nil {
		text = "mailto:" + mail[1]
	} else if !webContact.MatchString(text) {
		return fmt.Errorf("%q is not an e-mail address or an https URL with a public name", text)
	}
	c.PushContact = text
	return nil
}
