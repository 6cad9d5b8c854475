package markdown

import (
	"cmp"
	"html/template"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/internal/text/shortcodes"
)

// Options says how HTML shows names. The zero value shows them as typed. A function that is nil or returns
// false changes nothing. None is called for code.
type Options struct {
	// Mention resolves a name in lower case, without its @.
	Mention func(name string) (Ref, bool)

	// Room resolves the name or one-word title of a room, in lower case and without its #.
	Room func(name string) (Ref, bool)

	// Emoji resolves a custom emoji, which wins over a standard one. Href is the address of its image.
	Emoji func(name string) (Ref, bool)

	// Link replaces a link, such as one to a message. Without an Href, only its label remains. Text replaces a
	// label that is only the address.
	Link func(href string) (Ref, bool)

	// MaskSpoilers writes SpoilerMask instead of spoilers, for readers without a style sheet.
	MaskSpoilers bool
}

// Ref is how a name or link is shown. Both fields are escaped.
type Ref struct {
	Text string // with its @ or #; empty for the text as typed
	Href string // optional. It is dropped unless it is relative, or a link in a message could have it
}

// HTML returns a body as a sequence of block elements, with the classes of the web client where it has one.
//
// The result has no script, style or id, and the body's text is always escaped. It is also well-formed XML. Its
// length is linear in that of the body, but up to 64 times as much.
//
// The page's style sheet must hide the child of a .spoiler that does not have the focus. It should also style
// .align-center and .align-end in tables, li.paren for a number such as "7)", and li.task.
func HTML(body string, o Options) template.HTML {
	w := htmlWriter{options: o}
	w.out.Grow(len(body) + len(body)/4 + 32)
	for _, b := range Parse(body) {
		w.block(b)
	}
	return template.HTML(w.out.String())
}

// literal is markup of this file. Only a constant converts to it implicitly, so the compiler keeps text out.
type literal string

type htmlWriter struct {
	options   Options
	out       strings.Builder
	inLink    bool
	inSpoiler bool
}

func (w *htmlWriter) markup(s literal) { w.out.WriteString(string(s)) }

// escape writes text for an element or an attribute. It replaces the characters that XML forbids.
func (w *htmlWriter) escape(text string) {
	for _, r := range text {
		switch {
		case r == '&':
			w.markup("&amp;")
		case r == '<':
			w.markup("&lt;")
		case r == '>':
			w.markup("&gt;")
		case r == '"':
			w.markup("&#34;")
		case r == '\r':
			w.markup(" ")
		case r < ' ' && r != '\t' && r != '\n', r == 0xFFFE, r == 0xFFFF:
			w.out.WriteRune(utf8.RuneError)
		default:
			w.out.WriteRune(r)
		}
	}
}

func (w *htmlWriter) attribute(name literal, value string) {
	w.markup(" " + name + `="`)
	w.escape(value)
	w.markup(`"`)
}

func (w *htmlWriter) block(b Block) {
	switch b.Kind {
	case Paragraph:
		w.element(`<p dir="auto">`, b.Inlines, "</p>")
	case Heading: // not h1 to h6: a message is no section of the page
		w.markup(`<p dir="auto" class="body-heading"`)
		w.attribute("data-level", string(rune('0'+b.Level)))
		w.element("><strong>", b.Inlines, "</strong></p>")
	case Rule:
		w.markup("<hr/>")
	case Code:
		w.markup(`<pre dir="ltr" tabindex="0"`)
		if b.Language != "" {
			w.attribute("data-language", b.Language)
		}
		w.markup("><code>")
		w.escape(b.Text)
		w.markup("</code></pre>")
	case Quote:
		w.markup(`<blockquote dir="auto">`)
		w.nested("", b.Blocks)
		w.markup("</blockquote>")
	case List:
		w.list(b)
	case Table:
		w.table(b)
	}
}

