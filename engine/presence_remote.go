package engine

// This file handles presence and notices that other nodes send.

// PeerPresent records the status of users on a peer's sessions. Offline means that a user
// has no session there any more. Before a peer sends its users anew, call PeerGone.
func (e *Engine) PeerPresent(node Origin, changes []Presence) {
	p := e.presence
	p.mu.Lock()
	defer p.mu.Unlock()
	users := p.remote[node]
	if users == nil {
		users = map[ID]Status{}
		p.remote[node] = users
	}
	for _, c := range changes {
		if users[c.User] == c.Status {
			continue
		}
		if presenceRank[c.Status] > 0 {
			users[c.User] = c.Status
		} else {
			delete(users, c.User)
		}
		p.dirty[c.User] = struct{}{}
	}
	if len(users) == 0 {
		delete(p.remote, node)
	}
}

// PeerGone removes everything that a peer has reported.
func (e *Engine) PeerGone(node Origin) {
	p := e.presence
	p.mu.Lock()
	defer p.mu.Unlock()
	for user := range p.remote[node] {
		p.dirty[user] = struct{}{}
	}
	delete(p.remote, node)
}

// Presences returns what Peers.Present has reported so far about the users on this node.
// Later changes go through Peers.Present.
func (e *Engine) Presences() []Presence {
	p := e.presence
	p.mu.Lock()
	defer p.mu.Unlock()
	all := make([]Presence, 0, len(p.said))
	for user, status := range p.said {
		all = append(all, Presence{user, status})
	}
	return all
}

// PeerNotice passes a notice that a peer gave to Peers.Relay to the sessions on this node.
func (e *Engine) PeerNotice(notice any) {
	switch n := notice.(type) {
	case *TypingNotice:
		e.PeerTyping(n, 0)
	case *SignalNotice:
		if !n.Room.IsZero() {
			e.peerSignal(n)
		} else if receive := Slot[func(*SignalNotice)](e).Load(); receive != nil { // a feature's, for the node itself
			(*receive)(n)
		}
	case *ReadNotice:
		e.markers.relayed(*n)
	case *StreamSync:
		e.streams.peerSync(n)
	}
}

func (e *Engine) peerSignal(n *SignalNotice) {
	subject := e.shownSubject(n.User)
	if subject != n.Subject {
		n = new(*n) // the caller may share it
		n.Subject = subject
	}
	e.hub.signal(n)
}

// PeerTyping is PeerNotice for typing that began after the event with a stamp, which is zero if unknown.
// It drops typing that the user's post has overtaken.
func (e *Engine) PeerTyping(n *TypingNotice, after Stamp) {
	r, _ := e.store.Room(n.Room) // an unknown room has no sessions
	subject := e.shownSubject(n.User)
	if subject != n.Subject {
		n = new(*n) // the caller may share it
		n.Subject = subject
	}
	e.tellTyping(n, r, after)
}

// relay sends a notice that is not an event to the peers.
func (e *Engine) relay(notice any) {
	if e.cfg.Peers != nil {
		e.cfg.Peers.Relay(notice)
	}
}

// elsewhere returns the most present status that peers report for a user.
func (p *presence) elsewhere(user ID) Status {
	p.mu.Lock()
	defer p.mu.Unlock()
	best := Offline
	for _, users := range p.remote {
		best = moreOf(best, users[user])
	}
	return best
}

// say reports whether the peers must be sent a user's status on this node, and records that
// they are.
func (p *presence) say(user ID, here Status) bool {
	if p.engine.cfg.Peers == nil {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	was, ok := p.said[user]
	if here == Offline {
		delete(p.said, user)
		return ok
	}
	p.said[user] = here
	return was != here
}
