package markup

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// inDiscord matches what https://discord.com/developers/docs/reference#message-formatting adds to Markdown,
// escapes, and the addresses within which all that means nothing.
var inDiscord = newPattern(`h<\@`, `https?://[^\s<>]+|<(?:@[!&]?|#)\d+>|<a?:\w+:\d+>|<t:\d{1,11}(?::\w)?>|\\[*_~|>#.:\\-]|@`)

var (
	quoteToEnd = regexp.MustCompile(`(?m)^>>> `)
	subtext    = regexp.MustCompile(`(?m)^-# `)
)

// Discord converts a message and its embeds. DiscordChatExporter writes a mention as @ and a nickname, so
// mentioned has the ids of the message's people by nickname.
func Discord(text string, embeds []any, mentioned map[string]string, names Names) string {
	text = printable(paragraphs(append([]string{text}, each(objects(embeds), embed)...)...))
	var out strings.Builder
	for prose, code := range splitCode(text) {
		if strings.Contains(prose, "-# ") {
			prose = subtext.ReplaceAllString(prose, "")
		}
		done := 0
		for start, end := range inDiscord.matches(prose) {
			if start < done { // within a nickname
				continue
			}
			converted := discordConstruct(prose[start:end], names)
			if before, _ := utf8.DecodeLastRuneInString(prose[:start]); converted == "@" && !isAlphanumeric(before) {
				if nickname := nicknameAt(prose[end:], mentioned); nickname != "" {
					converted, end = converter{names: names}.reference("@", mentioned[nickname], nickname), end+len(nickname)
				}
			}
			out.WriteString(prose[done:start] + converted)
			done = end
		}
		out.WriteString(prose[done:] + code)
	}
	return withLongQuote(out.String())
}

// withLongQuote converts >>>, which quotes the rest of a message.
func withLongQuote(text string) string {
	if !strings.Contains(text, ">>> ") {
		return text
	}
	done := 0
	for prose, code := range splitCode(text) {
		if at := quoteToEnd.FindStringIndex(prose); at != nil && (at[0] > 0 || done == 0) {
			return text[:done+at[0]] + quoted(text[done+at[1]:])
		}
		done += len(prose) + len(code)
	}
	return text
}

// nicknameAt returns the longest nickname with which a text begins.
func nicknameAt(text string, mentioned map[string]string) string {
	const maxNickname = 32 * utf8.UTFMax
	for n := min(len(text), maxNickname); n > 0 && len(mentioned) > 0; n-- {
		if after, _ := utf8.DecodeRuneInString(text[n:]); !isAlphanumeric(after) && mentioned[text[:n]] != "" {
			return text[:n]
		}
	}
	return ""
}

func discordConstruct(text string, names Names) string {
	if text[0] == '\\' {
		return gap + text[1:] + gap
	}
	if text[0] != '<' {
		return text
	}
	switch parts := strings.Split(text[1:len(text)-1], ":"); {
	case parts[0] == "t":
		seconds, _ := strconv.ParseInt(parts[1], 10, 64)
		return time.Unix(seconds, 0).UTC().Format(timeLayout)
	case len(parts) > 1:
		return ":" + parts[1] + ":"
	case text[2] == '&':
		return "@role"
	default:
		return converter{names: names}.reference(text[1:2], strings.TrimLeft(parts[0], "@!#"), "unknown")
	}
}

func embed(e object) string {
	fields := each(e.list("fields"), func(f object) string { return field(oneLine(f.text("name")), f.text("value")) })
	title := bold(link(oneLine(e.text("title")), e.text("url")))
	image := button("Image", cmp.Or(e.object("image").text("canonicalUrl"), e.object("image").text("url")))
	return paragraphs(join("\n", e.object("author").text("name"), title, e.text("description")), join("\n", fields...), image, e.object("footer").text("text"))
}
