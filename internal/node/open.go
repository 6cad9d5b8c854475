package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"github.com/klatch-chat/klatch/cluster/filesync"
	"github.com/klatch-chat/klatch/cluster/jetstream"
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/api"
	"github.com/klatch-chat/klatch/internal/features"
	"github.com/klatch-chat/klatch/internal/features/problems"
	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
	"github.com/klatch-chat/klatch/internal/lib/version"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/internal/node/listen"
	"github.com/klatch-chat/klatch/internal/restore/restoremark"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/continuous"
	"github.com/klatch-chat/klatch/storage/files"
)

// openNode opens the node of klatch serve. manager is nil if there is no service manager.
func openNode(ctx context.Context, c config.Config, manager *serviceManager, log *slog.Logger) (*node, error) {
	n := &node{log: log, manager: manager}
	return n, n.open(ctx, c)
}

// open opens the parts of a node in order, connects them and starts to serve. It is the only
// wiring, for klatch serve and for embedded nodes. Steps that fail without changing the disk come
// first. The public address answers while the node still looks for its cluster, but the node is
// not ready until it has joined; ctx ends the search early.
func (n *node) open(ctx context.Context, c config.Config) (err error) {
	log := n.log
	n.basePath, n.publicURL, n.drain = c.BasePath, c.PublicURL, func(context.Context) {}
	n.proxy = proxyOf(c)
	defer func() {
		if err != nil {
			err = errors.Join(storage.AdviseRepair(err), n.shut())
		}
	}()
	if err := n.listen(&c); err != nil {
		return err
	}
	if err := n.openOutbound(ctx, c); err != nil {
		return err
	}
	certificates, err := openTLS(c, log)
	if err != nil {
		return err
	}
	n.close = append(n.close, certificates.close)
	backups, err := openBackup(ctx, c)
	if err != nil {
		return err
	}
	protectData(c.Data, log)
	n.longStart.reported, n.longStart.tls = time.Now(), certificates.config
	store, err := storage.Open(c.Data, storage.Options{Memory: c.Memory - answerMemory(c), Logger: log, FS: config.Disk, Now: config.Clock, Progress: n.storeProgress})
	if n.longStart.end(); err != nil {
		return err
	}
	n.close = append(n.close, store.Close)
	if err := store.ImportComplete(); err != nil {
		return fmt.Errorf("%w. Run klatch admin import with the whole export again, or klatch admin import --as-is to keep what is there", err)
	}
	advice, err := checkBackup(ctx, c, backups, store)
	if err != nil {
		return err
	}
	n.mode, err = n.openMode(c, store)
	if err != nil {
		return err
	}
	uploads, err := n.openFiles(ctx, c, store)
	if err != nil {
		return err
	}
	n.close = append(n.close, n.leaveBucket, uploads.Close)
	n.hasHistory = advice != "" || !isNew(store)
	e, err := n.openEngine(c, store, uploads, advice)
	if err != nil {
		return err
	}
	n.close = append(n.close, n.mode.attach(ctx, e, c.Clustered()))
	n.startBackup(c, backups, e, store)
	warnOfUnsetAdmission(c, log)
	n.provider = n.openProvider(e, c.OIDC, c.OIDCRules, n.log)
	if err := n.startFeatures(c, e, store, uploads); err != nil {
		return err
	}
	admission := newAdmission(c)
	var forward forwardFunc
	if n.members != nil {
		n.forward = newForwarder(n.members, log)
		forward = n.forward.forward
	}
	l, err := openRealtime(c, e, admission, forward, log)
	if err != nil {
		return err
	}
	n.drain = drain(e, l, n.members, log)
	metrics := newMetrics(store, e, engineStats(e), l, func() refusedConnections {
		refused := admission.refusals()
		refused.user = l.native.Stats().UsersRefused
		return refused
	}, n.members)
	if err := n.relayRedis(c.SocketIORedis, l.socketIO, metrics); err != nil {
		return err
	}
	stats := &nodeStats{started: config.Clock(), store: store, engine: e, admission: admission, members: n.members, backup: n.backup}
	var served api.Files = uploads
	if n.files != nil {
		served = n.files
		metrics.MustRegister(&collector[filesync.Stats]{n.files.sync.Stats, fileSyncMetrics})
	}
	if c.Stateless() {
		metrics.MustRegister(&collector[jetstream.StreamStats]{n.members.stream.StreamStats, streamMetrics})
	}
	if n.backup != nil {
		metrics.MustRegister(&collector[continuous.Stats]{n.backup.Stats, backupMetrics})
	}
	stats.meter = &loadMeter{stats: stats, requests: newRequestMetrics(metrics), frames: l.native.Stats, cores: usableCores}
	handler, err := n.newAPI(c, e, l, served, forward, stats.meter.requests, stats)
	if err != nil {
		return err
	}
	stats.answers = handler.Stats
	n.close = append(n.close, handler.Close)
	n.startDiagnosis(c, certificates, stats.meter)
	metrics.MustRegister(&collector[problems.Report]{n.diagnosis.monitor.Own, problemMetrics})
	n.control.openAdmin(handler.Operator())
	metrics.MustRegister(&collector[api.Stats]{handler.Stats, responseMetrics}, &collector[files.Stats]{uploads.Stats, fileMetrics},
		&collector[limitStats]{func() limitStats { return limitStats{e.Stats(), handler.Stats()} }, limitMetrics})
	metrics.MustRegister(n.featureMetrics(e)...)
	n.reload.api, n.reload.admission, n.reload.native = handler, admission, l.native
	n.reload.engine, n.reload.certificate, n.reload.config = e, certificates.file, c
	if n.handler = handler; !n.embedded() {
		n.close = append(n.close, releaseMemory(l.websockets), tuneCollector(func() int64 { return store.Metrics().BlockCacheBytes }))
		server := listen.NewServer(handler, certificates.config, log)
		n.public.Queue(server, listen.BoundsFor(allFor(clientDescriptors(&c, n.descriptors)), l.websockets), log)
		metrics.MustRegister(&collector[listen.Stats]{n.public.Stats, queueMetrics})
		stats.meter.watchQueue(n.public)
		n.public.Start(server)
		certificates.start()
	}
	if n.members != nil {
		n.tunnels = listen.On(n.members.Listener())
		peers := http.NewServeMux()
		peers.Handle("/", fromPeers(handler))
		peers.Handle(reportPath, n.diagnosis.peers)
		if n.files != nil {
			peers.Handle(filesync.Path, n.files.sync.Handler())
		}
		if c.Stateless() {
			peers.Handle(jetstream.StatusPath, n.members.stream.Handler())
		}
		n.tunnels.Start(listen.NewServer(peers, nil, log))
	}
	if n.ops != nil {
		flight := &flightRecorder{}
		n.close = append(n.close, flight.close)
		server := listen.NewServer(opsHandler(metrics, flight), nil, log)
		server.WriteTimeout = 0 // a profile takes as long as its request says
		n.ops.Start(server)
	}
	if err := n.begin(ctx, c, e); err != nil {
		return err
	}
	n.awaitFileCount(ctx)
	return nil
}

