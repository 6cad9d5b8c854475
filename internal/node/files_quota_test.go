package node

import (
	"bytes"
	"errors"
	"net/http"
	"testing"

	"github.com/klatch-chat/klatch/engine/client"
)

// TestQuotas uses a node with each quota. The Go client sends chunked forms.
func TestQuotas(t *testing.T) {
	for _, flag := range []string{"user-quota", "files-quota"} {
		t.Run(flag, func(t *testing.T) {
			n, _ := startNode(t, t.TempDir(), values{flag: "1MiB"})
			account, _ := register(t, n, "ada", n.setup)
			ada := client.REST{URL: n.public.URL(), Token: account.Token, HTTP: &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}}
			succeed(t, ada.Do(t.Context(), http.MethodPost, "/rooms", map[string]string{"name": "tea"}, nil))
			upload := func(b byte, size int) client.File {
				t.Helper()
				file, err := ada.Upload(t.Context(), "a.bin", bytes.NewReader(bytes.Repeat([]byte{b}, size)))
				succeed(t, err)
				return file
			}
			post := func(file client.File, nonce string) (m client.Message, err error) {
				err = ada.Do(t.Context(), http.MethodPost, "/rooms/tea/messages", map[string]any{"body": "", "nonce": nonce, "attachments": []client.File{file}}, &m)
				return m, err
			}

			upload(1, 10)
			first := upload(2, 700<<10)
			m, err := post(first, "a")
			succeed(t, err)
			if again, err := post(first, "a"); err != nil || again.ID != m.ID {
				t.Errorf("a repeated post: %+v, %v", again, err)
			}
			succeed(t, ada.Do(t.Context(), http.MethodDelete, "/rooms/tea/messages/"+m.ID, nil, nil))
			_, err = post(upload(3, 700<<10), "b")
			succeed(t, err)
			if _, err := post(first, "c"); !errors.Is(err, &client.Error{Code: "too_large"}) {
				t.Errorf("a post beyond the quota: %v", err)
			}
		})
	}
}
