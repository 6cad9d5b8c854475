package api

import (
	"bytes"
	"encoding/json"
	"image"
	"image/color"
	"image/color/palette"
	"image/gif"
	"image/png"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/community"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/testenv/nodetest"
)

func TestManifestHasNameAndLogo(t *testing.T) {
	t.Parallel()
	n := newFileNode(t)
	admin := n.admin(t)
	var c community.CommunitySettings
	admin.do("PATCH", "/admin/community", map[string]any{"name": ` "Chess"  <club> `}).want(200)
	admin.put("/admin/community/logo", nodetest.Picture(t, 900, 300)).want(200).into(&c)

	built := &asset{forms: []encoded{newEncoded(identity, []byte(`{"name":"klatch","scope":"./","icons":[{"src":"a.png"},{"src":"b.png"}]}`))}}
	var manifest struct {
		Name, Scope string
		Icons       []struct{ Src, Sizes string }
	}
	if err := json.Unmarshal((&server{engine: n.engine}).manifest(built).plain().content, &manifest); err != nil {
		t.Fatal(err)
	}
	if manifest.Name != `"Chess" <club>` || manifest.Scope != "./" || len(manifest.Icons) != 1 || manifest.Icons[0].Src != c.Logo {
		t.Fatalf("%+v", manifest)
	}
	logo, err := png.Decode(bytes.NewReader(n.anonymous(t).raw("GET", "/"+c.Logo, nil).want(200).body))
	if err != nil || logo.Bounds() != image.Rect(0, 0, 512, 512) || manifest.Icons[0].Sizes != "512x512" {
		t.Fatalf("the logo: %v", err)
	}
	if _, _, _, top := logo.At(256, 10).RGBA(); top != 0 {
		t.Error("a wide logo was stretched or cut")
	}
}

func TestCustomEmoji(t *testing.T) {
	t.Parallel()
	n := newFileNode(t)
	admin := n.admin(t)
	animation := func(side int) []byte {
		frame := image.NewPaletted(image.Rect(0, 0, side, side), palette.Plan9)
		var b bytes.Buffer
		if err := gif.EncodeAll(&b, &gif.GIF{Image: []*image.Paletted{frame, frame}, Delay: []int{5, 5}}); err != nil {
			t.Fatal(err)
		}
		return b.Bytes()
	}
	admin.put("/admin/emoji/c++", animation(64)).want(204)
	admin.put("/admin/emoji/huge", animation(600)).refused(413, engine.CodeTooLarge)
	admin.put("/admin/emoji/a%20b", drawing(t, 10, color.Black)).refused(422, engine.CodeInvalidField)
	admin.put("/admin/emoji/drawn", []byte(`<svg xmlns="http://www.w3.org/2000/svg"/>`)).refused(422, engine.CodeInvalidField)
	var l emojiList
	admin.do("GET", "/emoji", nil).want(200).into(&l)
	if got, err := gif.DecodeAll(bytes.NewReader(admin.raw("GET", "/"+l.Items[0].URL, nil).want(200).body)); err != nil || len(got.Image) != 2 || len(l.Items) != 1 {
		t.Fatalf("%+v: %v", l, err)
	}

	reactions := "/rooms/general/messages/" + admin.post("general", "hello").ID.String() + "/reactions/"
	admin.do("PUT", reactions+":c++:", nil).want(204)
	for _, wrong := range strings.Fields(":unknown: c++ ::c++::") {
		admin.do("PUT", reactions+wrong, nil).refused(422, engine.CodeInvalidField)
	}
	admin.do("DELETE", "/admin/emoji/c++", nil).want(204)
	admin.raw("GET", "/"+l.Items[0].URL, nil).want(404)
	admin.do("DELETE", reactions+":c++:", nil).want(204)
}

func TestAddEveryoneSkipsThoseWhoMustStayOut(t *testing.T) {
	t.Parallel()
	n := newFileNode(t)
	admin := n.admin(t)
	var room engine.RoomView
	admin.do("POST", "/rooms", map[string]any{"name": "news"}).want(201).into(&room)
	for _, name := range []string{"ann", "banned", "outcast", "disabled"} {
		n.user(t, name)
	}
	n.user(t, "blocker").do("PUT", "/me/blocks/"+room.ID.String(), nil).want(204)
	admin.do("POST", "/admin/users", map[string]any{"username": "bot", "bot": true}).want(201)
	admin.do("POST", "/admin/bans", map[string]any{"user": "banned"}).want(201)
	admin.do("POST", "/rooms/news/bans", map[string]any{"user": "outcast"}).want(204)
	admin.do("PATCH", "/admin/users/disabled", map[string]any{"disabled": true}).want(200)
	admin.do("POST", "/admin/rooms/general/messages", map[string]any{"body": "creates the system account"}).want(201)
	var step roomadmin.AddStep
	admin.do("POST", "/admin/rooms/news/members/all", nil).want(200).into(&step)
	admin.do("GET", "/rooms/news", nil).want(200).into(&room)
	if step.Added != 1 || step.Next != nil || room.Members != 2 {
		t.Errorf("%+v, and %d members", step, room.Members)
	}
}

func TestPageCannotBanItsOwnAddress(t *testing.T) {
	t.Parallel()
	n := newNode(t, nil)
	admin := n.admin(t)
	for network, status := range map[string]int{"192.0.2.1": 409, "192.0.0.0/16": 409, "198.51.100.0/24": 201} {
		r, w := httptest.NewRequest("POST", "/api/v1/admin/bans", strings.NewReader(`{"network":"`+network+`"}`)), httptest.NewRecorder()
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Origin", "http://"+r.Host)
		r.AddCookie(&http.Cookie{Name: "klatch_session", Value: admin.token})
		if n.handler.ServeHTTP(w, r); w.Code != status {
			t.Errorf("%s: %d %s", network, w.Code, w.Body)
		}
	}
}

func TestWebhookFindsARoomByItsTitle(t *testing.T) {
	t.Parallel()
	admin := newNode(t, nil).admin(t)
	admin.do("POST", "/rooms", map[string]any{"title": "Ankündigungen"}).want(201)
	admin.do("POST", "/admin/incoming-webhooks", map[string]any{"room": "#ankündigungen"}).want(201)
	admin.do("POST", "/admin/incoming-webhooks", map[string]any{"room": "Änkundigungen"}).refused(422, engine.CodeInvalidField)
}
