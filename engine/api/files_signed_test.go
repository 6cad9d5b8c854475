package api

import (
	"bytes"
	"log/slog"
	"net/url"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv/nodetest"
	"github.com/klatch-chat/klatch/storage/files"
)

// sign returns signed URLs as paths.
func (c caller) sign(urls ...string) []string {
	c.t.Helper()
	var signed signedURLs
	c.do("POST", "/signed-urls", map[string]any{"urls": urls}).want(200).into(&signed)
	for i := range signed.URLs {
		signed.URLs[i] = "/" + signed.URLs[i]
	}
	return signed.URLs
}

// album is a private room of ann and bob with a picture in it.
type album struct {
	*node
	ann, bob, admin, img caller // img has no credentials
	message              engine.Message
	log                  bytes.Buffer
}

func newAlbum(t *testing.T) *album {
	t.Helper()
	a := &album{}
	a.node = newNode(t, func(ec *engine.Config, ac *Config) {
		store, err := files.Open(t.TempDir(), files.Options{Now: ec.Now})
		must(t, err)
		t.Cleanup(func() { must(t, store.Close()) })
		ec.Uploads, ac.Files = store, store
		ac.Logger = slog.New(slog.NewTextHandler(&a.log, &slog.HandlerOptions{Level: slog.LevelDebug}))
		ec.External = func(token string) (engine.ExternalUser, error) {
			if token != "jwt" {
				return engine.ExternalUser{}, engine.ErrUnauthorized
			}
			return engine.ExternalUser{Username: "buyer", Expires: ec.Now().Add(5 * time.Minute)}, nil
		}
	})
	a.admin, a.ann, a.bob, a.img = a.node.admin(t), a.user(t, "ann"), a.user(t, "bob"), a.anonymous(t)
	a.ann.room("album", true)
	a.ann.do("PUT", "/rooms/album/members/bob", map[string]any{"role": "member"}).want(204)
	a.ann.postFile("album", a.ann.uploaded("Übersicht 100% #1?.png", "image/png", nodetest.Picture(t, 500, 400)), "").want(201).into(&a.message)
	return a
}

func TestSignedURLs(t *testing.T) {
	t.Parallel()
	a := newAlbum(t)
	var u engine.User
	var room engine.RoomView
	a.ann.put("/me/avatar", nodetest.Picture(t, 40, 40)).want(200).into(&u)
	a.ann.put("/rooms/album/avatar", nodetest.Picture(t, 50, 50)).want(200).into(&room)
	plain := []string{a.message.Files[0].URL, a.message.Files[0].Preview, u.Avatar, room.Avatar}
	signed := a.bob.sign(plain...)
	a.clock.add(time.Minute)
	if again := a.bob.sign(signed...); !slices.Equal(again, signed) {
		t.Errorf("a minute later the URLs differ, so browsers cannot cache them:\n%s\n%s", signed, again)
	}
	for i, target := range signed {
		want, got := a.bob.raw("GET", "/"+plain[i], nil).want(200), a.img.raw("GET", target, nil).want(200)
		if !bytes.Equal(got.body, want.body) || got.Header.Get("Content-Security-Policy") != want.Header.Get("Content-Security-Policy") {
			t.Errorf("%s differs when it is signed: %v", plain[i], got.Header)
		}
		const policy = "Cross-Origin-Resource-Policy"
		if want.Header.Get(policy) != "same-origin" || got.Header.Get(policy) != "cross-origin" || got.Header.Get("Cache-Control") != "private, max-age=3540" {
			t.Errorf("%s: %v, and signed %v", plain[i], want.Header, got.Header)
		}
		if part := a.img.unchecked(a.img.with("Range", "bytes=2-5").request("GET", target)).want(206); !bytes.Equal(part.body, want.body[2:6]) {
			t.Errorf("%s: the range is %q", plain[i], part.body)
		}
	}

	replaced := u.Avatar
	a.ann.put("/me/avatar", nodetest.Picture(t, 60, 60)).want(200).into(&u)
	a.img.raw("GET", signed[2], nil).want(404)
	a.img.raw("GET", strings.Replace(signed[2], replaced, u.Avatar, 1), nil).want(401)
}

