package bucket

import (
	"errors"
	"net"
	"net/url"
	"regexp"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/s3utils"
)

// virtualQuery says that the host name selects the bucket. The AWS CLI has a setting of this name.
const virtualQuery = "addressing_style=virtual"

// providerHost matches BUCKET.ENDPOINT for well-known providers, and never an endpoint alone.
var providerHost = regexp.MustCompile(`^(.+)\.(?:` + strings.Join([]string{
	`s3(?:-fips)?(?:\.dualstack)?(?:[.-][a-z]+(?:-[a-z]+)+-\d+)?\.amazonaws\.com(?:\.cn)?`,
	`s3\.[a-z0-9-]+\.backblazeb2\.com`,
	`[0-9a-f]{32}(?:\.[a-z-]+)?\.r2\.cloudflarestorage\.com`,
	`[a-z]+\d+\.digitaloceanspaces\.com`,
	`s3(?:\.[a-z0-9-]+)?\.wasabisys\.com`,
	`[a-z]+\d+\.your-objectstorage\.com`,
}, "|") + `)$`)

// anyHost takes the first labels that are long enough for the name of a bucket. The true name does not
// matter: the library joins the two halves again.
var anyHost = regexp.MustCompile(`^(.{3,}?)\..`)

// address is the parsed URL of a bucket.
type address struct {
	url      string   // without a query, for messages
	server   *url.URL // its host determines the region, and may receive a web identity token
	endpoint string   // the host without the bucket
	lookup   minio.BucketLookupType
	name     string
	prefix   string // empty, or with a slash at its end
}

func parse(text string) (a address, err error) {
	u, err := url.Parse(text)
	switch {
	case err != nil: // it could hold a password
		return a, errors.New("not a URL such as https://s3.example.org/bucket")
	case u.User != nil:
		return a, errors.New("leave the credentials out of the URL: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
	case u.Scheme != "https" && u.Scheme != "http", u.Host == "", u.RawQuery != "" && u.RawQuery != virtualQuery, u.Fragment != "":
		return a, errAddress
	}
	a = address{url: strings.TrimSuffix(text, "?"+virtualQuery), server: u, endpoint: u.Host, prefix: strings.Trim(u.Path, "/")}
	host := strings.ToLower(u.Hostname())
	inHost := func(name string) {
		a.name, a.endpoint, a.lookup = name, strings.TrimPrefix(strings.ToLower(u.Host), name+"."), minio.BucketLookupDNS
	}
	if m := providerHost.FindStringSubmatch(host); m != nil {
		inHost(m[1])
		a.server.Host = a.endpoint
		if strings.Contains(a.name, ".") { // a wildcard certificate covers one label
			a.lookup = minio.BucketLookupPath
		}
	} else if u.RawQuery == "" {
		a.name, a.prefix, _ = strings.Cut(a.prefix, "/")
	} else if m := anyHost.FindStringSubmatch(host); m != nil && net.ParseIP(host) == nil && s3utils.CheckValidBucketName(m[1]) == nil {
		inHost(m[1])
	}
	if a.name == "" {
		return a, errAddress
	}
	if a.prefix != "" {
		a.prefix += "/"
	}
	return a, nil
}

var errAddress = errors.New("not a URL such as https://s3.example.org/bucket or https://s3.example.org/bucket/prefix, or https://bucket.example.org/prefix?" + virtualQuery)