// nested writes the blocks of a quote or item. dir="auto" skips children that have a dir, so the first paragraph
// has none: it decides on which side the bar or bullet is.
func (w *htmlWriter) nested(checkbox string, blocks []Block) {
	leadingParagraph := len(blocks) > 0 && blocks[0].Kind == Paragraph
	if leadingParagraph {
		w.markup("<p>")
	}
	if checkbox != "" {
		w.markup(`<span class="checkbox">`)
		w.escape(checkbox)
		w.markup("</span> ")
	}
	if leadingParagraph {
		w.inlines(blocks[0].Inlines)
		w.markup("</p>")
		blocks = blocks[1:]
	}
	for _, b := range blocks {
		w.block(b)
	}
}

func (w *htmlWriter) list(b Block) {
	var name literal = "ul"
	if b.Ordered {
		name = "ol"
	}
	w.markup("<" + name + ` dir="auto">`)
	for _, item := range b.Items {
		w.markup("<li")
		if b.Ordered {
			w.attribute("value", strings.TrimRight(item.Mark, ".)"))
		}
		var classes []string
		if strings.HasSuffix(item.Mark, ")") {
			classes = append(classes, "paren")
		}
		if item.Task {
			classes = append(classes, "task")
		}
		if len(classes) > 0 {
			w.attribute("class", strings.Join(classes, " "))
		}
		w.markup(">")
		w.nested(item.Checkbox(), item.Blocks)
		w.markup("</li>")
	}
	w.markup("</" + name + ">")
}

// table writes a table in an element that can scroll, and that the keyboard can therefore reach.
func (w *htmlWriter) table(b Block) {
	w.markup(`<div class="body-table" dir="auto" tabindex="0"><table><thead>`)
	w.row("th", b.Rows[0], b.Align)
	w.markup("</thead><tbody>")
	for _, row := range b.Rows[1:] {
		w.row("td", row, b.Align)
	}
	w.markup("</tbody></table></div>")
}

func (w *htmlWriter) row(name literal, cells [][]Inline, align []string) {
	w.markup("<tr>")
	for i, cell := range cells {
		if len(cell) == 0 { // an empty header would name its column
			w.markup("<td></td>")
			continue
		}
		w.markup("<" + name)
		if i < len(align) && align[i] != "" {
			w.attribute("class", "align-"+align[i])
		}
		w.element(">", cell, "</"+name+">")
	}
	w.markup("</tr>")
}

func (w *htmlWriter) element(start literal, children []Inline, end literal) {
	w.markup(start)
	w.inlines(children)
	w.markup(end)
}

func (w *htmlWriter) inlines(nodes []Inline) {
	for _, n := range nodes {
		w.inline(n)
	}
}

func (w *htmlWriter) inline(n Inline) {
	switch n.Kind {
	case Text:
		w.text(n.Text)
	case Code:
		w.markup(`<code dir="ltr">`)
		w.escape(n.Text)
		w.markup("</code>")
	case Mention:
		w.name("mention", w.options.Mention, mentionName(n.Text), n.Text)
	case Link:
		w.link(n)
	case Strong:
		w.element("<strong>", n.Children, "</strong>")
	case Emphasis:
		w.element("<em>", n.Children, "</em>")
	case Strike:
		w.element("<s>", n.Children, "</s>")
	case Spoiler:
		w.spoiler(n.Children)
	}
}

// spoiler writes an element that takes the focus when it is tapped. One tap reveals the spoilers within it too.
func (w *htmlWriter) spoiler(children []Inline) {
	switch {
	case w.options.MaskSpoilers:
		w.markup(SpoilerMask)
	case w.inSpoiler:
		w.inlines(children)
	default:
		w.inSpoiler = true
		w.element(`<span class="spoiler" tabindex="0"><span>`, children, "</span></span>")
		w.inSpoiler = false
	}
}

func hasSpoiler(n Inline) bool {
	return n.Kind == Spoiler || slices.ContainsFunc(n.Children, hasSpoiler)
}

