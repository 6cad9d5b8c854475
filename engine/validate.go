package engine

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

const (
	maxName        = 64 // characters of a room's or user's name
	MaxDisplayName = 100
	maxNonce       = 64
	maxEmoji       = 64
	maxEmojis      = 50            // different emojis on one message
	maxOwnEmojis   = 20            // reactions to a message, after which a member can only join those of others
	maxMentions    = PresenceLimit // users named by one message; @room names all
	maxLookups     = 1000          // names in one message that are looked up; a body could hold thousands
)

// CheckName checks the name of a user or room: 1 to 64 characters of a-z, 0-9, - _ and .,
// which do not look like an ID.
func CheckName(field, name string) error {
	if name == "" {
		return InvalidField(field, "required", field+" is missing")
	}
	if len(name) > maxName {
		return InvalidField(field, "too_long", fmt.Sprintf("%s may have at most %d characters", field, maxName))
	}
	for _, c := range []byte(name) {
		if (c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '-' && c != '_' && c != '.' {
			return InvalidField(field, "malformed", field+" may contain only a-z, 0-9, - _ and .")
		}
	}
	if _, err := ParseID(name); err == nil {
		return InvalidField(field, "malformed", field+" looks like an id; choose another")
	}
	if strings.Trim(name, ".") == "" {
		return InvalidField(field, "malformed", field+" must contain more than dots") // "." and ".." vanish from URLs
	}
	return nil
}

// inWords returns a field's name as messages for people write it.
func inWords(field string) string { return strings.ReplaceAll(field, "_", " ") }

// CheckText checks a text of one line: its length in characters, valid UTF-8, and no control
// characters.
func CheckText(field, s string, least, most int) error {
	switch {
	case len(s) < least:
		return InvalidField(field, "required", inWords(field)+" is missing")
	case utf8.RuneCountInString(s) > most:
		return InvalidField(field, "too_long", fmt.Sprintf("%s may have at most %d characters", inWords(field), most))
	case !utf8.ValidString(s) || strings.ContainsFunc(s, unicode.IsControl):
		return InvalidField(field, "malformed", inWords(field)+" must be plain UTF-8 text without control characters")
	}
	return nil
}

// checkBody checks the body of a message. It may be empty if the message has files.
func (e *Engine) checkBody(body string, withFiles bool) error {
	switch {
	case len(body) > e.cfg.MaxMessage:
		return &Error{Code: CodeTooLarge, Message: fmt.Sprintf("a message may have at most %d bytes", e.cfg.MaxMessage),
			Fields: []FieldError{{"body", "too_long"}}}
	case !utf8.ValidString(body):
		return InvalidField("body", "malformed", "body must be UTF-8")
	case !IsVisible(body) && !(withFiles && body == ""):
		return InvalidField("body", "required", "a message needs a body")
	}
	return nil
}

// IsVisible reports whether people see anything of a text.
func IsVisible(s string) bool {
	return strings.ContainsFunc(s, func(r rune) bool {
		return !unicode.IsSpace(r) && !unicode.In(r, unicode.Cc, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point) &&
			r != '\u2800' // a braille pattern without dots
	})
}

// checkEmoji checks the form of a reaction. Whether it is an emoji counts only for new ones:
// earlier versions accepted other texts, which people can still take back.
func checkEmoji(s string) error {
	if strings.ContainsFunc(s, unicode.IsSpace) || strings.Contains(s, "/") {
		return InvalidField("emoji", "malformed", "emoji must not contain spaces or a slash")
	}
	return CheckText("emoji", s, 1, maxEmoji)
}

// FirstError returns the first error of several checks.
func FirstError(errs ...error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}
