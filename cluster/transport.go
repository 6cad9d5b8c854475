package cluster

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/tls"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/klatch-chat/klatch/internal/lib/network"
)

// transport is the cluster port: one TCP listener and one UDP socket on one address. It
// gives memberlist authentic packets and connections, and gives links and tunnels
// authenticated connections. It refuses all other connections and packets, and counts them.
//
// Strangers can make it hold at most maxHandshakes TLS handshakes of handshakeTime each,
// one packet, and the table of refusals.
type transport struct {
	// Fixed after listen.
	logger     *slog.Logger
	now        func() time.Time
	keys       keys
	hands      *handshaker
	opener     cipher.AEAD
	tcp        net.Listener
	udp        network.PacketConn
	bound      netip.AddrPort
	advertised netip.AddrPort
	dialTCP    network.DialFunc
	packets    chan *memberlist.Packet
	gossip     chan net.Conn
	linked     chan net.Conn
	tunnels    *tunnels

	tunnelName       string
	handshakeLimiter *handshakeLimiter
	refused          *refusals

	live context.Context // ends with Shutdown
	stop context.CancelFunc
	wg   sync.WaitGroup

	mu      sync.Mutex
	streams map[*stream]struct{} // those of memberlist; nil after Shutdown
}

var _ memberlist.NodeAwareTransport = (*transport)(nil)

type transportConfig struct {
	Bind, Advertise string
	Members         []string // addresses of others, to choose the network by
	Key             Key
	Logger          *slog.Logger
	Now             func() time.Time
	Tunnels         int    // limit for each direction
	TunnelName      string // the TLS server name that an accepted tunnel must have; empty: any
}

const (
	acceptTimeout = 2 * time.Second // for an authenticated connection to be accepted

	maxPacket     = 64 << 10 // the largest that UDP allows
	packetsWait   = 256      // authentic packets; memberlist's have 1,400 bytes
	packetBuffer  = 1 << 20  // the kernel's receive buffer
	maxAcceptWait = time.Second
)

// listen opens the cluster port and serves it until Shutdown.
func listen(cfg transportConfig) (*transport, error) {
	t := &transport{
		logger:           cfg.Logger,
		now:              cfg.Now,
		tunnelName:       cfg.TunnelName,
		packets:          make(chan *memberlist.Packet, packetsWait),
		gossip:           make(chan net.Conn),
		linked:           make(chan net.Conn),
		handshakeLimiter: newHandshakeLimiter(),
		refused:          newRefusals(cfg.Logger, cfg.Now),
		streams:          map[*stream]struct{}{},
		tunnels:          newTunnels(cfg.Tunnels),
	}
	if err := t.prepareKeys(cfg.Key); err != nil {
		return nil, fmt.Errorf("cluster: %w", err)
	}
	if err := t.openSockets(cfg); err != nil {
		return nil, err
	}
	t.live, t.stop = context.WithCancel(context.Background())
	t.wg.Go(t.acceptAll)
	t.wg.Go(t.receiveAll)
	return t, nil
}

func (t *transport) prepareKeys(key Key) (err error) {
	if t.keys, err = deriveKeys(key); err != nil {
		return err
	}
	if t.hands, err = newHandshaker(t.keys.proof); err != nil {
		return err
	}
	block, err := aes.NewCipher(t.keys.gossip)
	if err != nil {
		return err
	}
	t.opener, err = cipher.NewGCM(block)
	return err
}

func (t *transport) openSockets(cfg transportConfig) (err error) {
	if t.tcp, t.udp, err = openSockets(cfg.Bind); err != nil {
		return err
	}
	// The kernel may grant less, or nothing: gossip tolerates lost packets.
	_ = t.udp.SetReadBuffer(packetBuffer)
	t.tunnels.addr = t.tcp.Addr()
	at := t.tcp.Addr().(*net.TCPAddr).AddrPort()
	t.bound = netip.AddrPortFrom(at.Addr().Unmap(), at.Port())
	var dialler net.Dialer
	if !t.bound.Addr().IsUnspecified() {
		dialler.LocalAddr = net.TCPAddrFromAddrPort(netip.AddrPortFrom(t.bound.Addr(), 0))
	}
	t.dialTCP = network.Dialer(dialler.DialContext)
	if t.advertised, err = advertisedAddress(cfg.Advertise, cfg.Bind, t.bound, cfg.Members); err != nil {
		return errors.Join(err, t.tcp.Close(), t.udp.Close())
	}
	return nil
}

