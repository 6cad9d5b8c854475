package api

import (
	"bytes"
	"maps"
	"net/http"
	"regexp"
	"strings"

	"golang.org/x/net/html"
)

// plainPath matches URL paths that need no quoting in a Link field.
var plainPath = regexp.MustCompile(`^/[A-Za-z0-9._/-]+$`)

// preloads returns the Link field (RFC 8288) with which browsers load the page's scripts
// and styles before they have read its tags. It names only files of this server.
func (found assets) preloads(page []byte) string {
	var links []string
	for z := html.NewTokenizer(bytes.NewReader(page)); ; {
		switch z.Next() {
		case html.ErrorToken: // the end, because any bytes are valid tokens
			return strings.Join(links, ", ")
		case html.StartTagToken, html.SelfClosingTagToken:
			target, how := preload(z.Token())
			if path := inRoot(target); found[path] != nil && plainPath.MatchString(path) {
				links = append(links, "<"+target+">; "+how)
			}
		}
	}
}

// inRoot returns the path of a reference in a page, which is always in the root folder.
func inRoot(reference string) string {
	if strings.HasPrefix(reference, "/") {
		return reference
	}
	return "/" + strings.TrimPrefix(reference, "./")
}

// preload returns the file that a tag loads, and how to preload it. A request in another
// mode than the tag's would be made twice, so it ignores tags with more attributes than the
// web client uses.
func preload(tag html.Token) (target, how string) {
	attributes := map[string]string{}
	for _, a := range tag.Attr {
		attributes[a.Key] = strings.TrimSpace(a.Val)
	}
	for _, mode := range []string{"crossorigin", "integrity", "referrerpolicy", "media", "disabled", "nomodule"} {
		if _, ok := attributes[mode]; ok {
			return "", ""
		}
	}
	switch _, deferred := attributes["defer"]; {
	case tag.Data == "link" && strings.EqualFold(attributes["rel"], "stylesheet"):
		return attributes["href"], "rel=preload; as=style"
	case tag.Data == "script" && strings.EqualFold(attributes["type"], "module"):
		return attributes["src"], "rel=modulepreload"
	case tag.Data == "script" && deferred && attributes["type"] == "":
		return attributes["src"], "rel=preload; as=script"
	}
	return "", ""
}

// takesHints reports whether 103 helps the client. Browsers use it when they open a page
// over HTTP/2 or later. Over HTTP/1.1, some proxies and clients take it for the answer.
func takesHints(r *http.Request) bool {
	return r.ProtoMajor >= 2 && r.Method == http.MethodGet && r.Header.Get("Sec-Fetch-Mode") == "navigate"
}

// hint sends 103 Early Hints (RFC 8297). It includes the policy, because browsers apply it
// to the files that they preload.
func hint(w http.ResponseWriter, links string) {
	h := w.Header()
	final := maps.Clone(h)
	clear(h)
	h.Set("Link", links)
	h.Set("Content-Security-Policy", pagePolicy)
	w.WriteHeader(http.StatusEarlyHints)
	clear(h)
	maps.Copy(h, final)
}
