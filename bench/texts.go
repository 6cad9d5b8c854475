package bench

import (
	"bytes"
	"sync"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/bench/corpus"
)

const (
	roomClasses = 100      // the corpus gives rooms that are this far apart the same language
	textBytes   = 16 << 20 // of all rooms together, at most
	longestWord = 32       // bytes; Chinese has no spaces to cut at
)

// texts is running text for each class of rooms, made before a load starts. Bodies are excerpts of it.
type texts [][]byte

// written holds the text that has been made so far, for all runs of a process. It only grows.
var written struct {
	sync.Mutex
	corpus *corpus.Corpus
	texts  [roomClasses][]byte
}

// textsFor returns as much text as the load posts, up to textBytes.
func textsFor(cfg Config) texts {
	if cfg.Body == 0 {
		return nil
	}
	written.Lock()
	defer written.Unlock()
	if written.corpus == nil {
		written.corpus = corpus.New(corpusSeed)
	}
	t := make(texts, min(cfg.Rooms, roomClasses))
	posts := cfg.Rate*(cfg.Warmup+cfg.Duration).Seconds() + float64(cfg.Messages*cfg.Rooms)
	size := int(min(posts*float64(cfg.Body), textBytes))/len(t) + 2*(cfg.Body+longestWord)
	for room := range t {
		text := written.texts[room]
		for len(text) < size {
			text = append(append(text, written.corpus.Text(room)...), ". "...)
		}
		written.texts[room], t[room] = text, text[:size]
	}
	return t
}

// appendBody appends a body of exactly size bytes: the mark, whole words in the room's
// language, and dots for the rest. None of it needs an escape in JSON.
func (t texts) appendBody(p []byte, m mark, room, size int) []byte {
	end := len(p) + size
	p = m.append(p)
	text := t[room%len(t)]
	scattered := (uint64(m.sender)<<32 | uint64(m.number)) * 0x9E3779B97F4A7C15 // Fibonacci hashing
	from := longestWord + int(scattered>>24%uint64(len(text)-size-longestWord))
	text = text[wordStart(text, from):]
	p = append(p, text[:wordStart(text, end-len(p))]...)
	if p[len(p)-1] == ' ' {
		p = p[:len(p)-1]
	}
	for len(p) < end {
		p = append(p, '.')
	}
	return p
}

// wordStart returns the start of the word at i, or of the character if the word is too long.
func wordStart(text []byte, i int) int {
	from := max(0, i-longestWord)
	if space := bytes.LastIndexByte(text[from:i], ' '); space >= 0 {
		return from + space + 1
	}
	for !utf8.RuneStart(text[i]) {
		i--
	}
	return i
}
