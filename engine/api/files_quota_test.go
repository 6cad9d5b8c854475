package api

import (
	"bytes"
	"mime/multipart"
	"net/http/httptest"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/files"
)

// TestFormsAndQuota: each file of a form counts with its own size, and a refused form keeps none.
func TestFormsAndQuota(t *testing.T) {
	t.Parallel()
	for _, chunked := range []bool{false, true} {
		ann := newNode(t, func(ec *engine.Config, ac *Config) {
			store, err := files.Open(t.TempDir(), files.Options{UserQuota: 1000, Now: ec.Now, Used: func(engine.ID) (int64, error) { return 0, nil }})
			must(t, err)
			t.Cleanup(func() { must(t, store.Close()) })
			ec.Uploads, ac.Files = store, store
		}).user(t, "ann")
		send := func(sizes ...int) *response {
			var b bytes.Buffer
			form := multipart.NewWriter(&b)
			for _, size := range sizes {
				part, err := form.CreateFormFile("file", "a.bin")
				must(t, err)
				_, err = part.Write(make([]byte, size))
				must(t, err)
			}
			must(t, form.Close())
			r := httptest.NewRequest("POST", basePath+"/files", &b)
			if chunked {
				r.ContentLength = -1
			}
			r.Header.Set("Content-Type", form.FormDataContentType())
			r.Header.Set("Authorization", "Bearer "+ann.token)
			return ann.send(r, nil)
		}
		send(600, 401).refused(413, engine.CodeTooLarge)
		send(10).want(201)
		send(500, 490).want(201)
		send(1).refused(413, engine.CodeTooLarge)
	}
}
