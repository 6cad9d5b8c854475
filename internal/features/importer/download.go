package importer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// Downloader opens a file that an export links to. Its errors do not contain the URL, which may have a token.
type Downloader func(context.Context, record.File) (io.ReadCloser, error)

const (
	downloadTimeout = 10 * time.Minute
	downloadTries   = 3 // while the server asks for a later attempt
)

// NewDownloader returns a Downloader that uses a guarded client. It sends slackToken only to Slack.
func NewDownloader(client *outbound.Client, slackToken string) Downloader {
	header := func(u *url.URL) http.Header {
		if slackToken == "" || u.Scheme != "https" || u.Hostname() != "files.slack.com" {
			return nil
		}
		return http.Header{"Authorization": {"Bearer " + slackToken}}
	}
	return func(ctx context.Context, f record.File) (io.ReadCloser, error) {
		for try := 1; ; try++ {
			d, err := client.Get(ctx, f.URL, header, downloadTimeout)
			if errors.Is(err, outbound.ErrBlocked) { // its own remedy is for nodes
				return nil, errors.New("the link does not lead to a public address: to allow it, add --outbound-allow and its network to this command")
			}
			if err != nil {
				return nil, err
			}
			// Slack responds with its page for signing in, and status 200.
			signIn := strings.HasPrefix(d.Type, "text/html") && !strings.Contains(strings.ToLower(f.Type+f.Name), "htm")
			if d.Status == http.StatusOK && !signIn {
				return d, nil
			}
			_ = d.Close()
			switch {
			case d.Status == http.StatusOK:
				return nil, errors.New("the link leads to a web page: it has expired, or needs a token")
			case d.Status != http.StatusTooManyRequests && d.Status < 500, try == downloadTries:
				return nil, fmt.Errorf("the server returned %d", d.Status)
			}
			if err := retry.Sleep(ctx, min(max(d.RetryAfter, time.Second), time.Minute)); err != nil {
				return nil, err
			}
		}
	}
}