// answerMemory returns the share of --memory for the API's response cache. The store has the rest,
// including all that a large machine adds to the default.
func answerMemory(c config.Config) int64 {
	const usual = 256 << 20 // the default on a smaller machine
	return max(min(c.Memory, usual), c.Memory-(ampleCaches-usual)) / 8
}

// openEngine opens the engine, the cluster, and the control socket that serves both.
// They close in reverse order: first the cluster, which ends writes that wait for other
// nodes, and last the socket, because an operator may wait there for the node's end.
func (n *node) openEngine(c config.Config, store *storage.Store, uploads *files.Store, advice string) (e *engine.Engine, err error) {
	verifiers := newTokenVerifiers(n.log)
	verifiers.proxy = n.proxy
	verifiers.accounts = store
	verifiers.appMode = func() bool { return e.AppMode() }
	n.close = append(n.close, verifiers.close)
	n.reload = &reloader{log: n.log, verifiers: verifiers, mode: n.mode}
	n.control = &controlHandler{config: c, store: store, files: uploads.Backend(), open: uploads.Open, receive: uploads.ReceiveAhead, invite: n.inviteURL, public: n.publicAddress(), opened: make(chan struct{})}
	n.control.mode = n.mode
	n.control.backups = newBackupHandler(n.control.backupSource)
	n.control.backups.ended = n.control.noteBackupDamage
	n.close = append(n.close, n.control.backups.close)
	control, err := openControl(c.Data)
	if err != nil {
		n.log.Warn("no control socket: klatch cluster cannot reach this node", "err", err)
	} else {
		n.close = append(n.close, control.stop)
	}
	clock := newSteadyClock(config.Clock, time.Now, asleep, n.log)
	n.control.uploads, n.control.now, n.control.remove = uploads, clock.now, n.forget
	config := engineConfig(c, store, clock.now, n.log)
	config.AppMode = n.mode.forcesAppMode()
	external, _ := verifiers.set(c)
	config.External = guard(n.mode, external)
	config.Uploads, config.BeforePost = uploads, n.beforePost()
	config.AdmitFiles, config.PostedUploads = uploads.AdmitPost, uploads.PostedUploads
	config.Attached = func(files []engine.StoredFile, _ engine.Origin) { uploads.Posted(files) }
	if c.Clustered() {
		if n.members, err = openMembership(c, store, n.bucket, uploads, clock.now, n.publicAddress(), advice, tunnelsFor(n.descriptors), n.log); err != nil {
			return nil, err
		}
		n.joined.Store(n.members)
		config.Peers = n.members.peerSet
		clock.ask(n.members.Confirms)
	}
	if !c.Clustered() || c.Stateless() { // it waits for no member, also if it later gets some
		_ = restoremark.Clear(store) // a node must start on a full disk, too
	}
	if c.Clustered() && !c.Stateless() {
		n.files = syncFiles(c, store, uploads, n.members, n.log)
		n.close = append(n.close, n.files.sync.Close)
		n.control.open, n.control.receive, n.control.secure = n.files.Open, n.files.restore, n.files.sync.Secure
		config.Attached, config.Uploads = n.files.attached, n.files.sync
	}
	if e, err = engine.Open(config); err != nil {
		if n.members != nil {
			err = errors.Join(err, n.members.Close())
		}
		return nil, err
	}
	n.close = append(n.close, e.Close)
	if n.members != nil {
		n.close = append(n.close, n.members.end)
	}
	features.Install(e)
	if n.control.engine, n.control.members = e, n.members; control != nil {
		control.start(n.control.handler(), n.log)
	}
	return e, nil
}

