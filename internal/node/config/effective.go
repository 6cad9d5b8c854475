package config

import (
	"bytes"
	"fmt"
	"strconv"
)

// effectiveConfig is the text of all settings, which a backup keeps.
type effectiveConfig struct {
	file     []byte // the text of --config when the node started
	settings []byte // all settings except data and backup-key, including secrets, in the form of such a file
}

// add adds a setting. It quotes the text, unless the file must have a number.
func (r *effectiveConfig) add(s *setting, text string) {
	if s.Name == "data" { // a restored node has its own
		return
	}
	if s.Name == "backup-key" { // a backup to a directory is not encrypted, and must not open the other
		return
	}
	if s.recent && text == s.Fallback {
		return
	}
	if s.Shape != countShape {
		text = strconv.Quote(text)
	}
	r.settings = fmt.Appendf(r.settings, "%s: %s\n", s.Name, text)
}

// BackupFiles returns the files by which a backup keeps the configuration, by name.
func (c *Config) BackupFiles() map[string][]byte { return c.effective.files() }

func (r effectiveConfig) files() map[string][]byte {
	files := map[string][]byte{}
	if r.settings != nil {
		files["settings.yaml"] = bytes.Clone(r.settings)
	}
	if r.file != nil {
		files["file.yaml"] = bytes.Clone(r.file)
	}
	return files
}

// Format hides the secrets from every verb of package fmt.
func (r effectiveConfig) Format(s fmt.State, _ rune) { fmt.Fprint(s, "(effective config)") }
