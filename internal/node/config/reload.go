package config

import (
	"strings"
)

// Texts are the texts of settings, by name.
type Texts map[string]string

// shown returns a text for the log, which must not contain secrets.
func (s *setting) shown(text string) string {
	if s.Shape == secretShape && text != "" {
		return "SECRET"
	}
	return text
}

// HasCertificateFile reports whether the certificate is in a file.
func (c *Config) HasCertificateFile() bool { return c.TLSCert != "" }

// Reloaded returns c with all settings of next that a running node can change.
func (c Config) Reloaded(next Config) Config {
	c.Registration, c.UserRate = next.Registration, next.UserRate
	c.JWTSecret, c.JWKS, c.JWTIssuer, c.JWTAudience = next.JWTSecret, next.JWKS, next.JWTIssuer, next.JWTAudience
	c.MaxUserConnections, c.MaxAddressConnections = next.MaxUserConnections, next.MaxAddressConnections
	c.TrustedProxies, c.CORSOrigins, c.AccessLog = next.TrustedProxies, next.CORSOrigins, next.AccessLog
	c.LogFormat, c.LogLevel = next.LogFormat, next.LogLevel
	if c.HasCertificateFile() && next.HasCertificateFile() { // otherwise a listener would have to start or stop using TLS
		c.TLSCert, c.TLSKey = next.TLSCert, next.TLSKey
	}
	return c
}

// LiveSettings lists the settings that a running node can change, for --help.
func LiveSettings() string {
	var names []string
	for i := range Settings {
		if Settings[i].Live {
			names = append(names, Settings[i].Name)
		}
	}
	return strings.Join(names, ", ")
}

// change is a setting whose text differs from the one in use.
type change struct {
	Name    string
	Was, Is string // without secrets
	Waits   bool   // needs a restart
}

// Update returns the settings whose text has changed, and stores the new text of those that
// a running node can change. byFile says whether its certificate is in a file.
func (t Texts) Update(written Texts, byFile bool) (changes []change) {
	for i := range Settings {
		s := &Settings[i]
		before, after := t[s.Name], written[s.Name]
		if before == after {
			continue
		}
		waits := !s.Live || s.tls && byFile != (after != "")
		if !waits {
			t[s.Name] = after
		}
		changes = append(changes, change{s.Name, s.shown(before), s.shown(after), waits})
	}
	return changes
}
