package markup

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// In Discord, double marks count anywhere: within a word, next to a space, and across paragraphs. On the page they
// do not, so this file pairs them by Discord's rules, and writes the result as spans.

// token is a piece of a message of Discord.
type token struct {
	span
	paired bool   // its text is a mark that begins or ends a style
	block  string // Markdown that stands outside all marks: the start of a line, or a block of code
}

const (
	spoilerMark = "||"
	joiner      = "\u2060" // has no width but, unlike a gap, is no space
)

// emphasis adds a part of a text that has no other markup.
func (p *discordParser) emphasis(text string, from, to int) {
	for from < to {
		plain := strings.IndexAny(text[from:to], "*_~|")
		if plain < 0 {
			p.add(span{text: text[from:to]})
			return
		}
		start := from + plain
		p.add(span{text: text[from:start]})
		from = to - len(strings.TrimLeft(text[start:to], text[start:start+1]))
		before, _ := utf8.DecodeLastRuneInString(text[:start])
		after, _ := utf8.DecodeRuneInString(text[from:])
		p.marks(before, text[start:from], after)
	}
}

// marks adds a run of one character.
func (p *discordParser) marks(before rune, run string, after rune) {
	for first := len(p.tokens); run != ""; {
		mark := run[:min(2, len(run))]
		opens, closes := len(mark) == 2, len(mark) == 2
		switch run = run[len(mark):]; mark {
		case "*":
			opens, closes = !unicode.IsSpace(after), !unicode.IsSpace(before)
		case "_":
			opens, closes = !inWord(before), !inWord(after)
		}
		t := token{span: span{text: mark}}
		if opener, waits := p.open[mark]; waits && closes && opener < first {
			t.paired, p.tokens[opener].paired = true, true
			delete(p.open, mark)
		} else if opens {
			p.open[mark] = len(p.tokens)
		}
		p.tokens = append(p.tokens, t)
	}
}

func writeTokens(tokens []token) string {
	var out strings.Builder
	var pending []span
	within := map[string]bool{}
	flush := func() {
		text := writeSpans(pending)
		if pending = nil; within[spoilerMark] {
			text = strings.Join(each(strings.Split(text, "\n"), spoiler), "\n")
		}
		last, _ := utf8.DecodeLastRuneInString(out.String())
		next, _ := utf8.DecodeRuneInString(text)
		mayBeginBlock := strings.ContainsRune("#>-*.)]", last)
		if text != "" && !unicode.IsSpace(last) && (!unicode.IsSpace(next) || mayBeginBlock) {
			out.WriteString(gap)
		}
		out.WriteString(text)
	}
	for _, t := range tokens {
		switch {
		case t.paired:
			if t.text == spoilerMark {
				flush()
			}
			within[t.text] = !within[t.text]
		case t.block != "" && !(t.code && within[spoilerMark]): // the page hides no blocks
			flush()
			out.WriteString(t.block)
		default:
			t.bold, t.italic, t.strike = within["**"] || within["__"], within["*"] || within["_"], within["~~"] // it has no underline
			if t.address != "" && t.style == (style{}) && !within[spoilerMark] {
				t.address, t.mention = "", true // as it was typed
			}
			if within[spoilerMark] && t.isText() {
				t.text = strings.ReplaceAll(t.text, "|", "|"+joiner)
			}
			pending = append(pending, t.span)
		}
	}
	flush()
	return out.String()
}

// spoiler hides one line of Markdown.
func spoiler(line string) string {
	words := strings.TrimSpace(line)
	if words == "" {
		return line
	}
	hidden := words
	if strings.Trim(words, gap+"|*_") != words {
		hidden = joiner + words + joiner
	}
	return strings.Replace(line, words, spoilerMark+hidden+spoilerMark, 1)
}
