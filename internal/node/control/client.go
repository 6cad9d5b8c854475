package control

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"sync"
	"syscall"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/network"
	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/internal/node/config"
)

// DataFlag returns the flag that names the node's data directory.
func DataFlag() cli.Flag {
	return &cli.StringFlag{Name: "data", Usage: "`DIR` of the node's data", Value: "./klatch-data", EnvVars: []string{config.EnvName("data")}}
}

// Client sends requests to the node that runs in a data directory.
type Client struct {
	Data    string
	HTTP    http.Client
	Notices io.Writer // receives a line when a request waits for the node's start

	noticed sync.Once
}

// AnswerTimeout is for requests that the node answers at once.
const AnswerTimeout = 10 * time.Second

// NewClient returns a client for the node in a data directory. timeout limits each request;
// 0 is no limit.
func NewClient(data string, timeout time.Duration) *Client {
	o := &Client{Data: data, Notices: os.Stderr}
	o.HTTP = http.Client{Timeout: timeout, Transport: &http.Transport{DialContext: o.dial, DisableKeepAlives: true, ExpectContinueTimeout: AnswerTimeout}}
	return o
}

// startTimeout limits how long a command waits for a node that is starting. A start takes long when
// the node did not close its store, or an older version wrote it.
const startTimeout = time.Minute

// noticeDelay is how long a command waits without a word.
const noticeDelay = time.Second

// dial connects to the node. While a process holds the directory and does not answer yet, it waits.
func (o *Client) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	for begun := time.Now(); ; {
		conn, err := o.dialOnce(ctx)
		if err == nil || !silent(err) || !inUse(o.Data) {
			return conn, err
		}
		if time.Since(begun) >= noticeDelay {
			o.noticed.Do(func() { fmt.Fprintf(o.Notices, "klatch: waiting for the process that uses %s\n", o.Data) })
		}
		if retry.Sleep(ctx, 50*time.Millisecond) != nil {
			return nil, fmt.Errorf("%w: %w", errStarting, err)
		}
	}
}

var errStarting = errors.New("a klatch process uses the directory, and does not respond")

// starting reports whether a process uses the directory without answering there.
func (o *Client) starting() bool {
	conn, err := o.dialOnce(context.Background())
	if err == nil {
		_ = conn.Close()
	}
	return silent(err) && inUse(o.Data)
}

// silent reports whether nobody listens on the socket.
func silent(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ECONNREFUSED)
}

func (o *Client) dialOnce(ctx context.Context) (net.Conn, error) {
	path, release, err := SocketPath(o.Data)
	if err != nil {
		return nil, err
	}
	defer release()
	dial := network.Dialer(new(net.Dialer).DialContext)
	return dial(ctx, "unix", path)
}

// Get reads a resource.
func (o *Client) Get(path string, out any) error { return o.call(http.MethodGet, path, nil, out) }

// Post sends in, and reads the response into out.
func (o *Client) Post(path string, in, out any) error {
	return o.call(http.MethodPost, path, in, out)
}

func (o *Client) call(method, path string, in, out any) error {
	resp, err := o.Open(context.Background(), method, path, in)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if out == nil {
		return nil
	}
	if err := json.NewDecoder(resp.Body).Decode(out); err != nil {
		return fmt.Errorf("read the node's response: %w", err)
	}
	return nil
}

// Open sends a request and returns the response, whose body the caller must close. A
// refusal is an error.
func (o *Client) Open(ctx context.Context, method, path string, in any) (*http.Response, error) {
	body, err := json.Marshal(in)
	if err != nil {
		return nil, err
	}
	return o.send(ctx, method, path, "application/json", bytes.NewReader(body))
}

func (o *Client) send(ctx context.Context, method, path, mediaType string, body io.Reader) (*http.Response, error) {
	r, err := http.NewRequestWithContext(ctx, method, "http://node"+path, body)
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", mediaType)
	if section, ok := body.(*io.SectionReader); ok {
		if r.ContentLength = section.Size(); r.ContentLength == 0 {
			r.Body = http.NoBody
		}
		r.Header.Set("Expect", "100-continue") // a refusal must not get lost in a broken pipe
	}
	resp, err := o.HTTP.Do(r)
	if err != nil {
		return nil, o.Unreached(err)
	}
	if resp.StatusCode < 300 {
		return resp, nil
	}
	defer resp.Body.Close()
	var no Refusal
	if err := json.NewDecoder(io.LimitReader(resp.Body, maxRefusal)).Decode(&no); err != nil || no.Detail == "" {
		return nil, fmt.Errorf("the node in %s returned %s for %s: it may run another version", o.Data, resp.Status, path)
	}
	return nil, errors.New(no.Detail)
}

// maxRefusal limits the size of an error response.
const maxRefusal = 64 << 10

// Runs reports whether a node answers in the data directory.
func (o *Client) Runs(ctx context.Context) (bool, error) {
	conn, err := o.dial(ctx, "", "")
	if err == nil {
		return true, conn.Close()
	}
	info, missing := os.Stat(o.Data)
	if missing == nil && info.IsDir() && silent(err) && !errors.Is(err, errStarting) {
		return false, nil
	}
	return false, o.Unreached(err)
}

// Unreached explains why there was no response, with advice.
func (o *Client) Unreached(err error) error {
	_, missing := os.Stat(o.Data)
	switch {
	case errors.Is(err, context.Canceled):
		return context.Canceled
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("permission denied for the node in %s: run this as the node's user, or as root", o.Data)
	case errors.Is(err, errStarting), errors.Is(err, context.DeadlineExceeded) && o.starting():
		return fmt.Errorf("%s: %w: try again when it has started or ended, or restart a node whose control socket is gone", o.Data, errStarting)
	case errors.Is(missing, fs.ErrNotExist):
		return fmt.Errorf("there is no directory %s: set --data to the node's data directory", o.Data)
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ECONNREFUSED), errors.Is(err, syscall.ENOTDIR):
		return fmt.Errorf("no node runs in %s: start one, or name another directory with --data", o.Data)
	}
	return fmt.Errorf("connect to the node in %s: %w", o.Data, err)
}

// Import sends one step of an import from another chat. The caller must close the response.
func (o *Client) Import(ctx context.Context, step string, query url.Values, body io.Reader) (io.ReadCloser, error) {
	resp, err := o.send(ctx, http.MethodPost, "/import/"+step+"?"+query.Encode(), "application/octet-stream", body)
	if err != nil {
		return nil, err
	}
	return resp.Body, nil
}

// Backup requests a backup of the running node. The body is a tar stream.
func (o *Client) Backup(ctx context.Context, r BackupRequest) (*http.Response, error) {
	return o.Open(ctx, http.MethodPost, "/backup", r)
}