func (w *htmlWriter) link(n Inline) {
	if !w.options.MaskSpoilers && !w.inSpoiler && hasSpoiler(n) {
		// Without a script, the tap that reveals a label would also follow its link. So the whole link is hidden.
		w.spoiler([]Inline{n})
		return
	}
	ref, replaced := resolve(w.options.Link, n.Href)
	if replaced && ref.Href == "" {
		w.label(n, ref.Text)
		return
	}
	w.markup("<a")
	if replaced {
		w.attribute("href", ref.Href)
	} else {
		w.attribute("href", n.Href)
		w.attribute("title", strings.TrimPrefix(n.Title+"\n"+n.Href, "\n")) // a label may pose as another address
		w.attribute("rel", "nofollow ugc noopener")
	}
	w.markup(">")
	w.label(n, ref.Text)
	w.markup("</a>")
}

// label writes the label of a link. A text that is not empty replaces one that is only the address.
func (w *htmlWriter) label(link Inline, forAddress string) {
	if len(link.Children) == 1 && link.Children[0].Kind == Text && link.Children[0].Text == link.Text {
		w.escape(cmp.Or(forAddress, link.Text))
		return
	}
	w.inLink = true
	w.inlines(link.Children)
	w.inLink = false
}

// text writes a Text node with its rooms and emoji.
func (w *htmlWriter) text(text string) {
	done := 0
	for ref := range references(text) {
		w.lines(text[done:ref.start])
		done = ref.end
		typed := text[ref.start:ref.end]
		if typed[0] == '#' {
			w.name("room-link", w.options.Room, ref.name, typed)
		} else {
			w.emoji(ref.name, typed)
		}
	}
	w.lines(text[done:])
}

// lines writes text with an element for each line break, because a feed reader has no style sheet.
func (w *htmlWriter) lines(text string) {
	for line := range strings.Lines(text) {
		line, broken := strings.CutSuffix(line, "\n")
		w.escape(line)
		if broken {
			w.markup("<br/>")
		}
	}
}

// name writes a mention or a room.
func (w *htmlWriter) name(class string, lookup func(string) (Ref, bool), name, typed string) {
	ref, ok := resolve(lookup, name)
	if !ok {
		w.escape(typed)
		return
	}
	var element literal = "span"
	if ref.Href != "" && !w.inLink {
		element = "a"
	}
	w.markup("<" + element)
	w.attribute("class", class)
	if element == "a" {
		w.attribute("href", ref.Href)
	}
	w.markup(">")
	w.escape(cmp.Or(ref.Text, typed))
	w.markup("</" + element + ">")
}

func (w *htmlWriter) emoji(name, typed string) {
	ref, custom := resolve(w.options.Emoji, name)
	if !custom {
		ref.Text, _ = shortcodes.Emoji(name)
	}
	if ref.Href == "" {
		w.escape(cmp.Or(ref.Text, typed))
		return
	}
	w.markup(`<img class="emoji"`)
	w.attribute("src", ref.Href)
	w.attribute("alt", typed)
	w.attribute("title", typed)
	w.markup(` height="20"/>`)
}

// resolve calls a function of Options, and drops an Href that is not safe.
func resolve(lookup func(string) (Ref, bool), key string) (Ref, bool) {
	if lookup == nil {
		return Ref{}, false
	}
	ref, ok := lookup(key)
	if !ok {
		return Ref{}, false
	}
	if isRelative(ref.Href) {
		return ref, true
	}
	href, safe := safeHref(ref.Href)
	if !safe {
		return Ref{Text: ref.Text}, true
	}
	return Ref{Text: ref.Text, Href: href}, true
}

// isRelative reports whether a browser finds neither a scheme nor a host in an address. It ignores leading spaces
// and some control characters, and reads a backslash as a slash.
func isRelative(href string) bool {
	if strings.HasPrefix(href, " ") || strings.HasPrefix(href, "//") {
		return false
	}
	if strings.Contains(href, `\`) || strings.ContainsFunc(href, unicode.IsControl) {
		return false
	}
	i := strings.IndexAny(href, ":/?#")
	return i < 0 || href[i] != ':'
}
