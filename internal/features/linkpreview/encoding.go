package linkpreview

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"io"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/net/html"
	"golang.org/x/net/html/charset"
	"golang.org/x/text/encoding/charmap"
)

// decompressed undoes gzip, which some sites send although the request does not accept it. The caller limits
// what it reads.
func decompressed(body io.Reader) (io.Reader, error) {
	const signature = "\x1f\x8b\x08" // RFC 1952, section 2.3.1
	in := bufio.NewReader(body)
	if start, _ := in.Peek(len(signature)); string(start) != signature {
		return in, nil
	}
	return gzip.NewReader(io.LimitReader(in, maxAnimation)) // empty blocks produce nothing
}

// decode converts a page to UTF-8 from the encoding that its Content-Type or its first KiB declares.
// A page that declares none is UTF-8, where package charset would assume Windows-1252.
func decode(body []byte, contentType string) io.Reader {
	declared, _, _ := charset.DetermineEncoding(body, contentType)
	if declared == charmap.Windows1252 { // a declared one has another type
		return bytes.NewReader(body)
	}
	return declared.NewDecoder().Reader(bytes.NewReader(body))
}

// readable returns "" for a text that was not valid in its page's encoding.
func readable(text string) string {
	if strings.ContainsRune(text, utf8.RuneError) {
		return ""
	}
	return text
}

var entity = regexp.MustCompile(`&#?\w{1,32};`)

// unescapeAgain decodes the entities that a site has encoded twice. It needs their semicolon, so ?a&copy=1 stays.
func unescapeAgain(text string) string { return entity.ReplaceAllStringFunc(text, html.UnescapeString) }
