package config

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/jwks"
	"github.com/klatch-chat/klatch/internal/lib/weborigin"
)

// setting is a flag, an environment variable and a key of the configuration file.
type setting struct {
	Name     string
	Shape    shape
	Value    string // the placeholder in --help
	Usage    string
	Fallback string // the default as text; empty: unset
	Derived  string // describes a default that depends on other settings or on the machine
	Live     bool   // SIGHUP applies it to a running node
	tls      bool   // cannot make a running node start or stop using TLS
	recent   bool   // a backup leaves its default out, because earlier releases refuse a file that has it
	Set      func(c *Config, text string) error

	// afterFile, if set, receives the result of reading a secret's file, and an error then does not refuse the settings.
	afterFile func(c *Config, err error)
}

// Env returns the setting's environment variable: --max-message is KLATCH_MAX_MESSAGE.
func (s *setting) Env() string { return EnvName(s.Name) }

// EnvName returns the environment variable of a flag: --max-message is KLATCH_MAX_MESSAGE.
func EnvName(name string) string {
	return "KLATCH_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
}

// Settings lists all settings in the order of --help.
var Settings = []setting{
	{Name: "addr", Value: "HOST:PORT", Fallback: "127.0.0.1:8080",
		Usage: "web client, REST, WebSocket and Socket.IO",
		Set:   func(c *Config, text string) error { return SetAddr(&c.Addr, withLoopback(text)) }},
	{Name: "ops-addr", Value: "HOST:PORT", Fallback: "127.0.0.1:8081",
		Usage: "/metrics (Prometheus) and /debug/pprof; off for none",
		Set:   setOpsAddr},
	{Name: "data", Value: "DIR", Fallback: "./klatch-data",
		Usage: "the data directory, created if missing",
		Set:   func(c *Config, text string) error { c.Data = text; return nil }},
	{Name: "memory", Shape: sizeShape, Value: "SIZE", Derived: "up to 416MiB, by the memory limit",
		Usage: "total size of all caches",
		Set:   func(c *Config, text string) (err error) { c.Memory, err = parseSize(text); return err }},
	{Name: "registration", Live: true, Value: "WHO", Derived: "invite; open for direct requests to a loopback --addr without --public-url",
		Usage: "who may create an account: everybody (open), people with an invitation (invite), or nobody (closed)",
		Set:   setRegistration},
	{Name: "session-lifetime", recent: true, Value: "DURATION", Fallback: "30d",
		Usage: "how long a sign-in lasts, counted from its last renewal; at most 400d; set it on every node",
		Set:   setSessionLifetime},
	{Name: "session-renewal", recent: true, Shape: switchShape, Value: "SWITCH", Fallback: "on",
		Usage: "on lets the web client extend a session that is in use; off ends every session after --session-lifetime; set it on every node",
		Set:   func(c *Config, text string) error { return setSwitch(&c.SessionRenewal, text) }},
	{Name: "app-mode", Shape: switchShape, Value: "SWITCH", Derived: "the stored mode, else off; a new installation with JWTs must set it",
		Usage: "on is for chat inside an app: users see only people with whom they share a room, and only the backend creates rooms, changes members and sets names; off is for a team; the choice is stored with the data",
		Set:   setAppMode},
	{Name: "app-disable", recent: true, Shape: ListShape, Value: "LIST",
		Usage: "what app mode also turns off for users: direct-rooms, edits or deletions, separated by commas; set it on every node",
		Set:   setAppDisable},
	{Name: "show-subjects", recent: true, Shape: switchShape, Value: "SWITCH", Fallback: "off",
		Usage: "add your app's own user ids, as sub, to users, messages and events, and name new accounts after them; other users can then read them, so leave it off if they are e-mail addresses or confidential; set it on every node",
		Set:   func(c *Config, text string) error { return setSwitch(&c.ShowSubjects, text) }},
	{Name: "cluster-addr", Value: "HOST:PORT", Derived: "off; with --join or --nats :7946, or 127.0.0.1:0 if all their addresses are on loopback",
		Usage: "address for other nodes of the cluster, TCP and UDP; makes this node a member of one",
		Set:   setClusterAddr},
	{Name: "cluster-advertise", Value: "HOST:PORT",
		Usage: "address under which other nodes reach --cluster-addr, if it differs: behind NAT, or in a container with published ports",
		Set:   setClusterAdvertise},
	{Name: "join", Shape: ListShape, Value: "HOST[:PORT],...",
		Usage: "members of the cluster; one reachable member is enough",
		Set:   func(c *Config, text string) (err error) { c.Join, err = parseList(text, memberAddress); return err }},
	{Name: "cluster-key", Shape: secretShape, Value: "KEY",
		Usage: "secret of all nodes of the cluster, required unless all are on loopback and run as one user, who then gets a generated one; klatch cluster key prints a new one; better in the environment, because other users of the machine can see flags",
		Set:   func(c *Config, text string) (err error) { c.ClusterKey, err = cluster.ParseKey(text); return err }},
	{Name: "write-concern", Value: "LEVEL", Fallback: "one",
		Usage: "nodes that have a write on disk when it is acknowledged: this node (local), one peer too (one), or more than half of all members (majority)",
		Set:   setWriteConcern},
	{Name: "nats", Shape: secretShape, Value: "URL,...",
		Usage: "NATS servers with JetStream; makes this node stateless, with its log in a stream and the rest in --files-bucket; a URL with USER:PASSWORD@ is better in the environment",
		Set:   setNATS},
	{Name: "nats-stream", Value: "NAME", Derived: "klatch",
		Usage: "the stream, created if missing; each installation on one NATS account needs its own",
		Set:   setNATSStream},
	{Name: "nats-creds", Value: "FILE",
		Usage: "credentials file of a NATS user, with its JWT and seed",
		Set:   func(c *Config, text string) error { c.NATS.Creds = text; return nil }},
	{Name: "nats-ca", Value: "FILE",
		Usage: "PEM certificates of the authority of the NATS servers, if the system does not trust it; requires TLS",
		Set:   func(c *Config, text string) error { c.NATS.CA = text; return nil }},
	{Name: "nats-cert", Value: "FILE",
		Usage: "PEM certificate of this node, for NATS servers that verify clients",
		Set:   func(c *Config, text string) error { c.NATS.Cert = text; return nil }},
	{Name: "nats-key", Value: "FILE",
		Usage: "PEM key of --nats-cert",
		Set:   func(c *Config, text string) error { c.NATS.Key = text; return nil }},
	{Name: "heartbeat-interval", Value: "DURATION", Fallback: "25s",
		Usage: "idle time of a real-time connection before the node sends a ping",
		Set:   func(c *Config, text string) error { return setDuration(&c.HeartbeatInterval, text) }},
	{Name: "heartbeat-timeout", Value: "DURATION", Fallback: "20s",
		Usage: "timeout for the response to a ping",
		Set:   func(c *Config, text string) error { return setDuration(&c.HeartbeatTimeout, text) }},
	{Name: "compression", Shape: switchShape, Value: "SWITCH", Fallback: "off",
		Usage: "on compresses WebSocket messages for clients that support it: fewer bytes, more CPU",
		Set:   func(c *Config, text string) error { return setSwitch(&c.Compression, text) }},
	{Name: "max-connections", Shape: countShape, Value: "N", Derived: "from the descriptor limit",
		Usage: "maximum number of real-time connections of this node",
		Set:   setMaxConnections},
	{Name: "max-user-connections", Live: true, Shape: countShape, Value: "N", Fallback: "100",
		Usage: "maximum number of real-time connections of one user; 0 is no limit",
		Set:   func(c *Config, text string) error { return setCount(&c.MaxUserConnections, text) }},
	{Name: "max-address-connections", Live: true, Shape: countShape, Value: "N", Fallback: "0",
		Usage: "maximum number of real-time connections of one address; 0 is no limit",
		Set:   func(c *Config, text string) error { return setCount(&c.MaxAddressConnections, text) }},
	{Name: "rate-limit", Live: true, Value: "RATE", Fallback: "20/s,burst=60",
		Usage: "rate limit of one user's frames and writing requests; off for benchmarks and trusted networks",
		Set:   func(c *Config, text string) (err error) { c.UserRate, err = parseRate(text); return err }},
	{Name: "max-message", Shape: sizeShape, Value: "SIZE", Fallback: "16KiB",
		Usage: "maximum size of a message's body",
		Set:   setMaxMessage},
	{Name: "max-upload", Shape: sizeShape, Value: "SIZE", Fallback: "32MiB",
		Usage: "maximum size of an uploaded file",
		Set:   func(c *Config, text string) (err error) { c.MaxUpload, err = parseSize(text); return err }},
	{Name: "user-quota", Shape: sizeShape, Value: "SIZE", Fallback: "0",
		Usage: "storage quota for the files in one user's messages; 0 is no limit",
		Set:   func(c *Config, text string) (err error) { c.UserQuota, err = parseSize(text); return err }},
	{Name: "files-quota", Shape: sizeShape, Value: "SIZE", Fallback: "0",
		Usage: "storage quota for the files in all messages; with deleted files, which stay for a day, storage can reach twice that, so set half of what files may take; 0 is no limit except the disk, part of which stays free",
		Set:   func(c *Config, text string) (err error) { c.FilesQuota, err = parseSize(text); return err }},
	{Name: "unposted-quota", Shape: sizeShape, Value: "SIZE", Derived: "1GiB, or 32 times --max-upload if that is more",
		Usage: "storage quota for one user's uploads of a day that are not posted; 0 is no limit",
		Set:   func(c *Config, text string) (err error) { c.UnpostedQuota, err = parseSize(text); return err }},
	{Name: "files-bucket", Value: "URL",
		Usage: "keep files in this bucket of an S3 server, https://SERVER/BUCKET[/PREFIX], the same on all nodes, and not on each node's disk; credentials come from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, AWS_SHARED_CREDENTIALS_FILE or AWS_WEB_IDENTITY_TOKEN_FILE",
		Set:   func(c *Config, text string) error { c.FilesBucket = text; return nil }},
	{Name: "backup-bucket", Value: "URL",
		Usage: "back up continuously to this bucket of an S3 server, https://SERVER/BUCKET[/PREFIX], with the credentials of --files-bucket; in a cluster set it on one node",
		Set:   func(c *Config, text string) error { c.Backup.Bucket = text; return nil }},
	{Name: "backup-every", recent: true, Value: "DURATION", Fallback: "10s",
		Usage: "how often new writes go to --backup-bucket: about the most that a lost disk costs",
		Set:   setBackupEvery},
	{Name: "backup-keep", recent: true, Value: "DURATION", Fallback: "7d",
		Usage: "how far back --backup-bucket can be restored, at least 1h; it holds deleted content for that long",
		Set:   setBackupKeep},
	{Name: "backup-key", Shape: secretShape, Value: "KEY",
		Usage: "encrypt --backup-bucket with this secret key of age-keygen; without it the backup is lost; better in the environment, because other users of the machine can see flags",
		Set:   setBackupKey, afterFile: afterBackupKeyFile},
	{Name: "tls-cert", Live: true, tls: true, Value: "FILE",
		Usage: "serve TLS with this PEM certificate chain; a new file is used without a restart",
		Set:   func(c *Config, text string) error { c.TLSCert = text; return nil }},
	{Name: "tls-key", Live: true, tls: true, Value: "FILE",
		Usage: "PEM key of --tls-cert",
		Set:   func(c *Config, text string) error { c.TLSKey = text; return nil }},
	{Name: "acme-domain", Shape: ListShape, Value: "HOST,...",
		Usage: "serve TLS with a certificate for these names, obtained and renewed by ACME (RFC 8555); the authority must reach --addr at port 443 of each name; you accept the authority's terms",
		Set:   setACMEDomains},
	{Name: "acme-directory", Value: "URL", Derived: "Let's Encrypt",
		Usage: "ACME directory of the certificate authority",
		Set:   setACMEDirectory},
	{Name: "acme-email", Value: "ADDRESS",
		Usage: "contact address for the certificate authority",
		Set:   setACMEEmail},
	{Name: "trusted-proxies", Live: true, Shape: ListShape, Value: "CIDR,...", Fallback: "loopback",
		Usage: "proxies whose X-Forwarded-For is trusted: addresses, networks, loopback, or none",
		Set:   func(c *Config, text string) (err error) { c.TrustedProxies, err = ParseNetworks(text); return err }},
	{Name: "base-path", Value: "PATH",
		Usage: "path under which a proxy passes requests on, such as /chat for https://example.org/chat/",
		Set:   setBasePath},
	{Name: "public-url", Value: "URL", Derived: "https and the first --acme-domain",
		Usage: "address at which people open the web client, such as https://chat.example.org; invitation links, cookies, the origin check and the OpenID Connect redirect URI follow it",
		Set:   setPublicURL},
	{Name: "cors-origins", Live: true, Shape: ListShape, Value: "ORIGIN,...",
		Usage: "origins whose pages may call REST with a token, such as https://app.example.org, or https://*.example.org for all subdomains",
		Set: func(c *Config, text string) (err error) {
			c.CORSOrigins, err = parseList(text, weborigin.ParsePattern)
			return err
		}},
	{Name: "socketio-redis", Shape: secretShape, Value: "URL",
		Usage: "deliver the events of @socket.io/redis-emitter and of other Socket.IO servers in this Redis, redis://:PASSWORD@HOST:PORT or rediss://, to Socket.IO clients; set it on every node, better in the environment, because other users of the machine can see flags",
		Set:   func(c *Config, text string) error { c.SocketIORedis = text; return nil }},
	{Name: "auth-jwt-secret", Live: true, Shape: secretShape, Value: "SECRET",
		Usage: "accept users of another backend by its HS256 JWTs, signed with this secret; better in the environment, because other users of the machine can see flags",
		Set:   setJWTSecret},
	{Name: "auth-jwks", Live: true, Value: "URL",
		Usage: "accept users of another backend by its JWTs signed with a key of this JWK Set (RFC 7517); https, or http on loopback and private networks",
		Set:   func(c *Config, text string) error { return setIssuerURL(&c.JWKS, text) }},
	{Name: "auth-issuer", Live: true, Value: "ISSUER",
		Usage: "required iss of JWTs; --auth-jwks needs it; unset: any",
		Set:   func(c *Config, text string) error { c.JWTIssuer = text; return nil }},
	{Name: "auth-audience", Live: true, Shape: ListShape, Value: "AUDIENCE,...",
		Usage: "accepted values of aud in JWTs; --auth-jwks needs it; unset: only tokens without aud are accepted",
		Set:   setJWTAudience},
	{Name: "auth-subject-claim", recent: true, Value: "CLAIM", Fallback: "sub",
		Usage: "the claim of JWTs that has the user's id, such as userId or user.id; its value names the account, so change this only to a claim with the same values; set it on every node",
		Set:   setSubjectClaim},
	{Name: "oidc-issuer", Value: "URL",
		Usage: "let people sign in at this OpenID Connect provider, as its iss names it; without --oidc-allowed-domains, --oidc-allowed-claims, --oidc-invite-only or --oidc-allow-everybody, --registration decides who gets an account",
		Set:   func(c *Config, text string) error { return setIssuerURL(&c.OIDC.Issuer, text) }},
	{Name: "oidc-client-id", Value: "ID",
		Usage: "this server's client ID at the provider, which must know the redirect URI https://HOST/signin/callback",
		Set:   func(c *Config, text string) error { c.OIDC.ClientID = text; return nil }},
	{Name: "oidc-client-secret", Shape: secretShape, Value: "SECRET",
		Usage: "the secret of --oidc-client-id; better in the environment or in the file, because other users of the machine can see flags",
		Set:   func(c *Config, text string) error { c.OIDC.ClientSecret = text; return nil }},
	{Name: "oidc-username-claim", Value: "CLAIM", Fallback: "preferred_username",
		Usage: "claim that the usernames of new accounts are made from",
		Set:   func(c *Config, text string) error { c.OIDC.UsernameClaim = text; return nil }},
	{Name: "oidc-name", Value: "NAME", Derived: "the host of --oidc-issuer",
		Usage: "name of the provider on the button: \"Sign in with NAME\"",
		Set:   func(c *Config, text string) error { c.OIDC.Name = text; return nil }},
	{Name: "oidc-allowed-domains", Shape: ListShape, Value: "DOMAIN,...",
		Usage: "admit only people whose verified e-mail address has one of these domains, or who have an invitation",
		Set:   setOIDCDomains},
	{Name: "oidc-allowed-claims", Shape: ListShape, Value: "CLAIM=VALUE,...",
		Usage: "admit only people who have one of these, such as groups=staff or realm_access.roles=chat, or an invitation",
		Set:   func(c *Config, text string) error { return setOIDCClaims(&c.OIDCRules.Claims, text) }},
	{Name: "oidc-invite-only", Shape: switchShape, Value: "SWITCH", Fallback: "off",
		Usage: "on creates an account for a person of the provider only with an invitation",
		Set:   func(c *Config, text string) error { return setSwitch(&c.OIDCRules.InviteOnly, text) }},
	{Name: "oidc-allow-everybody", recent: true, Shape: switchShape, Value: "SWITCH", Fallback: "off",
		Usage: "on creates an account for everybody who can sign in at the provider, whatever --registration says; only for a provider that has nobody but your people",
		Set:   func(c *Config, text string) error { return setSwitch(&c.OIDCRules.Everybody, text) }},
	{Name: "oidc-admin-claims", Shape: ListShape, Value: "CLAIM=VALUE,...",
		Usage: "people who have one of these are administrators, such as groups=chat-admins; checked at each sign-in",
		Set:   func(c *Config, text string) error { return setOIDCClaims(&c.OIDCRules.Admins, text) }},
	{Name: "oidc-scopes", Shape: ListShape, Value: "SCOPE,...",
		Usage: "scopes to request, such as groups, besides openid, profile, email and, for the refresh, offline_access if the provider lists it; -SCOPE leaves one out",
		Set:   setOIDCScopes},
	{Name: "oidc-refresh-every", recent: true, Value: "DURATION", Fallback: "0",
		Usage: "how often, from 1s to 24h, to check each person's claims at the provider, which must issue offline refresh tokens, and to suspend those whom it does not confirm; 0: only at sign-on; set it on every node",
		Set:   func(c *Config, text string) error { return setInterval(&c.OIDCRules.RefreshEvery, text) }},
	{Name: "oidc-only", recent: true, Shape: switchShape, Value: "SWITCH", Fallback: "off",
		Usage: "on refuses passwords; klatch admin user link, on the server, still lets somebody in; set it on every node",
		Set:   func(c *Config, text string) error { return setSwitch(&c.OIDCRules.Only, text) }},
	{Name: "erase-every", Value: "DURATION", Fallback: "24h",
		Usage: "how often all nodes remove deleted and replaced content from their disks; 0: only by klatch admin erase; set it on every node",
		Set:   setEraseEvery},
	{Name: "notify-delay", Value: "DURATION", Fallback: "5s",
		Usage: "how long a message waits to be read before it notifies by Web Push or webhook; it waits 30 times as long, up to 150s, while the person uses a client; after a push a conversation pauses for four times as long",
		Set:   setNotifyDelay},
	{Name: "push-contact", Value: "ADDRESS",
		Usage: "your e-mail address or https URL, for push services that have a complaint; without it they get the host of --public-url; a private name, such as one under .local, is passed over, because Apple refuses it",
		Set:   setPushContact},
	{Name: "push-allow", Shape: ListShape, Value: "CIDR,...",
		Usage: "addresses that push services may have although they are not public: addresses, networks or loopback; every user can make the server post to them",
		Set:   func(c *Config, text string) (err error) { c.PushAllow, err = ParseNetworks(text); return err }},
	{Name: "smtp", recent: true, Shape: secretShape, Value: "URL",
		Usage: "send e-mail through smtp://USER:PASSWORD@HOST:PORT?from=ADDRESS or smtps://; requires --public-url; set it on every node, better in the environment, because other users of the machine can see flags",
		Set:   setSMTP},
	{Name: "digest-every", recent: true, Value: "DURATION", Fallback: "1h",
		Usage: "with --smtp, the least time between two e-mails with a user's missed messages; 0: no text of messages leaves by e-mail; set it on every node",
		Set:   func(c *Config, text string) error { return setInterval(&c.DigestEvery, text) }},
	{Name: "livekit-url", recent: true, Value: "URL",
		Usage: "offer calls through the LiveKit server at this private address, such as http://127.0.0.1:7880; set it on every node",
		Set:   setLiveKitURL},
	{Name: "livekit-key", recent: true, Value: "NAME",
		Usage: "the name of LiveKit's API key, if an existing LiveKit does not call it klatch; set it on every node",
		Set:   func(c *Config, text string) error { c.LiveKitKey = text; return nil }},
	{Name: "livekit-secret", recent: true, Shape: secretShape, Value: "SECRET",
		Usage: "the secret of LiveKit's API key; set it on every node, better in the environment",
		Set:   setLiveKitSecret},
	{Name: "meeting-url", recent: true, Value: "URL",
		Usage: "without LiveKit, offer a button that posts this link with a random {id}, such as https://meet.example.org/{id}",
		Set:   setMeetingURL},
	{Name: "mcp-oauth", recent: true, Shape: switchShape, Value: "SWITCH", Fallback: "on",
		Usage: "on lets people connect MCP clients to their accounts; off also refuses existing grants; set it on every node",
		Set:   func(c *Config, text string) error { return setSwitch(&c.MCPOAuth, text) }},
	{Name: "link-previews", recent: true, Shape: switchShape, Value: "SWITCH", Fallback: "on",
		Usage: "on lets administrators switch link previews on; off forbids them; set it on every node",
		Set:   func(c *Config, text string) error { return setSwitch(&c.LinkPreviews, text) }},
	{Name: "link-previews-allow", recent: true, Shape: ListShape, Value: "CIDR,...",
		Usage: "addresses that get link previews although they are not public: addresses, networks or loopback; every user can make the server request their pages",
		Set:   func(c *Config, text string) (err error) { c.LinkPreviewsAllow, err = ParseNetworks(text); return err }},
	{Name: "outbound", recent: true, Shape: switchShape, Value: "SWITCH", Fallback: "on",
		Usage: "off sends no webhooks, Web Push or e-mail, requests no links, and ignores LiveKit: for a restored copy beside the original",
		Set: func(c *Config, text string) error {
			var on bool
			err := setSwitch(&on, text)
			c.OutboundOff = !on
			return err
		}},
	{Name: "outbound-allow", Shape: ListShape, Value: "CIDR,...",
		Usage: "addresses that webhooks may reach although they are not public: addresses, networks or loopback; set it on every node",
		Set:   func(c *Config, text string) (err error) { c.OutboundAllow, err = ParseNetworks(text); return err }},
	{Name: "outbound-proxy", recent: true, Shape: secretShape, Value: "URL",
		Usage: "HTTP proxy for all requests to public addresses, as http://HOST:PORT; a URL with USER:PASSWORD@ is better in the environment",
		Set:   setOutboundProxy},
	{Name: "outbound-proxy-bypass", recent: true, Shape: ListShape, Value: "HOST,...",
		Usage: "public destinations that are reached without --outbound-proxy: names with their subdomains, addresses or networks",
		Set:   setOutboundProxyBypass},
	{Name: "outbound-proxy-resolves", recent: true, Shape: switchShape, Value: "SWITCH", Fallback: "off",
		Usage: "on gives --outbound-proxy the names in users' URLs instead of checked addresses; the proxy must then refuse private addresses itself",
		Set:   func(c *Config, text string) error { return setSwitch(&c.OutboundProxy.Resolves, text) }},
	{Name: "before-post-url", Value: "URL",
		Usage: "ask this webhook before a post or edit is stored; it may allow, reject or replace the text; set it on every node",
		Set:   setBeforePostURL},
	{Name: "before-post-secret", Shape: secretShape, Value: "SECRET",
		Usage: "signs the requests to --before-post-url, in base64; better in the environment, because other users of the machine can see flags",
		Set:   setBeforePostSecret},
	{Name: "before-post-timeout", Value: "DURATION", Fallback: "2s",
		Usage: "timeout of a request to --before-post-url, at most 4s",
		Set:   setBeforePostTimeout},
	{Name: "before-post-failure", Value: "POLICY", Fallback: "reject",
		Usage: "what happens to a message if --before-post-url fails or times out: reject or allow",
		Set:   setBeforePostFailure},
	{Name: "access-log", Live: true, Shape: switchShape, Value: "SWITCH", Fallback: "off",
		Usage: "on logs all HTTP requests, not only refused and failed ones",
		Set:   func(c *Config, text string) error { return setSwitch(&c.AccessLog, text) }},
	{Name: "log-format", Live: true, Value: "FORMAT", Fallback: "text",
		Usage: "text or json",
		Set:   setLogFormat},
	{Name: "log-level", Live: true, Value: "LEVEL", Fallback: "info",
		Usage: "debug, info, warn or error",
		Set:   setLogLevel},
}

