package api

import (
	"bytes"
	"image"
	"image/color"
	"image/png"
	"io"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

// drawing is a PNG of one colour.
func drawing(t testing.TB, side int, c color.Color) []byte {
	t.Helper()
	m := image.NewRGBA(image.Rect(0, 0, side, side))
	for i := range side * side {
		m.Set(i%side, i/side, c)
	}
	var b bytes.Buffer
	must(t, png.Encode(&b, m))
	return b.Bytes()
}

// put sends a file as it is.
func (c caller) put(path string, content []byte) *response {
	c.t.Helper()
	r := c.request("PUT", basePath+path)
	r.Header.Set("Content-Type", "image/png")
	r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(content)), int64(len(content))
	return c.send(r, nil)
}

// TestAvatars gives a person and a room pictures, which those who see them see, small.
func TestAvatars(t *testing.T) {
	t.Parallel()
	n := newFileNode(t)
	ann, bob, eve := n.user(t, "ann"), n.user(t, "bob"), n.user(t, "eve")
	ann.room("secret", true)
	ann.do("PUT", "/rooms/secret/members/bob", map[string]any{"role": "member"}).want(204)

	var first, second, seen engine.User
	ann.put("/me/avatar", drawing(t, 300, color.Black)).want(200).into(&first)
	bob.do("GET", "/users/ann", nil).want(200).into(&seen)
	if first.Avatar == "" || seen != first {
		t.Fatalf("ann is %+v, and bob sees %+v", first, seen)
	}
	a := bob.raw("GET", "/"+first.Avatar, nil).want(200)
	config, _, err := image.DecodeConfig(bytes.NewReader(a.body))
	if err != nil || config.Width != 256 || a.Header.Get("Content-Type") != "image/jpeg" || !strings.Contains(a.Header.Get("Cache-Control"), "immutable") {
		t.Errorf("the picture is %+v, %v, with %v", config, err, a.Header)
	}
	ann.put("/me/avatar", drawing(t, 300, color.White)).want(200).into(&second)
	if second.Avatar == first.Avatar {
		t.Error("another picture has the same address: browsers would show the old one")
	}
	ann.put("/me/avatar", []byte("no picture")).refused(422, engine.CodeInvalidField)
	second = engine.User{}
	ann.do("DELETE", "/me/avatar", nil).want(200).into(&second)
	if second.Avatar != "" {
		t.Errorf("removed, it is %s", second.Avatar)
	}
	bob.raw("GET", "/"+first.Avatar, nil).refused(404, engine.CodeNotFound)

	var room engine.RoomView
	bob.put("/rooms/secret/avatar", drawing(t, 10, color.Black)).refused(403, engine.CodeForbidden)
	ann.put("/rooms/secret/avatar", drawing(t, 10, color.Black)).want(200).into(&room)
	bob.raw("GET", "/"+room.Avatar, nil).want(200)
	eve.raw("GET", "/"+room.Avatar, nil).refused(404, engine.CodeNotFound)
	ann.do("DELETE", "/rooms/secret/avatar", nil).want(200)
}
