//go:build linux

package deploy

import (
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/klatch-chat/klatch/internal/testenv"
)

const (
	sandboxVariable = "TEST_SANDBOX_DIR"
	gateway         = "10.77.0.1" // the test's own address
	searchDomain    = "default.svc.cluster.local"
)

// sandbox is a private network with a DNS server. Its files are in memory.
type sandbox struct {
	t           *testing.T
	dir         string
	ip, nsenter string // the tools
	last        netip.Addr
	names       sync.Map // the address for each fully qualified name
}

// enterSandbox runs the calling test again in new network, mount and PID namespaces, which end
// with it, and with further variables. It returns the sandbox there, and nil in the original process.
func enterSandbox(t *testing.T, env ...string) *sandbox {
	t.Helper()
	s := &sandbox{t: t, dir: os.Getenv(sandboxVariable), ip: testenv.Tool(t, "ip"), nsenter: testenv.Tool(t, "nsenter"), last: netip.MustParseAddr(gateway)}
	if s.dir != "" && os.Getpid() == 1 {
		s.open()
		return s
	}
	if err := exec.Command("unshare", "--net", "--mount", "--pid", "--fork", "true").Run(); err != nil {
		t.Skipf("needs root, to create namespaces: %v", err)
	}
	t.Parallel()
	dependOnFiles(t)
	// With --kill-child and Pdeathsig, the namespaces also end when this process is killed.
	cmd := exec.Command("unshare", "--net", "--mount-proc", "--pid", "--kill-child", os.Args[0], "-test.v", "-test.timeout=10m", "-test.run=^"+t.Name()+"$")
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	cmd.Env = append(os.Environ(), sandboxVariable+"="+t.TempDir(), "TEST_KLATCH_BINARY="+testenv.Klatch(t))
	cmd.Env = append(cmd.Env, env...)
	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS: "+t.Name()) {
		t.Errorf("in the sandbox: %v\n%s", err, out)
	}
	return nil
}

func (s *sandbox) open() {
	t := s.t
	check(t, os.Chmod(filepath.Dir(s.dir), 0o755)) // containers have other users
	check(t, syscall.Mount("sandbox", s.dir, "tmpfs", 0, "mode=755"))
	binary, err := os.ReadFile(testenv.Klatch(t))
	check(t, err)
	check(t, os.WriteFile(s.path("klatch.bin"), binary, 0o755))
	s.configure("", "link set lo up", "link add bridge0 type bridge", "address add "+gateway+"/24 dev bridge0",
		"link set bridge0 address 02:00:00:00:00:01", // or it changes with the ports
		"link set bridge0 up")
	check(t, os.WriteFile(s.path("resolv.conf"), fmt.Appendf(nil, "nameserver %s\nsearch %s\noptions ndots:5\n", gateway, searchDomain), 0o644))
	check(t, syscall.Mount(s.path("resolv.conf"), "/etc/resolv.conf", "", syscall.MS_BIND, ""))
	conn, err := net.ListenPacket("udp", gateway+":53")
	check(t, err)
	go s.serveDNS(conn)
}

func (s *sandbox) path(names ...string) string { return filepath.Join(s.dir, filepath.Join(names...)) }

// configure runs commands of ip in a network namespace; empty is the test's.
func (s *sandbox) configure(netns string, commands ...string) {
	cmd := exec.Command(s.ip, "-batch", "-")
	if netns != "" {
		cmd = exec.Command(s.nsenter, append([]string{"--net=" + netns}, cmd.Args...)...)
	}
	cmd.Stdin = strings.NewReader(strings.Join(commands, "\n"))
	output(s.t, cmd)
}

// connect returns a new network namespace on the bridge, with an address that was never used.
func (s *sandbox) connect() (netns string, addr netip.Addr) {
	s.last = s.last.Next()
	link := fmt.Sprintf("veth%d", s.last.As4()[3])
	netns = s.path(link)
	check(s.t, os.WriteFile(netns, nil, 0o600))
	output(s.t, exec.Command("unshare", "--net="+netns, "true"))
	s.configure("", "link add "+link+" type veth peer name eth0 netns "+netns, "link set "+link+" master bridge0 up")
	s.configure(netns, "link set lo up", "address add "+s.last.String()+"/24 dev eth0", "link set eth0 up", "route add default via "+gateway)
	return netns, s.last
}

// serveDNS answers from s.names for as long as the process runs.
func (s *sandbox) serveDNS(conn net.PacketConn) {
	for packet := make([]byte, 1500); ; {
		n, from, err := conn.ReadFrom(packet)
		if err != nil {
			return
		}
		var query dnsmessage.Message
		if query.Unpack(packet[:n]) != nil || len(query.Questions) != 1 {
			continue
		}
		q := query.Questions[0]
		response := dnsmessage.Message{Header: dnsmessage.Header{ID: query.ID, Response: true, RecursionAvailable: true}, Questions: query.Questions}
		if addr, ok := s.names.Load(q.Name.String()); !ok {
			response.RCode = dnsmessage.RCodeNameError
		} else if q.Type == dnsmessage.TypeA {
			response.Answers = []dnsmessage.Resource{{
				Header: dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class},
				Body:   &dnsmessage.AResource{A: addr.(netip.Addr).As4()},
			}}
		}
		if b, err := response.Pack(); err == nil {
			_, _ = conn.WriteTo(b, from)
		}
	}
}