func findSetting(name string) *setting {
	for i := range Settings {
		if Settings[i].Name == name {
			return &Settings[i]
		}
	}
	return nil
}

// SettingNames returns the names of all settings.
func SettingNames() []string {
	var names []string
	for _, s := range Settings {
		names = append(names, s.Name)
	}
	return names
}

// SetAddr sets an address to text if that has a host and a port.
func SetAddr(addr *string, text string) error {
	host, port, err := net.SplitHostPort(text)
	if err != nil || strings.ContainsFunc(host, notInHost) {
		return fmt.Errorf("%q is not a valid address: write HOST:PORT, such as 127.0.0.1:8080 or :8080", text)
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return fmt.Errorf("%q is not a valid port: write a number from 0 to 65535", port)
	}
	*addr = text
	return nil
}

// notInHost reports characters that neither names nor addresses of hosts have. The address may
// become part of another program's configuration.
func notInHost(r rune) bool {
	return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune(".-_:%*", r)
}

func setOpsAddr(c *Config, text string) error {
	if strings.EqualFold(text, "off") {
		c.OpsAddr = ""
		return nil
	}
	return SetAddr(&c.OpsAddr, withLoopback(text))
}

// withLoopback completes a port alone to an address on this machine, where the defaults are too.
func withLoopback(text string) string {
	if _, err := strconv.ParseUint(text, 10, 16); err == nil {
		return "127.0.0.1:" + text
	}
	return text
}

