package linkpreview

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/net/html"

	"github.com/klatch-chat/klatch/internal/feature"
)

// Limits in bytes.
const (
	maxPage        = 1 << 20 // the rest is not read
	maxImage       = 2 << 20
	maxTitle       = 200
	maxDescription = 400
	maxSite        = 80
)

// download is the beginning of a page or an image.
type download struct {
	url         *url.URL // after redirects
	contentType string
	body        []byte
	animation   *LinkAnimation
	source      source // of the animation
}

func (d download) isImage() bool { return strings.HasPrefix(d.contentType, "image/") }

const acceptImage = "image/jpeg, image/png, image/webp, image/gif"

func (f *fetcher) get(ctx context.Context, address, accept string) (d download, err error) {
	response, err := f.client.Get(ctx, address, func(u *url.URL) http.Header {
		d.url = u
		return http.Header{"Accept": {accept}}
	}, f.config.timeout)
	if err != nil {
		return d, err
	}
	defer response.Close()
	limit := int64(maxPage)
	switch d.contentType = strings.ToLower(response.Type); {
	case response.Status != http.StatusOK:
		return d, fmt.Errorf("status %d", response.Status)
	case d.isImage(), accept == acceptImage: // buckets often serve images as application/octet-stream
		limit = maxImage
	case !strings.Contains(d.contentType, "html"):
		return d, nil
	}
	body, err := decompressed(response)
	if err != nil {
		return d, err
	}
	d.body, _ = io.ReadAll(io.LimitReader(body, limit)) // a page that stalls may have sent its head
	d.animation, d.source = measureGIF(d.body, body)
	return d, nil
}

// maxRefreshes is how many meta refreshes a link may lead through.
const maxRefreshes = 3

// getPage follows meta refreshes like redirects, within the time of one request.
func (f *fetcher) getPage(ctx context.Context, link string) (download, pageHead, error) {
	ctx, cancel := context.WithTimeout(ctx, f.config.timeout)
	defer cancel()
	for range 1 + maxRefreshes {
		page, err := f.get(ctx, link, "text/html, application/xhtml+xml, image/*;q=0.8")
		if err != nil || page.isImage() {
			return page, pageHead{}, err
		}
		head := parsePage(page.body, page.contentType)
		next, err := page.url.Parse(head.refresh)
		if err != nil || *next == *page.url || next.User != nil || next.Scheme != "http" && next.Scheme != "https" || head.refresh == "" {
			return page, head, nil
		}
		link = next.String()
	}
	return download{}, pageHead{}, errors.New("too many meta refreshes")
}

// describe returns the preview of a link and its thumbnail. Without a title there is no preview.
func (f *fetcher) describe(ctx context.Context, link string) (p stored, thumbnail []byte, err error) {
	page, head, err := f.getPage(ctx, link)
	if err != nil {
		return p, nil, err
	}
	if page.isImage() {
		if thumbnail = f.thumbnail(ctx, page.body); thumbnail != nil {
			p.URL, p.Title = link, oneLine(path.Base(page.url.Path), maxTitle)
			p.Animation, p.Source = page.animation, page.source
		}
		return p, thumbnail, nil
	}
	p.LinkPreview = head.LinkPreview
	p.URL = link
	if address, err := page.url.Parse(head.image); err == nil && head.image != "" && p.Title != "" {
		if d, err := f.get(ctx, address.String(), acceptImage); err == nil {
			thumbnail = f.thumbnail(ctx, d.body)
			if d.source.URL = address.String(); thumbnail != nil && d.animation != nil && len(d.source.URL) <= maxSource {
				p.Animation, p.Source = d.animation, d.source
			}
		}
	}
	return p, thumbnail, nil
}

// pageHead is what a page says about itself. Its addresses may be relative.
type pageHead struct {
	LinkPreview
	image   string
	refresh string // where it leads, if it has no card of its own
}

// promptRefresh matches a meta refresh within ten seconds. A later one ends a session or reloads news.
var promptRefresh = regexp.MustCompile(`(?i)^(?:10|\d)(?:\.\d*)?[\s;,]+(?:url\s*=\s*)?["']?([^"'#]*)`)

// parsePage reads Open Graph (https://ogp.me), then Twitter's cards, then plain HTML.
func parsePage(body []byte, contentType string) (head pageHead) {
	var title string
	meta, afterSVG := map[string]string{}, false
	for z := html.NewTokenizer(decode(body, contentType)); z.Next() != html.ErrorToken; {
		switch t := z.Token(); {
		case t.Type != html.StartTagToken && t.Type != html.SelfClosingTagToken:
		case t.Data == "svg": // it has titles of its own
			afterSVG = true
		case t.Data == "title" && title == "" && !afterSVG && z.Next() == html.TextToken:
			title = readable(string(z.Text()))
		case t.Data == "meta" && strings.EqualFold(attribute(t, "http-equiv"), "refresh"):
			if m := promptRefresh.FindStringSubmatch(attribute(t, "content")); m != nil {
				head.refresh = cmp.Or(head.refresh, m[1])
			}
		case t.Data == "meta":
			name := strings.ToLower(cmp.Or(attribute(t, "property"), attribute(t, "name")))
			meta[name] = cmp.Or(meta[name], readable(attribute(t, "content")))
		}
	}
	if card := cmp.Or(meta["og:title"], meta["twitter:title"]); card != "" {
		title, head.refresh = card, ""
	}
	head.Title = oneLine(unescapeAgain(title), maxTitle)
	head.Description = oneLine(unescapeAgain(cmp.Or(meta["og:description"], meta["twitter:description"], meta["description"])), maxDescription)
	head.Site = oneLine(unescapeAgain(meta["og:site_name"]), maxSite)
	head.image = unescapeAgain(cmp.Or(meta["og:image"], meta["og:image:secure_url"], meta["og:image:url"], meta["twitter:image"], meta["twitter:image:src"]))
	return head
}

func attribute(t html.Token, name string) string {
	for _, a := range t.Attr {
		if a.Key == name {
			return strings.TrimSpace(a.Val)
		}
	}
	return ""
}

// oneLine shortens a text to limit bytes, without control characters.
func oneLine(text string, limit int) string {
	text = strings.Join(strings.FieldsFunc(feature.Clip(text, 16*limit), func(r rune) bool {
		return unicode.In(r, unicode.White_Space, unicode.Cc, unicode.Bidi_Control)
	}), " ")
	if len(text) > limit {
		return feature.Clip(text, limit-len("…")) + "…"
	}
	return text
}
