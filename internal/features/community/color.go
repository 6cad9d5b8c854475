package community

import (
	"regexp"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// hexColor also matches without the #, which a shell takes for a comment.
var hexColor = regexp.MustCompile(`^#?([0-9a-f]{3}|[0-9a-f]{6})$`)

// normalColor returns a color as #rrggbb. An empty text stays empty.
func normalColor(text string) (string, error) {
	text = strings.ToLower(strings.TrimSpace(text))
	if text == "" {
		return "", nil
	}
	match := hexColor.FindStringSubmatch(text)
	if match == nil {
		return "", engine.InvalidField(settingColor, "malformed", "color must be three or six hexadecimal digits, such as #0b6b57")
	}
	d := match[1]
	if len(d) == 3 {
		return string([]byte{'#', d[0], d[0], d[1], d[1], d[2], d[2]}), nil
	}
	return "#" + d, nil
}
