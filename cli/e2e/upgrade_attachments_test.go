package e2e_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine/client"
)

// upgradeFiles has the attachments and avatars of a rolling upgrade: for each URL, a prefix of
// the SHA-256 in hexadecimal.
type upgradeFiles map[string]string

// exchange uploads a file on each node, posts it on the next, and sets an avatar. Then each node
// must serve these and all earlier ones.
func (u upgradeFiles) exchange(t *testing.T, g *group) {
	t.Helper()
	const room = "files"
	nodes := g.nodes
	for i, n := range nodes {
		user := fmt.Sprintf("user%d", len(u))
		here, next := rest(t, n.url(), user, room), rest(t, nodes[(i+1)%len(nodes)].url(), user, room)
		content := bytes.Repeat([]byte(user), 20_000)
		file, err := here.Upload(t.Context(), "notes.txt", bytes.NewReader(content))
		if err != nil {
			t.Fatalf("upload on %s: %v", n.addr, err)
		}
		var m client.Message
		await(t, "a post on "+next.URL+" of an upload on "+n.addr, func() bool {
			body := map[string]any{"nonce": user, "attachments": []client.File{file}}
			return next.Do(t.Context(), http.MethodPost, "/rooms/"+room+"/messages", body, &m) == nil
		})
		u[m.Attachments[0].URL] = fmt.Sprintf("%x", sha256.Sum256(content))
		u.setAvatar(t, here)
	}
	for _, n := range nodes {
		for url, want := range u {
			await(t, url+" on "+n.addr, func() bool {
				content, err := download(rest(t, n.url(), "bob", room), url)
				if got := fmt.Sprintf("%x", sha256.Sum256(content)); err == nil && !strings.HasPrefix(got, want) {
					t.Errorf("%s returns %s with the SHA-256 %s, want %s", n.addr, url, got, want)
				}
				return err == nil
			})
		}
	}
}

func (u upgradeFiles) setAvatar(t *testing.T, r client.REST) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPut, r.URL+"/api/v1/me/avatar", bytes.NewReader(noise(t, uint64(len(u)))))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Authorization", "Bearer "+r.Token)
	req.Header.Set("Content-Type", "image/png")
	resp, err := oneShot.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	var me struct{ Avatar string }
	err = json.NewDecoder(resp.Body).Decode(&me)
	_, digest, _ := strings.Cut(me.Avatar, "?v=")
	if err != nil || digest == "" {
		t.Fatalf("set an avatar on %s: %s, %v", r.URL, resp.Status, err)
	}
	u[me.Avatar] = digest
}
