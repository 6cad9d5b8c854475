package node

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"math/big"
	"net/http"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/internal/testenv/rig"
)

const (
	chatName            = "chat.example.org"
	certificateLifetime = 45 * 24 * time.Hour
)

// authority issues certificates for chatName, in files or by ACME (RFC 8555). It validates no challenge: the test says
// whether that would succeed.
type authority struct {
	t         *testing.T
	key       *ecdsa.PrivateKey
	root      *x509.Certificate
	url       string
	misrouted atomic.Bool // the name does not lead to the node
	limited   atomic.Bool // it refuses new orders
	accepted  atomic.Bool // the challenge of the last order
	issued    atomic.Int64
	last      atomic.Pointer[[]byte]
}

func startAuthority(t *testing.T) *authority {
	a := &authority{t: t, key: newKey(t)}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
		NotAfter: time.Now().AddDate(10, 0, 0),
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, a.key.Public(), a.key)
	succeed(t, err)
	a.root, err = x509.ParseCertificate(der)
	succeed(t, err)
	a.url = rig.Serve(t, a).URL
	return a
}

func newKey(t *testing.T) *ecdsa.PrivateKey {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	succeed(t, err)
	return key
}

func (a *authority) issue(key crypto.PublicKey, lifetime time.Duration) []byte {
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1 + a.issued.Add(1)), DNSNames: []string{chatName},
		NotBefore: time.Now(), NotAfter: time.Now().Add(lifetime),
	}
	der, err := x509.CreateCertificate(rand.Reader, template, a.root, key, a.key)
	if err != nil {
		a.t.Error(err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}

// writeFiles puts a new certificate into a directory, as certbot does, and returns the settings that name it.
func (a *authority) writeFiles(dir string, lifetime time.Duration) values {
	key, flags := newKey(a.t), values{"tls-cert": filepath.Join(dir, "cert.pem"), "tls-key": filepath.Join(dir, "key.pem")}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	succeed(a.t, err)
	succeed(a.t, os.WriteFile(flags["tls-key"], pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), 0o600))
	succeed(a.t, os.WriteFile(flags["tls-cert"], a.issue(key.Public(), lifetime), 0o600))
	succeed(a.t, os.Chtimes(flags["tls-key"], time.Now(), time.Now()))
	succeed(a.t, os.Chtimes(flags["tls-cert"], time.Now(), time.Now()))
	return flags
}

// configure makes a node use this authority, without the TLS that the flag requires.
func (a *authority) configure(c config.Config) config.Config {
	c.ACMEDomains, c.ACMEDirectory = []string{chatName}, a.url
	return c
}

// browserTLS returns the settings of a browser that trusts the authority.
func (a *authority) browserTLS() *tls.Config {
	roots := x509.NewCertPool()
	roots.AddCert(a.root)
	return &tls.Config{ServerName: chatName, RootCAs: roots}
}

// visit returns why a browser cannot connect to a node.
func (a *authority) visit(n *node) error {
	conn, err := rig.Dial(a.t.Context(), n.public.Addr().String())
	if err != nil {
		return err
	}
	defer conn.Close()
	return tls.Client(conn, a.browserTLS()).Handshake()
}

func (a *authority) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	base := "http://" + r.Host
	w.Header().Set("Replay-Nonce", rand.Text())
	w.Header().Set("Location", base+r.URL.Path+"/1")
	switch r.URL.Path {
	case "/account":
		w.WriteHeader(http.StatusCreated)
		fmt.Fprint(w, `{"status":"valid"}`)
	case "/order":
		if a.limited.Load() {
			w.Header().Set("Retry-After", "3600")
			w.WriteHeader(http.StatusTooManyRequests)
			fmt.Fprint(w, `{"type":"urn:ietf:params:acme:error:rateLimited","detail":"too many failed authorizations"}`)
			return
		}
		w.WriteHeader(http.StatusCreated)
		if a.misrouted.Load() {
			a.accepted.Store(false)
			fmt.Fprintf(w, `{"status":"pending","authorizations":["%s/authorization"]}`, base)
			return
		}
		fmt.Fprintf(w, `{"status":"ready","finalize":"%s/finalize"}`, base)
	case "/challenge":
		a.accepted.Store(true)
		fmt.Fprint(w, `{"type":"tls-alpn-01","status":"processing"}`)
	case "/authorization": // a failed validation has the status 200 (RFC 8555, section 7.5.1)
		status, problem := "pending", "null"
		if a.accepted.Load() {
			status, problem = "invalid", `{"type":"urn:ietf:params:acme:error:connection","detail":"nothing responds on port 443"}`
		}
		fmt.Fprintf(w, `{"status":%q,"identifier":{"type":"dns","value":%q},"challenges":[{"type":"tls-alpn-01","url":"%s/challenge","token":"t","status":%[1]q,"error":%[4]s}]}`,
			status, chatName, base, problem)
	case "/finalize":
		request, err := readCertificateRequest(r)
		if err != nil {
			a.t.Error(err)
			return
		}
		a.last.Store(new(a.issue(request.PublicKey, certificateLifetime)))
		fmt.Fprintf(w, `{"status":"valid","certificate":"%s/certificate"}`, base)
	case "/certificate":
		_, _ = w.Write(*a.last.Load())
	default:
		fmt.Fprintf(w, `{"newNonce":"%s/nonce","newAccount":"%[1]s/account","newOrder":"%[1]s/order"}`, base)
	}
}

func readCertificateRequest(r *http.Request) (*x509.CertificateRequest, error) {
	var signed struct{ Payload string }
	if err := json.NewDecoder(r.Body).Decode(&signed); err != nil {
		return nil, err
	}
	payload, err := base64.RawURLEncoding.DecodeString(signed.Payload)
	if err != nil {
		return nil, err
	}
	der, err := base64.RawURLEncoding.DecodeString(parseObject(payload).text("csr"))
	if err != nil {
		return nil, err
	}
	return x509.ParseCertificateRequest(der)
}
