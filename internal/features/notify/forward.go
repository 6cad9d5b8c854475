package notify

import (
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// SplitForward splits off a last line that is only a link to a message of the page. Without one, the
// comment is the whole body.
func SplitForward(body, pageURL string) (comment string, original engine.MessageRef, ok bool) {
	last := strings.LastIndexByte(body, '\n') + 1
	page, path, _ := strings.Cut(body[last:], "/#")
	if !strings.EqualFold(page, strings.TrimSuffix(pageURL, "/")) || len(strings.Fields(path)) != 1 {
		return body, original, false
	}
	links := engine.OutlineOf(&engine.Message{Body: body[last:]}).Links
	if len(links) != 1 || !strings.HasSuffix(path, links[0].Message.String()) {
		return body, original, false
	}
	return body[:last], links[0], true
}
