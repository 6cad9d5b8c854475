package cli_test

import (
	"io"
	"log/slog"
	"net/netip"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/cli"
	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
)

// What package cli had when it was released. That this compiles is the test.
var (
	_ func(args []string, stdout, stderr io.Writer) int                       = cli.Main
	_ func(args, environ []string) (shownArgs []string, fullEnviron []string) = cli.HideSecrets
	_ *func() time.Time                                                       = &cli.Clock
	_ *vfs.FS                                                                 = &cli.Disk
	_                                                                         = cli.Config{
		Addr: "", OpsAddr: "", Data: "", Memory: int64(0),
		Registration: engine.Registration(""), MaxMessage: int(0), UserRate: ratelimit.Rate{},
		JWTSecret: []byte(nil), JWKS: "", JWTIssuer: "", JWTAudience: []string(nil),
		ClusterAddr: "", ClusterAdvertise: "", Join: []string(nil), ClusterKey: cluster.Key{}, WriteConcern: engine.Durability(""),
		HeartbeatInterval: time.Duration(0), HeartbeatTimeout: time.Duration(0), Compression: false, AccessLog: false,
		MaxConnections: int(0), MaxUserConnections: int(0), MaxAddressConnections: int(0),
		TLSCert: "", TLSKey: "", ACMEDomains: []string(nil), ACMEDirectory: "", ACMEEmail: "",
		TrustedProxies: []netip.Prefix(nil), LogFormat: "", LogLevel: slog.Level(0),
	}
)
