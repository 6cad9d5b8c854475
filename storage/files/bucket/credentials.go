package bucket

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/s3utils"

	"github.com/klatch-chat/klatch/storage/files"
)

const (
	renewTimeout = 10 * time.Second
	renewPause   = 5 * time.Second // between attempts, unless the file changes
)

var errNoCredentials = errors.New("no credentials for the bucket: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, AWS_SHARED_CREDENTIALS_FILE, or AWS_WEB_IDENTITY_TOKEN_FILE")

// credentialsError is a failure to get credentials. It names the remedy already.
type credentialsError struct{ error }

func (e credentialsError) Unwrap() error { return e.error }

// keyring is a credentials.Provider that keeps credentials fresh. It renews them when their file
// changes, when the server has rejected them, and in the background after half of their life. While
// renewing fails, it returns the last ones until they expire.
type keyring struct {
	fetch func(context.Context) (credentials.Value, error)
	file  string // to watch; may be empty
	now   func() time.Time

	mu       sync.Mutex
	value    credentials.Value
	content  []byte    // of file, at the last attempt
	renewAt  time.Time // zero: never
	tried    time.Time
	failure  error // of the last attempt
	rejected bool
	renewing chan struct{} // closed when the running attempt ends; nil: none runs
}

// newKeyring selects the first source that the environment names. It uses neither the library's chain
// nor its IAM provider, which look into the home directory and ask metadata services.
func newKeyring(server *url.URL, region string, transport http.RoundTripper) (*keyring, error) {
	k := &keyring{now: time.Now}
	client := &http.Client{Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	env, _ := new(credentials.EnvAWS).RetrieveWithCredContext(nil) // never fails
	file, token := os.Getenv("AWS_SHARED_CREDENTIALS_FILE"), os.Getenv("AWS_WEB_IDENTITY_TOKEN_FILE")
	switch {
	case env.AccessKeyID != "":
		k.fetch = func(context.Context) (credentials.Value, error) { return env, nil }
	case file != "":
		k.file, k.fetch = file, fromFile(file, client)
		_, err := k.Retrieve()
		return k, err
	case token != "":
		endpoint, err := stsEndpoint(server, region)
		if err == nil {
			_, err = readToken(token)
		}
		k.fetch = fromWebIdentity(token, os.Getenv("AWS_ROLE_ARN"), endpoint, client)
		return k, err
	default:
		return nil, errNoCredentials
	}
	return k, nil
}

func fromFile(file string, client *http.Client) func(context.Context) (credentials.Value, error) {
	return func(ctx context.Context) (credentials.Value, error) {
		v, err := (&credentials.FileAWSCredentials{Filename: file}).RetrieveWithCredContext(&credentials.CredContext{Client: client, Context: ctx})
		switch {
		case err == nil && v.AccessKeyID != "":
			return v, nil
		case errors.Is(err, os.ErrNotExist) || errors.Is(err, os.ErrPermission):
			return v, fmt.Errorf("%w (%w)", errNoCredentials, err)
		}
		// Not err: the parser quotes lines of the file, which may hold a secret.
		return v, fmt.Errorf("AWS_SHARED_CREDENTIALS_FILE: %s has no credentials for the profile %s: give it aws_access_key_id and aws_secret_access_key, or a credential_process that succeeds",
			file, cmp.Or(os.Getenv("AWS_PROFILE"), "default"))
	}
}

// stsEndpoint returns where a web identity token is exchanged. The token goes to Amazon only if the
// bucket is there: other servers offer STS at their own address.
func stsEndpoint(server *url.URL, region string) (string, error) {
	if text := os.Getenv("AWS_ENDPOINT_URL_STS"); text != "" {
		if u, err := url.Parse(text); err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http" {
			return "", errors.New("AWS_ENDPOINT_URL_STS: not a URL such as https://sts.example.org")
		}
		return text, nil
	}
	switch {
	case !s3utils.IsAmazonEndpoint(*server):
		return server.Scheme + "://" + server.Host, nil
	case os.Getenv("AWS_ROLE_ARN") == "":
		return "", errors.New("AWS_WEB_IDENTITY_TOKEN_FILE needs AWS_ROLE_ARN, the role to assume")
	case strings.HasPrefix(region, "cn-"):
		return "https://sts." + region + ".amazonaws.com.cn", nil
	}
	return "https://sts." + region + ".amazonaws.com", nil
}

func readToken(file string) (*credentials.WebIdentityToken, error) {
	b, err := os.ReadFile(file)
	if b = bytes.TrimSpace(b); err == nil && len(b) == 0 {
		err = fmt.Errorf("%s is empty", file)
	}
	if err != nil {
		return nil, fmt.Errorf("AWS_WEB_IDENTITY_TOKEN_FILE: %w", err)
	}
	return &credentials.WebIdentityToken{Token: string(b)}, nil
}