func TestSignedURLsOpenNothingElse(t *testing.T) {
	t.Parallel()
	a := newAlbum(t)
	file := a.message.Files[0]
	target := a.bob.sign(file.URL)[0]
	a.img.raw("GET", target, nil).want(200)
	u, err := url.Parse(target)
	must(t, err)
	token := u.Query().Get(signatureParameter)
	for _, other := range []string{file.Preview, strings.Replace(file.URL, "/files/0/", "/files/1/", 1), "api/v1/me", "api/v1/rooms/album/messages"} {
		a.img.raw("GET", "/"+other+"?"+u.RawQuery, nil).want(401)
	}
	for _, c := range []caller{a.img.with("Authorization", "Bearer "+token), a.img.with("Cookie", sessionCookie+"="+token)} {
		c.do("GET", "/me", nil).want(401)
		c.raw("GET", "/"+file.URL, nil).want(401)
	}
	a.img.raw("GET", "/"+file.URL+"?signature="+a.bob.token, nil).want(401)
	// A wrong signature must not make the cookie's response embeddable.
	a.img.with("Cookie", sessionCookie+"="+a.bob.token).raw("GET", "/"+file.URL+"?signature=x", nil).want(401)
	a.img.raw("GET", a.user(t, "eve").sign(file.URL)[0], nil).want(404)
	if log := a.log.String(); !strings.Contains(log, "/files/0/") || strings.Contains(log, token[:40]) {
		t.Errorf("the log lacks the requests, or has the signature:\n%s", log)
	}
}

func TestSignedURLsEnd(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		status int
		end    func(*album)
	}{
		"expired":         {401, func(a *album) { a.clock.add(time.Hour) }},
		"message deleted": {404, func(a *album) { a.ann.do("DELETE", "/rooms/album/messages/"+a.message.ID.String(), nil).want(204) }},
		"room deleted":    {404, func(a *album) { a.ann.do("DELETE", "/rooms/album", nil).want(204) }},
		"removed":         {404, func(a *album) { a.ann.do("DELETE", "/rooms/album/members/bob", nil).want(204) }},
		"signed out":      {401, func(a *album) { a.bob.do("POST", "/logout", nil).want(204) }},
		"disabled":        {401, func(a *album) { a.admin.do("PATCH", "/admin/users/bob", map[string]any{"disabled": true}).want(200) }},
		"banned":          {403, func(a *album) { a.admin.do("POST", "/admin/bans", map[string]any{"user": "bob"}).want(201) }},
	} {
		t.Run(name, func(t *testing.T) {
			a := newAlbum(t)
			target := a.bob.sign(a.message.Files[0].URL)[0]
			tag := a.img.raw("GET", target, nil).want(200).Header.Get("Etag")
			tt.end(a)
			a.img.with("If-None-Match", tag).raw("GET", target, nil).want(tt.status)
		})
	}
}

func TestSignedURLsOfJWT(t *testing.T) {
	t.Parallel()
	a := newAlbum(t)
	buyer := caller{t: t, n: a.node, token: "jwt"}
	buyer.do("GET", "/me", nil).want(200)
	a.ann.do("PUT", "/rooms/album/members/buyer", map[string]any{"role": "member"}).want(204)
	target := buyer.sign(a.message.Files[0].URL)[0]
	a.img.raw("GET", target, nil).want(200)
	a.clock.add(5 * time.Minute) // the JWT has expired
	a.img.raw("GET", target, nil).want(401)

	target = buyer.sign(a.message.Files[0].URL)[0]
	a.img.raw("GET", target, nil).want(200)
	a.admin.do("PATCH", "/admin/users/buyer", map[string]any{"disabled": true}).want(200)
	a.img.raw("GET", target, nil).want(401)
}

// TestSignedURLsWait: an image is not requested again, so a node that is behind must wait.
func TestSignedURLsWait(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		store, err := files.Open(dir, files.Options{})
		must(t, err)
		defer func() { must(t, store.Close()) }()
		withFiles := func(ec *engine.Config, ac *Config) { ec.Uploads, ac.Files, ec.Peers = store, store, peerOf{} }
		here, there := newNode(t, withFiles), newNode(t, withFiles)
		ann := here.user(t, "ann")
		ann.room("album", true)
		replicate(t, here, there)
		var m engine.Message
		ann.postFile("album", ann.uploaded("a.txt", "text/plain", []byte("a")), "").want(201).into(&m)
		target := ann.sign(m.Files[0].URL)[0]
		answer := make(chan *response, 1)
		go func() { answer <- there.anonymous(t).raw("GET", target, nil) }()
		synctest.Wait()
		replicate(t, here, there)
		(<-answer).want(200)
	})
}

func TestSignURLsInput(t *testing.T) {
	t.Parallel()
	a := newAlbum(t)
	file := a.message.Files[0].URL
	bodies := []map[string]any{
		{}, {"urls": slices.Repeat([]string{file}, 201)},
		{"urls": []string{file}, "expires_in": 0}, {"urls": []string{file}, "expires_in": 86401},
	}
	for _, other := range []string{"", "%", "api/v1/me", "api/v1/users/ann/avatar", "https://example.org/" + file, "//example.org/" + file, "api/v1/x/../../../" + file} {
		bodies = append(bodies, map[string]any{"urls": []string{file, other}})
	}
	for _, body := range bodies {
		a.bob.do("POST", "/signed-urls", body).refused(422, engine.CodeInvalidField)
	}
	if got := a.bob.sign(slices.Repeat([]string{file}, 200)...); len(got) != 200 {
		t.Errorf("%d URLs of 200", len(got))
	}
}
