package engine

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Ban is a banned user or network.
type Ban struct {
	User      ID     `json:"user,omitzero"`
	Network   string `json:"network,omitempty" schema:"examples=203.0.113.0/24"` // an address with a prefix length: 203.0.113.0/24, 2001:db8::/32
	Reason    string `json:"reason"`
	CreatedAt Time   `json:"created_at"`
	Until     Time   `json:"until,omitzero"` // the end; absent if the ban is permanent
	By        ID     `json:"by,omitzero"`    // the administrator or moderator who created it; absent if the operator did
}

// InForce reports whether a ban has not expired.
func InForce(b Ban, now time.Time) bool { return b.Until == 0 || now.UnixMilli() < int64(b.Until) }

// refusal returns the error that a banned client receives.
func (b *Ban) refusal(what string) *Error {
	text := what + " is banned"
	if b.Until != 0 {
		text += " until " + b.Until.Std().Format(time.RFC3339)
	}
	if b.Reason != "" {
		text += ": " + b.Reason
	}
	return &Error{Code: CodeForbidden, Message: text}
}

// compareBans orders users before networks, and each by ID or address.
func compareBans(a, b Ban) int {
	if (a.Network == "") != (b.Network == "") {
		return cmp.Compare(a.Network, b.Network)
	}
	x, y := networkOf(a.Network), networkOf(b.Network)
	return cmp.Or(a.User.Compare(b.User), x.Addr().Compare(y.Addr()), cmp.Compare(x.Bits(), y.Bits()))
}

// networkOf parses the Network of a Ban. It returns the zero Prefix for a malformed one.
func networkOf(s string) netip.Prefix {
	p, err := netip.ParsePrefix(s)
	if err != nil || p != p.Masked() {
		return netip.Prefix{}
	}
	return p
}

// BanList holds all bans that nobody has lifted. They are in memory because every request
// checks them. The committer updates them before the hub publishes.
type BanList struct {
	now  func() time.Time
	most int         // maxBans, except in tests
	any  atomic.Bool // whether there are bans of networks

	mu       sync.RWMutex
	spared   []netip.Prefix // addresses that only a ban of exactly that address refuses
	users    map[ID]Ban
	networks map[netip.Prefix]Ban
	lengths  [2][129]int // number of banned networks of IPv4 and IPv6, by prefix length
}

func newBans(now func() time.Time, spared []netip.Prefix) *BanList {
	return &BanList{now: now, spared: spared, most: maxBans}
}

// load replaces all bans with those of a store.
func (s *BanList) load(from Store) error {
	list, err := from.Bans()
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.users, s.networks, s.lengths = map[ID]Ban{}, map[netip.Prefix]Ban{}, [2][129]int{}
	for _, b := range list {
		s.putLocked(b)
	}
	s.any.Store(len(s.networks) > 0)
	return nil
}

// set adds or replaces a ban.
func (s *BanList) set(b Ban) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.takeLocked(b)
	s.putLocked(b)
	s.any.Store(len(s.networks) > 0)
}

// lift removes a ban.
func (s *BanList) lift(b Ban) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.takeLocked(b)
	s.any.Store(len(s.networks) > 0)
}

func (s *BanList) putLocked(b Ban) {
	if b.Network == "" {
		s.users[b.User] = b
		return
	}
	if p := networkOf(b.Network); p.IsValid() {
		s.networks[p] = b
		s.lengths[family(p.Addr())][p.Bits()]++
	}
}

func (s *BanList) takeLocked(b Ban) {
	if b.Network == "" {
		delete(s.users, b.User)
		return
	}
	p := networkOf(b.Network)
	if _, ok := s.networks[p]; ok {
		delete(s.networks, p)
		s.lengths[family(p.Addr())][p.Bits()]--
	}
}

func family(a netip.Addr) int {
	if a.Is4() {
		return 0
	}
	return 1
}

// OfUser returns a user's ban, if it is in force.
func (s *BanList) OfUser(user ID) (Ban, bool) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	b, ok := s.users[user]
	return b, ok && InForce(b, s.now())
}