func setRegistration(c *Config, text string) error {
	switch r := engine.Registration(strings.ToLower(text)); r {
	case engine.RegistrationOpen, engine.RegistrationInvite, engine.RegistrationClosed:
		c.Registration = r
		return nil
	}
	return fmt.Errorf("%q is not open, invite or closed", text)
}

// minHeartbeat keeps a typing error (25ms) from flooding every client.
const minHeartbeat = time.Second

func setDuration(d *time.Duration, text string) error {
	v, err := time.ParseDuration(text)
	if err != nil {
		return fmt.Errorf("%q is not a valid duration: write 25s or 1m30s", text)
	}
	if v < minHeartbeat {
		return fmt.Errorf("%s is too short: at least %s", text, minHeartbeat)
	}
	*d = v
	return nil
}

func setSwitch(on *bool, text string) error {
	switch strings.ToLower(text) {
	case "on", "true":
		*on = true
	case "off", "false":
		*on = false
	default:
		return fmt.Errorf("%q is not on or off", text)
	}
	return nil
}

func setCount(n *int, text string) error {
	v, err := strconv.ParseUint(text, 10, 31)
	if err != nil {
		return fmt.Errorf("%q is not a valid count: write 0 or a positive number", text)
	}
	*n = int(v)
	return nil
}