// stsRefusals are the codes with which STS blames the request.
var stsRefusals = []string{"AccessDenied", "ExpiredToken", "ExpiredTokenException", "IDPRejectedClaim", "InvalidIdentityToken", "InvalidParameterValue", "MissingParameter", "RegionDisabledException", "ValidationError"}

// fromWebIdentity reads the token for each exchange, because its issuer replaces it.
func fromWebIdentity(file, role, endpoint string, client *http.Client) func(context.Context) (credentials.Value, error) {
	return func(ctx context.Context) (credentials.Value, error) {
		token, err := readToken(file)
		if err != nil {
			return credentials.Value{}, err
		}
		sts := credentials.STSWebIdentity{STSEndpoint: endpoint, RoleARN: role, GetWebIDTokenExpiry: func() (*credentials.WebIdentityToken, error) { return token, nil }}
		v, err := sts.RetrieveWithCredContext(&credentials.CredContext{Client: client, Context: ctx})
		if said, _ := errors.AsType[credentials.ErrorResponse](err); slices.Contains(stsRefusals, said.STSError.Code) {
			return v, fmt.Errorf("%s does not accept the web identity token: check AWS_ROLE_ARN, and that the role trusts the token's issuer and subject (%s: %s)", endpoint, said.STSError.Code, said.STSError.Message)
		}
		if err == nil && v.AccessKeyID == "" {
			err = errors.New("the response is empty")
		}
		if err != nil {
			return v, fmt.Errorf("%w: %s returns no credentials for the web identity token: check that AWS_ENDPOINT_URL_STS names the STS server (%w)", files.ErrUnreachable, endpoint, err)
		}
		return v, nil
	}
}

// IsExpired implements credentials.Provider. It makes the library ask for each request.
func (k *keyring) IsExpired() bool { return true }

// Retrieve implements credentials.Provider.
func (k *keyring) Retrieve() (credentials.Value, error) { return k.RetrieveWithCredContext(nil) }

// RetrieveWithCredContext implements credentials.Provider. It waits for at most renewTimeout.
func (k *keyring) RetrieveWithCredContext(*credentials.CredContext) (credentials.Value, error) {
	var content []byte
	if k.file != "" {
		content, _ = os.ReadFile(k.file) // fetch reports the error
	}
	if done := k.renewIfDue(content); done != nil {
		select {
		case <-done:
		case <-time.After(renewTimeout): // a credential_process cannot be interrupted
		}
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if !k.usableLocked() {
		return credentials.Value{}, credentialsError{cmp.Or(k.failure, fmt.Errorf("%w: the credentials for the bucket have expired, and no new ones have arrived", files.ErrUnreachable))}
	}
	return k.value, nil
}

func (k *keyring) usableLocked() bool {
	return k.value.AccessKeyID != "" && (k.value.Expiration.IsZero() || k.now().Before(k.value.Expiration))
}

// renewIfDue starts an attempt if one is due. It returns a channel if the caller must wait for it.
func (k *keyring) renewIfDue(content []byte) <-chan struct{} {
	k.mu.Lock()
	defer k.mu.Unlock()
	now, changed := k.now(), !bytes.Equal(content, k.content)
	urgent := changed || k.rejected || !k.usableLocked()
	due := urgent || !k.renewAt.IsZero() && !now.Before(k.renewAt)
	if k.renewing == nil && due && (changed || now.Sub(k.tried) >= renewPause) {
		k.content, k.renewing = content, make(chan struct{})
		go k.renew()
	}
	if !urgent {
		return nil
	}
	return k.renewing
}

func (k *keyring) renew() {
	ctx, cancel := context.WithTimeout(context.Background(), renewTimeout)
	defer cancel()
	v, err := k.fetch(ctx)
	k.mu.Lock()
	defer k.mu.Unlock()
	k.tried, k.failure, k.rejected = k.now(), err, false
	if err == nil {
		k.value, k.renewAt = v, time.Time{}
		if !v.Expiration.IsZero() {
			k.renewAt = k.tried.Add(v.Expiration.Sub(k.tried) / 2)
		}
	}
	close(k.renewing)
	k.renewing = nil
}

// reject records that the server does not accept the credentials, and returns the remedy.
func (k *keyring) reject() (remedy string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.rejected = true
	switch {
	case k.failure != nil:
		return "renewing them failed: " + k.failure.Error()
	case k.file != "":
		return "correct them in " + k.file
	case !k.value.Expiration.IsZero():
		return "they are temporary, and will be renewed"
	}
	return "correct AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
}
