package nemesis

import (
	"context"
	"errors"
	"net"
	"net/http"
	"os/exec"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/klatch-chat/klatch/internal/testenv/natstest"
	"github.com/klatch-chat/klatch/internal/testenv/s3test"
)

const (
	brokerCount = 3
	streamName  = "klatch"
)

// brokerNetwork is what brokers and a bucket need from a [Network].
type brokerNetwork interface {
	// route returns the address at which site from reaches addr of site to, under their rules.
	route(from, to int, addr string) (string, error)
	// listen opens a port on the loopback interface of a site. No rule applies to it.
	listen(site int) (net.Listener, error)
}

// brokers is what stateless nodes depend on: three nats-server processes, each on a site of its
// own, and a bucket that this process serves.
type brokers struct {
	*natstest.Cluster
	first   int // the site of broker 0
	network Network
	limit   int // of the stream's messages; 0: none
	bucket  bucket
	s3      *http.Server
	args    [][]string // flags of serve, by node
}

func openBrokers(ctx context.Context, c Config, network Network) (_ *brokers, err error) {
	b := &brokers{first: c.Nodes + 1, network: network, limit: c.StreamLimit, bucket: bucket{objects: s3test.Handler()}}
	b.s3 = &http.Server{Handler: &b.bucket}
	defer func() {
		if err != nil {
			err = errors.Join(err, b.close())
		}
	}()
	routes := network.(brokerNetwork)
	servers := make([]natstest.Server, brokerCount)
	for i := range servers {
		servers[i] = brokerOn(network, b.site(i))
	}
	for i := range servers {
		for j, other := range servers {
			if i == j {
				continue
			}
			addr, err := routes.route(b.site(i), b.site(j), other.Route)
			if err != nil {
				return nil, err
			}
			servers[i].Routes = append(servers[i].Routes, addr)
		}
	}
	for node := range c.Nodes {
		var urls []string
		for i, s := range servers {
			addr, err := routes.route(node, b.site(i), s.Client)
			if err != nil {
				return nil, err
			}
			urls = append(urls, "nats://"+addr)
		}
		url, err := serveBucket(b.s3, network, node)
		if err != nil {
			return nil, err
		}
		b.args = append(b.args, []string{"--nats", strings.Join(urls, ","), "--files-bucket", url})
		if c.continuous && node == 0 {
			b.args[0] = append(b.args[0], "--backup-bucket", url, "--backup-every", "1s")
		}
	}
	b.Cluster, err = natstest.Open(ctx, natstest.Options{Dir: c.Dir, Servers: servers})
	if err == nil && c.StreamLimit > 0 {
		err = b.createStream(ctx)
	}
	return b, err
}

// siteDialer connects a NATS client to a broker, past all rules.
type siteDialer struct {
	ctx     context.Context
	network Network
	site    int
}

func (d siteDialer) Dial(_, addr string) (net.Conn, error) {
	return d.network.Dial(d.ctx, d.site, addr)
}

// manage calls do with a client of the first broker until it succeeds.
func (b *brokers) manage(ctx context.Context, do func(jetstream.JetStream) error) error {
	conn, err := nats.Connect(b.URLs()[0], nats.SetCustomDialer(siteDialer{ctx, b.network, b.site(0)}), nats.Timeout(reactionTimeout), nats.NoReconnect())
	if err != nil {
		return err
	}
	defer conn.Close()
	js, err := jetstream.New(conn)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, reactionTimeout)
	defer cancel()
	return poll(ctx, pollEvery, func() error { return do(js) })
}

// createStream creates a stream with a limit, as docs/run/nats.md tells operators to.
func (b *brokers) createStream(ctx context.Context) error {
	return b.manage(ctx, func(js jetstream.JetStream) error {
		_, err := js.CreateStream(context.Background(), jetstream.StreamConfig{ // with the library's short timeout
			Name: streamName, Subjects: []string{"klatch." + streamName + ".log.>"},
			Replicas: brokerCount, MaxMsgs: int64(b.limit), Discard: jetstream.DiscardNew,
		})
		return err
	})
}

// removeLimit lets the stream grow. A full stream refuses writes until it is trimmed, and the final
// checks count every refusal as a finding.
func (b *brokers) removeLimit(ctx context.Context) error {
	return b.manage(ctx, func(js jetstream.JetStream) error {
		stream, err := js.Stream(context.Background(), streamName)
		if err != nil {
			return err
		}
		config := stream.CachedInfo().Config
		config.MaxMsgs = -1
		_, err = js.UpdateStream(context.Background(), config)
		return err
	})
}

// streamFull reports whether the stream has reached its limit.
func (b *brokers) streamFull(ctx context.Context) (full bool) {
	_ = b.manage(ctx, func(js jetstream.JetStream) error {
		stream, err := js.Stream(ctx, streamName)
		full = err == nil && b.limit > 0 && stream.CachedInfo().State.Msgs >= uint64(b.limit)
		return err
	})
	return full
}

// brokerOn places a broker on a site, with the ports that a node would have there.
func brokerOn(network Network, site int) natstest.Server {
	s := network.Site(site)
	host, _, _ := net.SplitHostPort(s.Bind)
	_, port, _ := net.SplitHostPort(s.Public)
	return natstest.Server{
		Client: net.JoinHostPort(host, port), Route: s.Bind, Advertise: s.Advertise, Monitor: s.Ops,
		Start: func(cmd *exec.Cmd) error { return network.Start(site, cmd) },
		Dial:  func(ctx context.Context, _, addr string) (net.Conn, error) { return network.Dial(ctx, site, addr) },
	}
}

func (b *brokers) site(i int) int { return b.first + i }

func (b *brokers) close() error {
	if b.Cluster != nil {
		b.Stop()
	}
	return b.s3.Close()
}

// leader returns the broker that leads the nodes' stream.
func (b *brokers) leader(ctx context.Context) (leader int, err error) {
	ctx, cancel := context.WithTimeout(ctx, convergePatience)
	defer cancel()
	err = poll(ctx, pollEvery, func() (err error) {
		leader, err = b.Leader(ctx, streamName)
		return err
	})
	return leader, err
}

// revive runs all brokers again, and waits until they are current. It reports one that has crashed.
func (b *brokers) revive(ctx context.Context) error {
	errs := []error{b.Exited()}
	for i := range brokerCount {
		if p := b.Process(i); p != nil && p.Exited() == nil {
			errs = append(errs, b.Resume(i))
		} else {
			b.Kill(i)
			errs = append(errs, b.Start(ctx, i))
		}
	}
	// After a partition, TCP's backoff can keep the routes down for longer than Wait waits.
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	return errors.Join(append(errs, poll(ctx, pollEvery, func() error {
		if err := b.Exited(); err != nil {
			return final{err}
		}
		return b.Wait(ctx)
	}))...)
}
