package config

import (
	"fmt"
	"time"
)

// maxSessionLifetime is the longest that browsers keep a cookie.
const maxSessionLifetime = 400 * 24 * time.Hour

func setSessionLifetime(c *Config, text string) error {
	lifetime, err := parseDays(text)
	if err != nil || lifetime < time.Second || lifetime > maxSessionLifetime {
		return fmt.Errorf("%q is not a valid lifetime: write a duration from 1s to 400d, such as 12h or 30d", text)
	}
	c.SessionLifetime = lifetime
	return nil
}
