package problems

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// Feature is the feature. Its list is empty until a node has a Monitor.
var Feature = feature.Feature{
	Name: "problem", Summary: "what is wrong with the nodes now",
	Records: lifecycle.List(subscribers, announcements),
	Operations: []feature.Operation{{
		ID: "adminListProblems", Access: feature.Admin, Summary: "List the current problems of all nodes, with their remedies",
		Method: "GET", Path: "/admin/problems", Handler: feature.Handle(list), Command: "list",
		Help: "On a node's machine, klatch health prints the same list as text.",
	}, {
		ID: "adminSubscribeToProblems", Access: feature.Admin, Summary: "Choose whether you get a direct message when a problem begins or ends",
		Method: "PUT", Path: "/admin/problems/subscription", Example: `{"subscribed":false}`, Errors: feature.Conflict, Handler: feature.Handle(subscribe),
	}},
}

// NodeProblem is something that is wrong now. Its texts are in English, with commands in backticks.
type NodeProblem struct {
	Name        string      `json:"name"` // of its kind, such as disk_low
	Severity    string      `json:"severity" schema:"enum=critical|warning"`
	Node        string      `json:"node"`            // that has found it
	Host        string      `json:"host"`            // that node's machine and port
	Shared      bool        `json:"shared,omitzero"` // it concerns the whole installation, and is listed once
	Since       engine.Time `json:"since"`
	Title       string      `json:"title"`
	Detail      string      `json:"detail"` // what the node has observed
	Consequence string      `json:"consequence"`
	Remedy      string      `json:"remedy"`
}

// Place names the node for people.
func (p NodeProblem) Place() string {
	place := p.Host + " (node " + p.Node + ")"
	if p.Shared {
		return "seen from " + place
	}
	return "on " + place
}

func (p NodeProblem) key() string {
	if p.Shared {
		return p.Name
	}
	return p.Name + " " + p.Node
}

// NodeProblems is the list of problems, critical ones first.
type NodeProblems struct {
	Problems   []NodeProblem `json:"problems"`
	Unchecked  []string      `json:"unchecked"`  // members that do not report: they are out of reach
	Subscribed bool          `json:"subscribed"` // the caller gets direct messages
}

// Rows implements feature.Table.
func (l *NodeProblems) Rows() [][]string {
	return feature.Rows("PROBLEM,SEVERITY,NODE,HOST,SINCE,DETAIL", l.Problems, func(p NodeProblem) []string {
		return []string{p.Name, p.Severity, p.Node, p.Host, feature.TimeText(p.Since), p.Detail}
	})
}

// List returns the problems of all nodes.
func (m *Monitor) List() NodeProblems { return m.merge(m.reports()) }

// reports returns those of all members, by node.
func (m *Monitor) reports() map[string]*Report {
	m.mu.Lock()
	defer m.mu.Unlock()
	all := map[string]*Report{m.node: new(m.own)}
	maps.Copy(all, m.peers)
	return all
}

func (m *Monitor) merge(reports map[string]*Report) NodeProblems {
	l, seen := NodeProblems{Problems: []NodeProblem{}, Unchecked: []string{}}, map[string]bool{}
	for _, node := range append([]string{m.node}, slices.Sorted(maps.Keys(reports))...) { // this node's view is the newest
		if reports[node] == nil {
			l.Unchecked = append(l.Unchecked, node)
			continue
		}
		for _, p := range reports[node].Problems {
			if !seen[p.key()] {
				seen[p.key()], l.Problems = true, append(l.Problems, p)
			}
		}
	}
	slices.SortFunc(l.Problems, func(a, b NodeProblem) int {
		return cmp.Or(cmp.Compare(a.Severity, b.Severity), cmp.Compare(a.key(), b.key()))
	})
	return l
}

func list(_ context.Context, c *feature.Call, _ feature.None) (NodeProblems, error) {
	l := NodeProblems{Problems: []NodeProblem{}, Unchecked: []string{}}
	if m := engine.Slot[Monitor](c.Engine).Load(); m != nil {
		l = m.List()
	}
	_, l.Subscribed, _ = subscribers.Get(c.Engine.Store(), engine.OfServer, c.Who.User.String()) // a failing disk must not hide the list
	return l, nil
}