// ofAddress returns the ban in force of the smallest network that contains an address.
func (s *BanList) ofAddress(a netip.Addr) (Ban, bool) {
	if !s.any.Load() || !a.IsValid() {
		return Ban{}, false
	}
	a = a.Unmap().WithZone("")
	s.mu.RLock()
	defer s.mu.RUnlock()
	now, least := s.now(), 0
	if s.sparesLocked(a) {
		least = a.BitLen()
	}
	for bits := a.BitLen(); bits >= least; bits-- {
		if s.lengths[family(a)][bits] == 0 {
			continue
		}
		p, _ := a.Prefix(bits)
		if b, ok := s.networks[p]; ok && InForce(b, now) {
			return b, true
		}
	}
	return Ban{}, false
}

// spare sets the addresses that, like those of loopback, only a ban of exactly that address
// refuses.
func (s *BanList) spare(networks []netip.Prefix) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.spared = networks
}

func (s *BanList) sparesLocked(a netip.Addr) bool {
	return a.IsLoopback() || slices.ContainsFunc(s.spared, func(p netip.Prefix) bool { return p.Contains(a) })
}

// List returns the bans in force.
func (s *BanList) List() []Ban {
	now := s.now()
	all := []Ban{}
	s.mu.RLock()
	all = slices.AppendSeq(all, maps.Values(s.users))
	all = slices.AppendSeq(all, maps.Values(s.networks))
	s.mu.RUnlock()
	all = slices.DeleteFunc(all, func(b Ban) bool { return !InForce(b, now) })
	slices.SortFunc(all, compareBans)
	return all
}

// Admit refuses a new ban while there are as many bans of users, or of networks, as there may be.
// Expired ones count.
func (s *BanList) Admit(of Ban) error {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if of.Network == "" && len(s.users) >= s.most || of.Network != "" && len(s.networks) >= s.most {
		return errTooManyBans
	}
	return nil
}

// Ended returns at most most expired bans.
func (s *BanList) Ended(most int) (list []Ban) {
	now := s.now()
	s.mu.RLock()
	defer s.mu.RUnlock()
	for _, b := range s.users {
		if len(list) < most && !InForce(b, now) {
			list = append(list, b)
		}
	}
	for _, b := range s.networks {
		if len(list) < most && !InForce(b, now) {
			list = append(list, b)
		}
	}
	return list
}

// errTooManyBans refuses a new ban while the list is full.
var errTooManyBans = &Error{Code: CodeConflict, Message: fmt.Sprintf("the limit of %d bans of users, or of networks, is reached; remove some first", maxBans)}

const maxBans = 10_000 // of users, and of networks

// AddressBan returns the ban of an address, from memory. For loopback and trusted proxies
// only a ban of exactly that address counts.
func (e *Engine) AddressBan(a netip.Addr) (Ban, bool) { return e.bans.ofAddress(a) }

// AdmitAddress returns an error with CodeForbidden for a banned address.
func (e *Engine) AdmitAddress(a netip.Addr) error {
	if ban, ok := e.bans.ofAddress(a); ok {
		return ban.refusal("this address")
	}
	return nil
}

// admits is AdmitAddress for the address of a connection.
func (e *Engine) admits(c Conn) error { return e.AdmitAddress(addressOf(c)) }

func addressOf(c Conn) netip.Addr {
	if l, ok := c.(Located); ok {
		return l.Address()
	}
	return netip.Addr{}
}

// noteBan updates the bans in memory after a durable event. It must not fail: if the disk
// cannot be read, it applies the event itself, which holds until the next start.
func (e *Engine) noteBan(c committed) {
	var said Ban
	lifted := false
	switch p := c.Payload.(type) {
	case *UserBanned:
		said, lifted = Ban{User: c.User, Reason: p.Reason, CreatedAt: c.Stamp.Time(), Until: p.Until, By: p.By}, p.Lifted
	case *NetBanned:
		said, lifted = Ban{Network: p.Network, Reason: p.Reason, CreatedAt: c.Stamp.Time(), Until: p.Until, By: p.By}, p.Lifted
	default:
		return
	}
	switch now, err := e.store.BanOf(said); {
	case err == nil:
		said, lifted = now, false
	case errors.Is(err, ErrNotFound):
		lifted = true
	default:
		e.log.Warn("could not read a ban back; using its event", "err", err)
	}
	if lifted {
		e.bans.lift(said)
	} else {
		e.bans.set(said)
	}
}
