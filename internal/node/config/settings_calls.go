package config

import (
	"errors"
	"fmt"
	"net/url"
	"strings"
)

// minLiveKitSecret is the length that LiveKit requires.
const minLiveKitSecret = 32

// setLiveKitURL also takes ws:// and wss://, as LiveKit's own manual writes the address.
func setLiveKitURL(c *Config, text string) error {
	if rest, ok := strings.CutPrefix(text, "ws"); ok {
		text = "http" + rest
	}
	if !isWebURL(text) || strings.ContainsAny(text, "?#") {
		return errors.New("it is not a valid URL of LiveKit: write it like http://127.0.0.1:7880")
	}
	c.LiveKitURL = strings.TrimRight(text, "/")
	return nil
}

func setLiveKitSecret(c *Config, text string) error {
	if c.LiveKitSecret = text; len(text) < minLiveKitSecret {
		return fmt.Errorf("it needs at least %d characters: klatch admin calls config makes one", minLiveKitSecret)
	}
	return nil
}

func setMeetingURL(c *Config, text string) error {
	c.MeetingURL = text
	if !strings.Contains(text, "{id}") || strings.ContainsAny(text, " <>") || !isWebURL(strings.ReplaceAll(text, "{id}", "id")) {
		return fmt.Errorf("%q is not a URL with {id} in place of the meeting's name: write it like https://meet.example.org/{id}", text)
	}
	return nil
}

// isWebURL reports whether text is an HTTP or HTTPS URL without a password.
func isWebURL(text string) bool {
	u, err := url.Parse(text)
	return err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Host != "" && u.User == nil
}