func setMaxConnections(c *Config, text string) error {
	if err := setCount(&c.MaxConnections, text); err != nil {
		return err
	}
	if c.MaxConnections == 0 {
		return errors.New("the limit must be at least 1 connection")
	}
	return nil
}

func setMaxMessage(c *Config, text string) error {
	n, err := parseSize(text)
	c.MaxMessage = int(min(n, maxMessage+1)) // finish refuses it, whatever the size of int
	return err
}

// ParseNetworks parses a list of networks, as flags take them.
func ParseNetworks(text string) (networks []netip.Prefix, _ error) {
	groups, err := parseList(text, parseNetwork)
	return slices.Concat(groups...), err
}

func setPublicURL(c *Config, text string) error {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || u.User != nil || u.RawQuery != "" || u.Fragment != "" {
		return fmt.Errorf("%q is not a valid public URL: write https://chat.example.org", text)
	}
	if _, err := weborigin.Of(u); err != nil {
		return fmt.Errorf("%q is not a valid public URL: %w", text, err)
	}
	c.PublicURL = strings.TrimRight(text, "/")
	return nil
}

// parseList parses each item of a list with commas. none is the empty list, also that of the file.
func parseList[T any](text string, parse func(word string) (T, error)) (list []T, _ error) {
	if text == "none" {
		return nil, nil
	}
	for word := range strings.SplitSeq(text, ",") {
		item, err := parse(strings.TrimSpace(word))
		if err != nil {
			return nil, err
		}
		list = append(list, item)
	}
	return list, nil
}

