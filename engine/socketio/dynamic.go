package socketio

import (
	"errors"
	"slices"
	"strings"
)

// maxDynamicName limits the name that a client may give to a namespace, in bytes.
const maxDynamicName = 256

// ParentNamespace stands for all namespaces whose names match a rule: dynamic namespaces.
// Such a child is created when a client connects to it, and removed when its last socket has
// left, so that clients cannot make a server grow. Settings of the child itself end with it,
// unless the program has asked for it with Server.Of.
type ParentNamespace struct {
	shared Namespace // only its server and settings are used
	match  func(name string) bool
}

// OfMatching lets clients connect to each namespace that does not exist yet, and whose name
// match accepts. If several parents match, the first one counts.
//
//	tenants := srv.OfMatching(regexp.MustCompile(`^/tenant-\d+$`).MatchString)
//
// match runs on the goroutine that reads the connection, and only while the namespace does
// not exist. Check the rights of a client in a middleware.
func (s *Server) OfMatching(match func(name string) bool) *ParentNamespace {
	p := &ParentNamespace{shared: Namespace{server: s}, match: match}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.parents = append(s.parents, p)
	return p
}

// Use adds a middleware to all children. It runs before their own.
func (p *ParentNamespace) Use(f func(s *Socket) error) { p.shared.Use(f) }

// OnConnection registers f for each new socket of all children. It runs before their own.
func (p *ParentNamespace) OnConnection(f func(s *Socket)) { p.shared.OnConnection(f) }

// Children returns the namespaces that exist on this server, sorted by name.
func (p *ParentNamespace) Children() []*Namespace {
	s := p.shared.server
	s.mu.RLock()
	defer s.mu.RUnlock()
	var children []*Namespace
	for _, n := range s.namespaces {
		if n.parent == p {
			children = append(children, n)
		}
	}
	slices.SortFunc(children, func(a, b *Namespace) int { return strings.Compare(a.name, b.name) })
	return children
}

// Emit calls Emit of each of Children.
func (p *ParentNamespace) Emit(name string, args ...any) error {
	var errs []error
	for _, n := range p.Children() {
		errs = append(errs, n.Emit(name, args...))
	}
	return errors.Join(errs...)
}

// parentOf returns the first parent that matches a name, or nil.
func (s *Server) parentOf(name string) *ParentNamespace {
	s.mu.RLock()
	parents := s.parents
	s.mu.RUnlock()
	for _, p := range parents {
		if p.match(name) {
			return p
		}
	}
	return nil
}

// acquire returns the namespace to which a client wants to connect, or nil. The caller
// releases it.
func (s *Server) acquire(name string) *Namespace {
	var parent *ParentNamespace
	switch n := s.find(name); {
	case n != nil && n.parent == nil:
		return n
	case n != nil:
		parent = n.parent
	case len(name) <= maxDynamicName && !strings.Contains(name, "?"):
		parent = s.parentOf(name)
	}
	if parent == nil {
		return nil
	}
	return s.hold(name, parent)
}

// hold returns a namespace, which it creates if necessary. It exists until release is called.
func (s *Server) hold(name string, parent *ParentNamespace) *Namespace {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := s.namespaces[name]
	if n == nil {
		n = newNamespace(s, name, parent)
		s.namespaces[name] = n
		if adapter := s.config.Adapter; adapter != nil && !s.closed {
			n.unsubscribe = adapter.Subscribe(name, n.execute)
		}
	}
	n.holds++
	return n
}

// release removes a child that nobody holds any more.
func (n *Namespace) release() {
	if n.parent == nil {
		return
	}
	s := n.server
	s.mu.Lock()
	defer s.mu.Unlock()
	if n.holds--; n.holds == 0 {
		delete(s.namespaces, n.name)
		n.unsubscribeLocked()
	}
}

func (n *Namespace) unsubscribeLocked() {
	if n.unsubscribe != nil {
		n.unsubscribe()
		n.unsubscribe = nil
	}
}

// current returns the namespace that has n's name now. A program may keep a child that was
// removed and created again.
func (n *Namespace) current() *Namespace {
	if n.parent != nil {
		if now := n.server.find(n.name); now != nil {
			return now
		}
	}
	return n
}
