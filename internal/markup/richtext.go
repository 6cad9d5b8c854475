package markup

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// deepestList is the deepest indent of a list that the page shows as one.
const deepestList = 3

// richText converts a rich_text block: sections, lists, code and quotes, each with spans of text.
func (c converter) richText(block object) string {
	var out strings.Builder
	var inList bool
	for _, e := range block.list("elements") {
		var text string
		switch e.text("type") {
		case "rich_text_list":
			text = c.richList(e)
		case "rich_text_preformatted":
			text = fenced(strings.Join(each(e.list("elements"), func(s object) string { return cmp.Or(s.text("text"), s.text("url")) }), ""))
		case "rich_text_quote":
			text = quoted(c.spans(e))
		default:
			text = c.spans(e)
		}
		if isBlank(text) {
			continue
		}
		wasList := inList // Slack writes a nested list as the next element
		if inList = e.text("type") == "rich_text_list"; out.Len() > 0 && !(wasList && inList) {
			out.WriteByte('\n')
		}
		out.WriteString(strings.Trim(text, "\n") + "\n")
	}
	return strings.TrimSuffix(out.String(), "\n")
}

func (c converter) richList(list object) string {
	indent := strings.Repeat("   ", min(list.number("indent"), deepestList))
	var lines []string
	for i, item := range list.list("elements") {
		mark := "- "
		if list.text("style") == "ordered" {
			mark = strconv.Itoa(list.number("offset")+i+1) + ". "
		}
		if text := strings.TrimSpace(c.spans(item)); text != "" {
			lines = append(lines, indent+mark+strings.ReplaceAll(text, "\n", "\n   "+indent))
		}
	}
	return strings.Join(lines, "\n")
}

// marks are the styles of a span, the innermost first.
var marks = []struct{ style, mark string }{{"strike", "~~"}, {"italic", "_"}, {"bold", "**"}}

// spans converts the spans of a section. Neighbours of one style share their marks, because
// **a****b** would stay text.
func (c converter) spans(section object) string {
	list := section.list("elements")
	texts := each(list, c.span)
	for i := 1; i < len(list); i++ {
		for _, m := range slices.Backward(marks) {
			before, ends := strings.CutSuffix(texts[i-1], m.mark)
			after, begins := strings.CutPrefix(texts[i], m.mark)
			if ends && begins && list[i-1].object("style")[m.style] == true && list[i].object("style")[m.style] == true {
				texts[i-1], texts[i] = before, after
			}
		}
	}
	return strings.Join(texts, "")
}

func (c converter) span(s object) string {
	style, text := s.object("style"), s.text("text")
	switch s.text("type") {
	case "link":
		text = link(cmp.Or(literal(text), s.text("url")), s.text("url"))
	case "emoji":
		text = cmp.Or(codePoints(s.text("unicode")), emoji(":"+s.text("name")+":"))
	case "broadcast":
		text = broadcasts[s.text("range")]
	case "user":
		text = c.reference("@", s.text("user_id"), "")
	case "usergroup":
		text = "@" + s.text("usergroup_id")
	case "channel":
		text = c.reference("#", s.text("channel_id"), "")
	case "date":
		text = cmp.Or(literal(s.text("fallback")), time.Unix(int64(s.number("timestamp")), 0).UTC().Format(timeLayout))
	case "color":
		text = literal(s.text("value"))
	default:
		if style["code"] == true {
			text = code(text)
		} else {
			text = literal(text)
		}
	}
	for _, m := range marks {
		if style[m.style] == true {
			text = emphasised(m.mark, text)
		}
	}
	return text
}

// codePoints reads an emoji such as 1f44d-1f3fb.
func codePoints(hex string) string {
	var runes []rune
	for part := range strings.SplitSeq(hex, "-") {
		r, err := strconv.ParseInt(part, 16, 32)
		if err != nil || r > unicode.MaxRune || unicode.Is(unicode.Noncharacter_Code_Point, rune(r)) {
			return ""
		}
		runes = append(runes, rune(r))
	}
	return string(runes)
}