// configure makes memberlist use this transport, its key and its log.
func (t *transport) configure(c *memberlist.Config) {
	c.Transport = t
	c.SecretKey = t.keys.gossip
	c.Keyring = nil // memberlist derives it from SecretKey
	c.GossipVerifyIncoming, c.GossipVerifyOutgoing = true, true
	c.Label = "" // the method authentic expects packets without a label
	c.LogOutput = nil
	c.Logger = log.New(newGossipLog(t.logger, t.now), "", 0)
	c.BindAddr, c.BindPort = t.bound.Addr().String(), int(t.bound.Port())
	c.AdvertiseAddr, c.AdvertisePort = t.advertised.Addr().String(), int(t.advertised.Port())
}

// addr returns the address at which other nodes reach this one, as IP:PORT.
func (t *transport) addr() string { return t.advertised.String() }

// refusals returns the number of refused connections and packets.
func (t *transport) refusals() uint64 { return t.refused.count.Load() }

// links returns the authenticated connections for links. The receiver owns them.
func (t *transport) links() <-chan net.Conn { return t.linked }

// dialLink connects to another node for a link. Errors match ErrWrongKey or ErrNotKlatch,
// or come from the network. The caller owns the connection.
func (t *transport) dialLink(ctx context.Context, addr string) (net.Conn, error) {
	return t.dial(ctx, addr, linkALPN)
}

func (t *transport) dial(ctx context.Context, addr, protocol string) (*tls.Conn, error) {
	return t.dialNamed(ctx, addr, protocol, "")
}

// dialNamed is dial with a TLS server name.
func (t *transport) dialNamed(ctx context.Context, addr, protocol, name string) (*tls.Conn, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(t.live, cancel)()
	conn, err := t.dialTCP(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	session, err := t.hands.naming(name).dial(ctx, &meteredConn{Conn: conn}, protocol)
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return session, nil
}

// FinalAdvertiseAddr returns the address at which other nodes reach this one. It ignores
// memberlist's settings, which configure made.
func (t *transport) FinalAdvertiseAddr(string, int) (net.IP, int, error) {
	return t.advertised.Addr().AsSlice(), int(t.advertised.Port()), nil
}

// DialTimeout connects to another node for memberlist.
func (t *transport) DialTimeout(addr string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(t.live, timeout)
	defer cancel()
	session, err := t.dial(ctx, addr, gossipALPN)
	if err != nil {
		return nil, err
	}
	if s, ok := t.track(session); ok {
		return s, nil
	}
	return nil, errors.Join(net.ErrClosed, session.Close())
}

// DialAddressTimeout is DialTimeout; the transport ignores names.
func (t *transport) DialAddressTimeout(a memberlist.Address, timeout time.Duration) (net.Conn, error) {
	return t.DialTimeout(a.Addr, timeout)
}

// StreamCh returns the authenticated connections that other nodes dialled for memberlist.
func (t *transport) StreamCh() <-chan net.Conn { return t.gossip }

// Shutdown closes the port, the tunnels and memberlist's connections, and waits for every
// goroutine. It does not close links, which belong to their receivers.
func (t *transport) Shutdown() error {
	t.stop()
	errs := []error{closed(t.tcp.Close()), closed(t.udp.Close())}
	for s := range t.untrackAll() {
		// Not through TLS: its close alert could wait for a peer that does not read.
		errs = append(errs, closed(s.NetConn().Close()))
	}
	t.tunnels.end()
	t.wg.Wait()
	return errors.Join(errs...)
}

func closed(err error) error {
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}
