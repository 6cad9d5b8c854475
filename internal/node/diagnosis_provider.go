package node

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
)

func (d *diagnosis) providerProblems() []feature.Problem {
	return []feature.Problem{{
		Name: "provider_failing", Title: "The identity provider cannot be used", Critical: true,
		Consequence: "Nobody can sign in through it.",
		Remedy:      "Check the provider, `--oidc-issuer`, and whether `--oidc-client-secret` has expired. Restart the node after changing them." + outbound.ProxyAdvice,
		Find: func(_ *engine.Engine, now time.Time) string {
			p, ok := d.node.provider.(*identityProvider)
			if !ok || d.provider == nil {
				return ""
			}
			return cmp.Or(d.provider.attempts.Failing(2, time.Time{}), p.credentials.Failing(2, now.Add(-24*time.Hour)))
		},
	}}
}

// providerProbe reads the provider's metadata. Sign-ins would not reveal an outage: browsers go there, and
// never come back.
type providerProbe struct {
	issuer   string
	proxy    outbound.Proxy
	attempts feature.Attempts
	answered time.Time
}

const probeEvery = 30 * time.Second // while the provider responds

func (p *providerProbe) ask(ctx context.Context, now time.Time) {
	if now.Sub(p.answered) < probeEvery {
		return
	}
	err := checkIssuer(ctx, p.issuer, p.proxy)
	if p.attempts.Note(now, err); err == nil {
		p.answered = now
	}
}

func checkIssuer(ctx context.Context, issuer string, proxy outbound.Proxy) error {
	var metadata struct{ Issuer string }
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true, TLSHandshakeTimeout: askTimeout}
	proxy.Configure(transport)
	defer transport.CloseIdleConnections() // also ends a dial
	ctx, explain := outbound.WatchProxy(ctx)
	err := explain(fetchJSON(ctx, transport, strings.TrimSuffix(issuer, "/")+"/.well-known/openid-configuration", &metadata))
	if err == nil && metadata.Issuer != issuer {
		err = fmt.Errorf("the provider's issuer is %.200q, and --oidc-issuer is %q", metadata.Issuer, issuer)
	}
	return err
}

func fetchJSON(ctx context.Context, by http.RoundTripper, url string, into any) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	response, err := (&http.Client{Transport: by, Timeout: askTimeout}).Do(r)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, 1<<20))
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s returned %d", r.URL.Redacted(), response.StatusCode)
	}
	if err := cmp.Or(err, json.Unmarshal(body, into)); err != nil {
		return fmt.Errorf("read %s: %w", r.URL.Redacted(), err)
	}
	return nil
}
