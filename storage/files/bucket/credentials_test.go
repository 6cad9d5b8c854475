package bucket

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv/s3test"
	"github.com/klatch-chat/klatch/storage/files"
)

// cloud is an S3 server on loopback that checks access keys, with STS at the same address.
type cloud struct {
	t     *testing.T
	url   string
	dir   string
	ahead atomic.Int64 // of the clients' clock

	mu      sync.Mutex
	valid   map[string]bool // access keys
	used    string          // the key of the last accepted request
	token   string          // that STS accepts
	stsDown bool
	issued  int
}

const role = "arn:aws:iam::123456789012:role/chat"

// clearCredentials hides the machine's own settings, so that no test can reach a real service.
func clearCredentials(t *testing.T) {
	for _, v := range os.Environ() {
		if name, _, _ := strings.Cut(v, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
}

func newCloud(t *testing.T) *cloud {
	clearCredentials(t)
	c, s3 := &cloud{t: t, dir: t.TempDir(), valid: map[string]bool{}}, s3test.Handler()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c.mu.Lock()
		defer c.mu.Unlock()
		_, key, _ := strings.Cut(r.Header.Get("Authorization"), "Credential=")
		key, _, _ = strings.Cut(key, "/")
		switch {
		case r.Method == http.MethodPost:
			c.serveSTSLocked(w, r)
		case !c.valid[key] || strings.HasPrefix(key, "temporary") && r.Header.Get("X-Amz-Security-Token") != "session":
			http.Error(w, "<Error><Code>InvalidAccessKeyId</Code></Error>", http.StatusForbidden)
		default:
			c.used = key
			s3.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)
	c.url = server.URL
	t.Setenv("AWS_ENDPOINT_URL_STS", server.URL)
	return c
}

func (c *cloud) serveSTSLocked(w http.ResponseWriter, r *http.Request) {
	const space = `xmlns="https://sts.amazonaws.com/doc/2011-06-15/"`
	switch {
	case c.stsDown:
		w.WriteHeader(http.StatusServiceUnavailable)
	case r.FormValue("Action") != "AssumeRoleWithWebIdentity" || r.FormValue("RoleArn") != role || r.FormValue("WebIdentityToken") != c.token:
		http.Error(w, "<ErrorResponse "+space+"><Error><Code>InvalidIdentityToken</Code><Message>unknown</Message></Error></ErrorResponse>", http.StatusBadRequest)
	default:
		c.issued++
		key := fmt.Sprint("temporary", c.issued)
		c.valid[key] = true
		fmt.Fprintf(w, `<AssumeRoleWithWebIdentityResponse %s><AssumeRoleWithWebIdentityResult><Credentials>
			<AccessKeyId>%s</AccessKeyId><SecretAccessKey>secret</SecretAccessKey><SessionToken>session</SessionToken><Expiration>%s</Expiration>
			</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`, space, key, c.now().Add(time.Hour).UTC().Format(time.RFC3339))
	}
}

func (c *cloud) now() time.Time { return time.Now().Add(time.Duration(c.ahead.Load())) }

func (c *cloud) change(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f()
}

func (c *cloud) write(name, content string) (path string) {
	path = filepath.Join(c.dir, name)
	noError(c.t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

func (c *cloud) open() *Bucket {
	b := open(c.t, c.url+"/chat")
	b.keys.now = c.now
	return b
}

// request makes one request, and waits for a renewal that it has started.
func (c *cloud) request(b *Bucket) error {
	err := b.Announce(c.t.Context(), "0007")
	b.keys.mu.Lock()
	done := b.keys.renewing
	b.keys.mu.Unlock()
	if done != nil {
		<-done
	}
	return err
}

func (c *cloud) wantKey(b *Bucket, key string) {
	c.t.Helper()
	err := c.request(b)
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil || c.used != key {
		c.t.Fatalf("signed by %s, want %s: %v", c.used, key, err)
	}
}

func wantError(t *testing.T, err error, text string, unreachable bool) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) || errors.Is(err, files.ErrUnreachable) != unreachable {
		t.Fatalf("got %v, want %q", err, text)
	}
}

func TestRotatedFile(t *testing.T) {
	c := newCloud(t)
	rotate := func(key string) string {
		c.change(func() { c.valid = map[string]bool{key: true} })
		return c.write("credentials", "[default]\naws_access_key_id = "+key+"\naws_secret_access_key = secret\naws_session_token = session\n")
	}
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", rotate("first"))
	b := c.open()
	c.wantKey(b, "first")
	rotate("temporary")
	c.wantKey(b, "temporary")

	c.write("credentials", "[default]\nhunter2") // half written
	c.wantKey(b, "temporary")
	c.change(func() { clear(c.valid) })
	err := c.request(b)
	if wantError(t, err, "has no credentials for the profile default", false); strings.Contains(err.Error(), "hunter2") {
		t.Errorf("the error quotes the file: %v", err)
	}
	rotate("third")
	c.wantKey(b, "third")
}

func TestCredentialProcess(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("needs cat")
	}
	c := newCloud(t)
	issue := func(key string) string {
		c.change(func() { c.valid = map[string]bool{key: true} })
		return c.write("keys.json", fmt.Sprintf(`{"Version":1,"AccessKeyId":%q,"SecretAccessKey":"secret","SessionToken":"session","Expiration":%q}`, key, c.now().Add(time.Hour).Format(time.RFC3339)))
	}
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", c.write("credentials", "[default]\ncredential_process = cat "+issue("temporary1")+"\n"))
	b := c.open()
	c.wantKey(b, "temporary1")
	c.ahead.Add(int64(2 * time.Hour))
	issue("temporary2")
	c.wantKey(b, "temporary2")
}

func TestWebIdentity(t *testing.T) {
	c := newCloud(t)
	issue := func(token string) string {
		c.change(func() { c.token = token })
		return c.write("token", token+"\n")
	}
	t.Setenv("AWS_WEB_IDENTITY_TOKEN_FILE", issue("one"))
	t.Setenv("AWS_ROLE_ARN", role)
	b := c.open()
	noError(t, b.Check(t.Context()))
	c.wantKey(b, "temporary1")

	issue("two")
	c.ahead.Add(int64(31 * time.Minute))
	noError(t, c.request(b)) // starts the renewal
	c.wantKey(b, "temporary2")

	c.change(func() { c.stsDown = true })
	c.ahead.Add(int64(59 * time.Minute))
	c.wantKey(b, "temporary2")
	c.ahead.Add(int64(2 * time.Minute))
	wantError(t, c.request(b), "returns no credentials", true)
	c.change(func() { c.stsDown = false })
	c.ahead.Add(int64(renewPause))
	c.wantKey(b, "temporary3")

	c.change(func() { clear(c.valid) }) // revoked
	wantError(t, c.request(b), "will be renewed", false)
	c.ahead.Add(int64(renewPause))
	c.wantKey(b, "temporary4")

	t.Setenv("AWS_ROLE_ARN", "another")
	wantError(t, c.open().Check(t.Context()), "check AWS_ROLE_ARN", false)
	c.write("token", "")
	_, err := New(c.url + "/chat")
	wantError(t, err, "is empty", false)
}

// TestSTSEndpoint only computes addresses: it sends nothing.
func TestSTSEndpoint(t *testing.T) {
	clearCredentials(t)
	for _, c := range []struct{ host, region, role, set, want string }{
		{"s3.eu-west-1.amazonaws.com", "eu-west-1", role, "", "https://sts.eu-west-1.amazonaws.com"},
		{"s3.cn-north-1.amazonaws.com.cn", "cn-north-1", role, "", "https://sts.cn-north-1.amazonaws.com.cn"},
		{"s3.example.org:9000", "us-east-1", "", "", "https://s3.example.org:9000"},
		{"s3.example.org", "us-east-1", role, "https://sts.example.org", "https://sts.example.org"},
		{"s3.example.org", "us-east-1", role, "sts.example.org", ""},
		{"s3.eu-west-1.amazonaws.com", "eu-west-1", "", "", ""},
	} {
		t.Setenv("AWS_ROLE_ARN", c.role)
		t.Setenv("AWS_ENDPOINT_URL_STS", c.set)
		if got, err := stsEndpoint(&url.URL{Scheme: "https", Host: c.host}, c.region); got != c.want || (err != nil) != (c.want == "") {
			t.Errorf("%+v: %q, %v", c, got, err)
		}
	}
}
