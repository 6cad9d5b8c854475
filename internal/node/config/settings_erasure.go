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

func setStoreFormat(c *Config, text string) error {
	var ok bool
	if c.StoreFormat, ok = map[string]int{"": 0, "1": 1, "2": 2}[text]; !ok {
		return fmt.Errorf("%q is not a valid store format: write 1 or 2", text)
	}
	return nil
}
