package cli

import (
	"cmp"
	"embed"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"text/template"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/internal/node/control"
)

//go:embed lb
var balancerFiles embed.FS

// balancers are the programs with a template in lb/.
var balancers = []string{"haproxy", "nginx", "caddy"}

func lbCommand() *cli.Command {
	return &cli.Command{
		Name:      "lb",
		Usage:     "print a load balancer's configuration for the members of the cluster, or for a single node",
		UsageText: "klatch cluster lb [--data DIR] [--listen HOST:PORT] haproxy|nginx|caddy",
		Description: "The configuration is complete and works as printed. Print it again when members join or leave, or --max-upload changes.\n\n" +
			"Example:\n   klatch cluster lb --listen :80 haproxy > /etc/haproxy/haproxy.cfg",
		Flags: []cli.Flag{control.DataFlag(), &cli.StringFlag{Name: "listen", Usage: "address of the load balancer, `HOST:PORT`", Value: ":80"}},
		Action: func(c *cli.Context) error {
			program, err := terminal.OnlyArgument(c, "one of "+strings.Join(balancers, ", "))
			if err != nil {
				return err
			}
			if !slices.Contains(balancers, program) {
				return terminal.UsageErrorf(c, "there is no configuration for %q%s; there are %s", program, terminal.DidYouMean(program, balancers), strings.Join(balancers, ", "))
			}
			var listen string
			if err := config.SetAddr(&listen, c.String("listen")); err != nil {
				return terminal.UsageErrorf(c, "--listen: %w", err)
			}
			b, err := balancingOf(control.NewClient(c.String("data"), control.AnswerTimeout), listen)
			if err != nil {
				return err
			}
			for _, why := range b.doubts() {
				fmt.Fprintf(c.App.ErrWriter, "klatch: %s\n", why)
			}
			return b.write(c.App.Writer, program)
		},
	}
}

// balancing is the data of the templates.
type balancing struct {
	Host, Port string // the address to listen on; no host: all
	Nodes      []backend
	BasePath   string // of the nodes; empty: none
	Alone      bool   // the node is in no cluster
	Idle       int    // seconds without data after which a connection may be closed

	maxUpload  int64
	maxMessage int
}

// backend is a node behind the load balancer.
type backend struct{ Name, Address string }

// Load balancers close silent connections after minIdle, or idleSlack after the node would
// have done so, if that is later.
const (
	minIdle   = 75 * time.Second
	idleSlack = 30 * time.Second
)

var errOwnTLS = errors.New("the node serves HTTPS itself: start the nodes without --tls-cert and --tls-key, and use TLS on the balancer")

// balancingOf asks a node for the data of the templates.
func balancingOf(o *control.Client, listen string) (b balancing, err error) {
	var facts control.NodeFacts
	if err := o.Get("/node", &facts); err != nil {
		return b, err
	}
	if facts.TLS {
		return b, errOwnTLS
	}
	members, err := balanced(o, &facts)
	if err != nil {
		return b, err
	}
	b, err = newBalancing(listen, members, time.Duration(facts.SilenceMS)*time.Millisecond)
	b.BasePath, b.Alone = facts.BasePath, facts.Alone != ""
	b.maxUpload, b.maxMessage = facts.MaxUpload, facts.MaxMessage
	return b, err
}

// balanced returns the members of the cluster, or a node that is in none as its only member.
func balanced(o *control.Client, facts *control.NodeFacts) ([]cluster.Member, error) {
	if facts.Alone == "" {
		return membersOf(o)
	}
	host, port, err := net.SplitHostPort(facts.Alone)
	if err != nil {
		return nil, err
	}
	host = cmp.Or(host, "127.0.0.1") // it listens there too, and nobody knows its other addresses
	return []cluster.Member{{Node: "1", State: cluster.StateSelf, Public: net.JoinHostPort(host, port)}}, nil
}

func newBalancing(listen string, members []cluster.Member, silence time.Duration) (b balancing, err error) {
	for _, m := range members {
		if m.Copy {
			return b, fmt.Errorf("this node must get no clients (%s): run the command on the member, or on another node of the cluster", m.Duplicate)
		}
	}
	if b.Host, b.Port, err = net.SplitHostPort(listen); err != nil {
		return b, err
	}
	b.Idle = int(max(minIdle, silence+idleSlack).Seconds())
	gone := []cluster.State{cluster.StateDead, cluster.StateLeaving, cluster.StateLeft}
	for _, m := range members {
		if m.Public != "" && !slices.Contains(gone, m.State) {
			b.Nodes = append(b.Nodes, backend{"node-" + m.Node, m.Public})
		}
	}
	if len(b.Nodes) == 0 {
		return b, errNoMembers
	}
	slices.SortFunc(b.Nodes, func(x, y backend) int { return cmp.Compare(x.Name, y.Name) })
	return b, nil
}

// Listen returns the address to listen on.
func (b balancing) Listen() string { return net.JoinHostPort(b.Host, b.Port) }

// Retries is how often a request is repeated: once at each other node.
func (b balancing) Retries() int { return max(1, len(b.Nodes)-1) }

// Tries is how often a request is sent in all.
func (b balancing) Tries() int { return b.Retries() + 1 }

// BodyMiB returns a limit that admits every request that the nodes accept. In JSON a byte of a
// message can take six. The extra MiB is for the form around a file, and for polls.
func (b balancing) BodyMiB() int64 {
	largest := max(b.maxUpload, 6*int64(b.maxMessage))
	return (largest-1)>>20 + 2
}

// doubts returns the reasons why the configuration may not work.
func (b balancing) doubts() (why []string) {
	var local []string
	for _, n := range b.Nodes {
		if config.Loopback(n.Address) {
			local = append(local, n.Address)
		}
	}
	if len(local) > 0 {
		why = append(why, fmt.Sprintf("only this machine reaches %s: for a balancer elsewhere, start the nodes with an --addr that others reach", strings.Join(local, ", ")))
	}
	if len(b.Nodes) == 1 && !b.Alone {
		why = append(why, "there is one node now: print this again when others have joined")
	}
	return why
}

func (b balancing) write(w io.Writer, program string) error {
	name := program + ".tmpl"
	t, err := template.New(name).ParseFS(balancerFiles, "lb/"+name)
	if err != nil {
		return err
	}
	return t.Execute(w, b)
}
