package slack

import (
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
	"golang.org/x/text/unicode/norm"
)

// codePages are those in which Windows writes the names in a zip, without saying which.
var codePages = []encoding.Encoding{
	charmap.CodePage850, charmap.CodePage852, charmap.CodePage862, charmap.CodePage866, charmap.Windows874,
	japanese.ShiftJIS, simplifiedchinese.GBK, korean.EUCKR, traditionalchinese.Big5,
}

// Unreadable is the reason for the messages of a room whose folder is not recognised.
const Unreadable = "is in a folder whose name has an unknown encoding"

func isASCII(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf })
}

// spelling returns the folded name of a folder. If no room has that, the code page counts in which exactly one
// room has it.
func spelling(name string, claims map[string][]claim) string {
	if claims[folded(name)] != nil || isASCII(name) {
		return folded(name)
	}
	var found []string
	try := func(text string, err error) {
		if key := folded(text); err == nil && utf8.ValidString(text) && claims[key] != nil && !slices.Contains(found, key) {
			found = append(found, key)
		}
	}
	composed := norm.NFC.String(name)
	original, lossy := charmap.CodePage437.NewEncoder().String(composed) // as package archive has decoded it
	for _, page := range codePages {
		if lossy == nil {
			try(page.NewDecoder().String(original))
		}
		try(page.NewDecoder().String(name))     // the bytes happen to be valid UTF-8
		try(page.NewEncoder().String(composed)) // Windows has unpacked UTF-8 as this code page
	}
	if len(found) == 1 {
		return found[0]
	}
	return folded(name)
}

// reportUnreadable marks the folders that probably belong to a room which has none. folders counts them by spelling.
func (w *workspace) reportUnreadable(claims map[string][]claim, folders map[string]int) {
	if !slices.ContainsFunc(w.rooms, func(r *room) bool { return !isASCII(r.Name) && folders[folded(r.Name)]+folders[folded(r.Key)] == 0 }) {
		return
	}
	for _, f := range w.folders {
		// Slack puts the comments on a canvas into FC:id:title.
		if name := path.Base(f.name); claims[f.spelling] == nil && !isASCII(name) && !strings.HasPrefix(name, "FC") {
			f.heldBack = Unreadable
		}
	}
}
