package config

import (
	"fmt"

	"github.com/klatch-chat/klatch/internal/lib/secretenv"
)

// fileEnv returns the variable that names the file of a secret, or "" for any other setting.
func (s *setting) fileEnv() string {
	if s.Shape != secretShape {
		return ""
	}
	return s.Env() + secretenv.Suffix
}

// secretFile returns the path of a secret's file, or "".
func (s *setting) secretFile(environment lookup) string {
	if s.fileEnv() == "" {
		return ""
	}
	path, _ := environment(s.fileEnv())
	return path
}

// setFromFile sets a secret, and returns its text.
func (s *setting) setFromFile(c *Config, path string) (string, error) {
	text, err := secretenv.Read(path)
	if err == nil {
		err = s.Set(c, text)
	}
	if err != nil {
		text, err = "", fmt.Errorf("%s: %w", s.fileEnv(), err)
	}
	if s.afterFile != nil {
		s.afterFile(c, err)
		return text, nil
	}
	return text, err
}
