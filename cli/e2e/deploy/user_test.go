//go:build linux

package deploy

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine/client"
)

// user is the first administrator of an installation, and remembers their posts.
type user struct {
	t           *testing.T
	token, room string
	posted      []string
}

// firstUser registers at url with an invitation from a node, as docs/run/containers.md describes.
func firstUser(node *container, url string) *user {
	u := &user{t: node.t}
	_, invite, _ := strings.Cut(string(node.klatch("admin", "invite", "add", "--admin")), "#invite=")
	invite, _, _ = strings.Cut(invite, "\n")
	var account struct{ Token string }
	u.write(url, "/register", map[string]string{"username": "ada", "password": "correct horse ada", "invite": invite}, &account)
	u.token = account.Token
	var room struct{ ID string }
	u.write(url, "/rooms", map[string]string{"name": "tea"}, &room)
	u.room = room.ID
	return u
}

func (u *user) at(url string) client.REST { return client.REST{URL: url, Token: u.token, HTTP: web} }

// write repeats a request, because behind a balancer it may overtake the write that it depends on.
func (u *user) write(url, path string, in, out any) {
	u.t.Helper()
	await(u.t, "POST "+path, func() error { return u.at(url).Do(u.t.Context(), http.MethodPost, path, in, out) })
}

// post sends a message with a file that has the same text.
func (u *user) post(url, text string) {
	u.t.Helper()
	var file client.File
	await(u.t, "upload", func() (err error) {
		file, err = u.at(url).Upload(u.t.Context(), "a.txt", strings.NewReader(text))
		return err
	})
	u.write(url, "/rooms/"+u.room+"/messages", map[string]any{"body": text, "nonce": file.ID, "attachments": []client.File{file}}, nil)
	u.posted = append(u.posted, text)
}

// findsAll waits until url serves every post once, with its file.
func (u *user) findsAll(url string) {
	u.t.Helper()
	await(u.t, "the posts at "+url, func() error {
		var page struct{ Items []client.Message }
		if err := u.at(url).Do(u.t.Context(), http.MethodGet, "/rooms/"+u.room+"/messages", nil, &page); err != nil {
			return err
		}
		var got []string
		for _, m := range page.Items {
			if len(m.Attachments) != 1 {
				return fmt.Errorf("%q has %d files", m.Body, len(m.Attachments))
			}
			file, err := u.at(url).Download(u.t.Context(), m.Attachments[0].URL)
			if err != nil {
				return err
			}
			content, err := io.ReadAll(file)
			if file.Close(); err != nil || string(content) != m.Body {
				return fmt.Errorf("the file of %q has %q, %v", m.Body, content, err)
			}
			got = append(got, m.Body)
		}
		if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(u.posted))) {
			return fmt.Errorf("got %q, want %q", got, u.posted)
		}
		return nil
	})
}
