package config

import (
	"fmt"
	"time"
)

func setEraseEvery(c *Config, text string) (err error) {
	if c.EraseEvery, err = time.ParseDuration(text); err != nil || c.EraseEvery != 0 && c.EraseEvery < time.Second {
		return fmt.Errorf("%q is not a valid interval: write a duration of at least 1s, such as 24h, or 0", text)
	}
	return nil
}
