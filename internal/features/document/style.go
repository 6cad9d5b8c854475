package document

import (
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"regexp"
	"strings"
	"sync"
)

//go:embed style.css
var styleCSS string

var (
	cssComment = regexp.MustCompile(`(?s)/\*.*?\*/`)
	cssSpace   = strings.NewReplacer(" { ", "{", "; } ", "}", "; ", ";", ": ", ":", ", ", ",")
	hexColor   = regexp.MustCompile(`^#[0-9a-f]{6}$`)
)

// style is the content of a style element, and the source that allows it in a policy.
type style struct {
	css    string
	source string
}

func newStyle(css string) style {
	sum := sha256.Sum256([]byte(css))
	return style{css: css, source: "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"}
}

// baseStyle is style.css without comments and needless spaces, because every page has it.
var baseStyle = sync.OnceValue(func() style {
	words := strings.Fields(cssComment.ReplaceAllString(styleCSS, ""))
	return newStyle(cssSpace.Replace(strings.Join(words, " ")))
})

// stylesFor returns the styles of a page with a community's color.
func stylesFor(color string) []style {
	if !hexColor.MatchString(color) {
		return []style{baseStyle()}
	}
	return []style{baseStyle(), newStyle(":root{--brand:" + color + "}")}
}
