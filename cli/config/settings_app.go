package config

import (
	"fmt"
	"strings"
)

func setAppDisable(c *Config, text string) error {
	c.AppDisable = strings.Fields(strings.ReplaceAll(text, ",", " "))
	for _, word := range c.AppDisable {
		if word != "direct-rooms" && word != "edits" && word != "deletions" {
			return fmt.Errorf("%q cannot be turned off: write direct-rooms, edits or deletions", word)
		}
	}
	return nil
}
