package client

import (
	"context"
	"io"
	"mime/multipart"
	"net/http"
	"time"
)

// File is an uploaded file to post with a message.
type File struct {
	ID          string `json:"id"`
	Description string `json:"description,omitempty"` // for those who do not see the file

	// MetadataKept is set by Upload if the server could not remove the location data that the file may have.
	MetadataKept bool `json:"-"`
}

// Upload stores a file, which can be posted within a day.
func (r REST) Upload(ctx context.Context, name string, content io.Reader) (File, error) {
	body, form := io.Pipe()
	parts := multipart.NewWriter(form)
	go func() {
		part, err := parts.CreateFormFile("file", name)
		if err == nil {
			_, err = io.Copy(part, content)
		}
		if err == nil {
			err = parts.Close()
		}
		form.CloseWithError(err) // the request ends with it
	}()
	defer body.Close()
	req, err := r.request(ctx, http.MethodPost, "/files", nil)
	if err != nil {
		return File{}, err
	}
	req.Body, req.ContentLength, req.GetBody = body, -1, nil
	req.Header.Set("Content-Type", parts.FormDataContentType())
	var answer struct {
		Files []struct {
			ID           string `json:"id"`
			MetadataKept bool   `json:"metadata_kept"`
		}
	}
	if _, err := r.send(req, &answer); err != nil || len(answer.Files) == 0 {
		return File{}, err
	}
	return File{ID: answer.Files[0].ID, MetadataKept: answer.Files[0].MetadataKept}, nil
}

// SignedURLs are URLs of files that need no token.
type SignedURLs struct {
	URLs    []string  `json:"urls"` // below the server's address, in the order of the request
	Expires time.Time `json:"expires_at"`
}

// SignURLs signs up to 200 URLs of attachments, previews and avatars. Their holder can read those
// files as the caller for at most lifetime (zero: an hour), and no longer than Token is valid.
func (r REST) SignURLs(ctx context.Context, urls []string, lifetime time.Duration) (signed SignedURLs, err error) {
	in := map[string]any{"urls": append([]string{}, urls...)}
	if lifetime != 0 {
		in["expires_in"] = int64(lifetime / time.Second)
	}
	err = r.Do(ctx, http.MethodPost, "/signed-urls", in, &signed)
	return signed, err
}

// Download opens a file of a message by its URL or Preview. The caller closes it.
func (r REST) Download(ctx context.Context, url string) (io.ReadCloser, error) {
	req, err := r.requestTo(ctx, http.MethodGet, "/"+url, nil)
	if err != nil {
		return nil, err
	}
	resp, err := r.client().Do(req)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode != http.StatusOK {
		defer resp.Body.Close()
		body, _ := io.ReadAll(io.LimitReader(resp.Body, maxAnswer)) // without it the status says what is wrong
		return nil, problem(resp, body)
	}
	return resp.Body, nil
}