func parseNetwork(word string) ([]netip.Prefix, error) {
	if word == "loopback" {
		return []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8"), netip.MustParsePrefix("::1/128")}, nil
	}
	if ip, err := netip.ParseAddr(word); err == nil {
		return []netip.Prefix{netip.PrefixFrom(ip, ip.BitLen())}, nil
	}
	p, err := netip.ParsePrefix(word)
	if err != nil {
		return nil, fmt.Errorf("%q is not a valid network: write 10.0.0.0/8, an address, loopback or none", word)
	}
	return []netip.Prefix{p.Masked()}, nil
}

// minSecret is the size of the hash, as RFC 7518, 3.2 requires.
const minSecret = 32

func setJWTSecret(c *Config, text string) error {
	if len(text) < minSecret {
		return fmt.Errorf("the secret has %d bytes and needs at least %d, or others can guess it: openssl rand -base64 32 makes a good one", len(text), minSecret)
	}
	c.JWTSecret = []byte(text)
	return nil
}

// setIssuerURL sets a URL from which keys are fetched, or none.
func setIssuerURL(to *string, text string) error {
	if *to = text; text == "" {
		return nil
	}
	return jwks.CheckURL(text)
}

func setJWTAudience(c *Config, text string) (err error) {
	c.JWTAudience, err = parseList(text, func(word string) (string, error) {
		if word == "" {
			return "", errors.New("an audience is empty")
		}
		return word, nil
	})
	return err
}

func setLogFormat(c *Config, text string) error {
	format := strings.ToLower(text)
	if format != "text" && format != "json" {
		return fmt.Errorf("%q is not text or json", text)
	}
	c.LogFormat = format
	return nil
}

func setLogLevel(c *Config, text string) error {
	switch strings.ToLower(text) {
	case "debug", "info", "warn", "error":
		return c.LogLevel.UnmarshalText([]byte(text))
	}
	return fmt.Errorf("%q is not debug, info, warn or error", text)
}