// publicAddress returns the address for load balancers. It has no host if the node
// listens on all addresses of the machine. An embedded node does not know it.
func (n *node) publicAddress() string {
	if n.embedded() {
		return ""
	}
	addr := n.public.Addr()
	if addr.IP.IsUnspecified() {
		return fmt.Sprintf(":%d", addr.Port)
	}
	return addr.String()
}

// listen opens the listeners, and adapts the limit of connections to the descriptors.
func (n *node) listen(c *config.Config) (err error) {
	limit := RaiseDescriptors
	if n.embedded() {
		limit = descriptorLimit
	}
	if n.descriptors, err = limit(); err != nil {
		return err
	}
	holdTo(c, n.descriptors, n.log)
	if !n.embedded() {
		n.public, err = n.manager.listen(publicSocket, "--addr", c.Addr)
	}
	if err == nil && c.OpsAddr != "" {
		n.ops, err = n.manager.listen(opsSocket, "--ops-addr", c.OpsAddr)
	}
	return err
}

func engineConfig(c config.Config, store engine.Store, now func() time.Time, log *slog.Logger) engine.Config {
	return engine.Config{
		Store: store, Logger: log, Now: now,
		Registration:   c.Registration,
		TokenLifetime:  c.SessionLifetime,
		AppDisable:     c.AppDisable,
		ShowSubjects:   c.ShowSubjects,
		TrustedProxies: c.TrustedProxies,
		UserRate:       c.UserRate, MaxMessage: c.MaxMessage,
		HeartbeatInterval: c.HeartbeatInterval, HeartbeatTimeout: c.HeartbeatTimeout,
	}
}

func drain(e *engine.Engine, l *realtimeServer, members *membership, log *slog.Logger) func(context.Context) {
	return func(ctx context.Context) {
		if members != nil {
			members.Drain()
		}
		e.Drain()
		if err := l.close(ctx); err != nil {
			log.Warn("shutdown timeout: not all clients disconnected in time", "err", err)
		}
	}
}

// newAPI returns the handler of the public address. Other nodes use it too, through tunnels.
func (n *node) newAPI(c config.Config, e *engine.Engine, l *realtimeServer, files api.Files, forward forwardFunc, requests *requestMetrics, stats *nodeStats) (api.Handler, error) {
	return api.New(api.Config{
		Engine: e, Logger: n.log, Version: version.Current().Version,
		Realtime: l.native, SocketIO: l.socketIO, Assets: servedAssets(e),
		BasePath:      c.BasePath,
		PublicURL:     c.PublicURL,
		Provider:      n.provider,
		Authenticate:  guard(n.mode, n.host.Authenticate),
		Files:         files,
		Forward:       forward,
		Tuning:        apiTuning(c),
		SecureCookies: c.TLS(), HSTS: c.TLS(),
		Memory:  answerMemory(c),
		Observe: requests.observe,
		Figures: stats.read,
	})
}

// apiTuning returns the settings of the API that may change while the node runs.
func apiTuning(c config.Config) api.Tuning {
	t := api.Tuning{TrustedProxies: c.TrustedProxies, CORSOrigins: c.CORSOrigins, AccessLog: c.AccessLog}
	if r := c.UserRate; r.PerSecond > 0 { // without --rate-limit there are no limits at all: a benchmark signs in thousands of users from one address
		t.LoginRate, t.AccountRate, t.StrangerRate = api.DefaultLoginRate, api.DefaultAccountRate, api.DefaultStrangerRate
		t.ReadRate = ratelimit.Rate{PerSecond: api.ReadsPerWrite * r.PerSecond, Burst: api.ReadsPerWrite * r.Burst}
	}
	return t
}
