package api

import (
	"bytes"
	"image"
	"os"
	"path"
	"strconv"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv/nodetest"
)

func sampleImage(t *testing.T, name string) []byte {
	t.Helper()
	b, err := os.ReadFile("../../storage/files/picture/testdata/" + name)
	must(t, err)
	return b
}

// TestMetadataKept: the sender is told with both kinds of upload, and readers are not.
func TestMetadataKept(t *testing.T) {
	t.Parallel()
	ann := newFileNode(t).user(t, "ann")
	ann.room("lobby", false)
	const avi, unknown = "RIFF\x20\x00\x00\x00AVI LIST....", "\x01\x02\x03\x00"
	for _, c := range []struct {
		name, kind, content string
		kept                bool
	}{
		{"a.bin", "", avi, true},
		{"a.jpg", "", string(sampleImage(t, "phone.jpg")[:300]), true},
		{"a", "image/x-sigma-x3f", unknown, true},
		{"00001.MTS", "", unknown, true},
		{"a.bin", "", unknown, false},
		{"main.ts", "video/mp2t", "export {};\n", false},
		{"a.png", "image/png", string(nodetest.Picture(t, 10, 10)), false},
	} {
		if file := ann.uploaded(c.name, c.kind, []byte(c.content)); file.MetadataKept != c.kept {
			t.Errorf("%s as %q: %+v", c.name, c.kind, file)
		}
	}
	upload := ann.begin(strconv.Itoa(len(avi)))
	last := ann.tus("PATCH", upload, strings.NewReader(avi), "Content-Type", tusBody, "Upload-Offset", "0").want(204)
	if later := ann.tus("HEAD", upload, nil).want(200); last.Header.Get(metadataKeptKey) != "true" || later.Header.Get(metadataKeptKey) != "true" {
		t.Errorf("PATCH says %v, HEAD %v", last.Header, later.Header)
	}
	id, err := engine.ParseID(path.Base(upload))
	must(t, err)
	if posted := ann.postFile("lobby", uploadedFile{ID: id}, "").want(201); bytes.Contains(posted.body, []byte("kept")) {
		t.Errorf("the message has the warning: %s", posted.body)
	}
}

// TestSVGIsADownload tries the plain and the signed URL.
func TestSVGIsADownload(t *testing.T) {
	t.Parallel()
	a := newAlbum(t)
	var m engine.Message
	svg := `<svg xmlns="http://www.w3.org/2000/svg">` + strings.Repeat("<g/>", 20_000) + "</svg>"
	a.ann.postFile("album", a.ann.uploaded("a.png", "image/png", []byte(svg)), "").want(201).into(&m)
	file := m.Files[0]
	if file.Type != "image/svg+xml" || file.Preview != "" {
		t.Errorf("posted as %+v", file)
	}
	for _, got := range []*response{
		a.bob.raw("GET", "/"+file.URL, nil).want(200),
		a.img.raw("GET", a.bob.sign(file.URL)[0], nil).want(200),
	} {
		if h := got.Header; !strings.HasPrefix(h.Get("Content-Disposition"), "attachment") || !strings.HasSuffix(h.Get("Content-Security-Policy"), "sandbox") {
			t.Errorf("served with %v", h)
		}
	}
	a.ann.put("/me/avatar", []byte(svg)).refused(422, engine.CodeInvalidField)
}

// TestAvatarsAndEmojiAreClean also has the animations, which stay animated as emoji.
func TestAvatarsAndEmojiAreClean(t *testing.T) {
	t.Parallel()
	admin := newFileNode(t).admin(t)
	gif, png, webp := sampleImage(t, "animated.gif"), sampleImage(t, "animated.png"), sampleImage(t, "animated.webp")
	for name, c := range map[string]struct {
		sent      string
		animation []byte
	}{
		"jpg":  {sent: string(sampleImage(t, "phone.jpg"))},
		"gif":  {string(gif[:len(gif)-1]) + "\x21\xFE\x06SECRET\x00\x3B", gif},
		"png":  {string(png) + "SECRET", png},
		"webp": {string(webp) + "SECRET", webp},
	} {
		var u engine.User
		admin.put("/me/avatar", []byte(c.sent)).want(200).into(&u)
		avatar := admin.raw("GET", "/"+u.Avatar, nil).want(200).body
		if _, _, err := image.Decode(bytes.NewReader(avatar)); err != nil || bytes.Contains(avatar, []byte("SECRET")) {
			t.Errorf("%s as an avatar: %v, %q", name, err, avatar)
		}
		var l emojiList
		admin.put("/admin/emoji/wave", []byte(c.sent)).want(204)
		admin.do("GET", "/emoji", nil).want(200).into(&l)
		emoji := admin.raw("GET", "/"+l.Items[0].URL, nil).want(200).body
		if bytes.Contains(emoji, []byte("SECRET")) || c.animation != nil && !bytes.Equal(emoji, c.animation) {
			t.Errorf("%s as an emoji: %q", name, emoji)
		}
	}
	admin.put("/admin/emoji/wave", append(png[:len(png)-12], "\x7F\x00\x00\x00IDATSECRET"...)).refused(422, engine.CodeInvalidField)
}
