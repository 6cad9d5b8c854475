package markdown

import "strings"

// maxName is the most characters of a mentioned name: those of a username, and of its suffix.
const maxName = 64 + 16

// role says what a token does.
type role uint8

const (
	whole    role = iota // it is a node: code, a mention, or an address
	hidden               // it is a backslash that is not shown
	unpaired             // it could begin a node, and is text until a later token ends that
	opening
	closing
)

// token is the markup in a range of a text. What lies between tokens is text.
type token struct {
	role       role
	kind       Kind
	start, end int
	link       *target // of an address in < >, and of the closing token of a link
}

// scanner finds the tokens of a text in one pass. An opening mark waits on a stack. Its closing mark removes it
// with all marks above it, so each is examined at most twice.
//
// A method that is named for some markup is called at its first byte, and returns where scanning continues.
type scanner struct {
	text   string
	quoted bool // it mentions nobody
	tokens []token

	waiting  []opener
	counts   [markCount]int // of waiting
	brackets []int          // the indexes in waiting that may still begin a link

	ticks      []tickRun // filled at the first backtick
	nextTick   int       // the first of ticks that has not been passed
	secondHalf int       // where the escape begins that ends a pair; 0 if there is none
	eyes       [3]eyes   // for *, _ and ~
}

// opener is a mark that waits for its pair.
type opener struct {
	mark  mark
	token int
}

// scan finds the tokens that begin before an index.
func (s *scanner) scan(end int) {
	for at := 0; at < end; {
		switch s.text[at] {
		case '\\':
			at = s.escape(at)
		case '`':
			at = s.code(at)
		case '@':
			at = s.mention(at)
		case '*', '_', '~', '|':
			at = s.delimiters(at)
		case '[':
			s.brackets = append(s.brackets, len(s.waiting))
			at = s.open(bracket, at)
		case ']':
			at = s.linkEnd(at)
		case '<':
			at = s.angled(at)
		case 'h', 'H', 'm', 'M', 't', 'T', 'w', 'W':
			at = s.address(at)
		default:
			at++
		}
	}
}

// add appends a token, and returns its end.
func (s *scanner) add(t token) int {
	s.tokens = append(s.tokens, t)
	return t.end
}

// open adds a mark that waits for its pair, and returns its end.
func (s *scanner) open(m mark, at int) int {
	s.waiting = append(s.waiting, opener{m, len(s.tokens)})
	s.counts[m]++
	return s.add(token{role: unpaired, kind: marks[m].kind, start: at, end: at + marks[m].length})
}

// pair makes the mark at an index of waiting an opening one. Those above it remain text.
func (s *scanner) pair(index int) {
	s.tokens[s.waiting[index].token].role = opening
	for _, o := range s.waiting[index:] {
		s.counts[o.mark]--
	}
	s.waiting = s.waiting[:index]
	for len(s.brackets) > 0 && s.brackets[len(s.brackets)-1] >= index {
		s.brackets = s.brackets[:len(s.brackets)-1]
	}
}

func (s *scanner) code(at int) int {
	if s.ticks == nil {
		s.ticks = backticks(s.text)
	}
	for s.ticks[s.nextTick].end() <= at {
		s.nextTick++
	}
	open := s.ticks[s.nextTick]
	if open.partner == 0 {
		return open.end()
	}
	partner := s.ticks[open.partner]
	if isBlank(s.text[open.end():partner.start]) {
		return open.end()
	}
	return s.add(token{kind: Code, start: open.start, end: partner.end()})
}

func (s *scanner) mention(at int) int {
	// In an e-mail address, the @ follows a letter or digit, and perhaps marks that names have.
	if s.quoted || isAlphanumeric(last(strings.TrimRight(s.text[:at], "_~-"))) {
		return at + 1
	}
	name := s.text[at+1 : min(at+1+maxName, len(s.text))]
	name = strings.TrimRight(name[:prefixLen(name, isNameChar)], "._~-")
	if name == "" {
		return at + 1
	}
	return s.add(token{kind: Mention, start: at, end: at + 1 + len(name)})
}

// address takes what is written like an address. It has no markup, even if it turns out to be no link.
func (s *scanner) address(at int) int {
	if at > 0 && isWord(rune(s.text[at-1])) {
		return at + 1
	}
	typed := bareAddress(s.text[at:])
	if typed == "" {
		return at + 1
	}
	return s.add(token{kind: Link, start: at, end: at + len(typed)})
}

func (s *scanner) angled(at int) int {
	to, length := angledAddress(s.text[at:])
	if length == 0 {
		return at + 1
	}
	return s.add(token{kind: Link, start: at, end: at + length, link: to})
}

func (s *scanner) linkEnd(at int) int {
	if len(s.brackets) == 0 {
		return at + 1
	}
	index := s.brackets[len(s.brackets)-1]
	s.brackets = s.brackets[:len(s.brackets)-1]
	label := s.text[s.tokens[s.waiting[index].token].end:at]
	if isBlank(label) {
		return at + 1
	}
	to, length := destination(s.text[at+1:])
	if length == 0 {
		return at + 1
	}
	s.pair(index)
	s.brackets = s.brackets[:0] // links do not nest
	return s.add(token{role: closing, kind: Link, start: at, end: at + 1 + length, link: to})
}
