package engine

import (
	"maps"
	"math"
	"slices"
	"sync"
)

// A tally says which users have made which choices about a message: the emoji of its reactions, or the
// options of a poll. Reading it costs what is returned, and a change costs one read of the store, however
// many users have chosen.
//
// Tallies are a bounded cache. The first reader builds one from the store. The committer only notes whose
// choices may have changed, and the next reader fetches those. So an event that has lost to a later one
// does no harm, and a reader sees every write that was acknowledged before.
//
// Rejected: stored counters, which need a new format, conflict between nodes, and cannot leave out the
// users whom a reader blocks.
const (
	talliesBytes  = 16 << 20
	tallyOverhead = 512 // bytes
	choiceBytes   = 96
)

// Tally lists the users of each choice. Its methods never wait for the store.
type Tally struct {
	reading sync.Mutex // held by the one reader who brings it up to date

	mu    sync.RWMutex    // writers hold reading too
	users map[string][]ID // in order; nil until it is built

	// Guarded by tallies.mu.
	changed []ID
	size    int
}

// Count returns how many users have made a choice, without blocked ones.
func (t *Tally) Count(choice string, blocked BlockSet) int {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return len(t.users[choice]) - blocked.common(t.users[choice])
}

// Has reports whether a user has made a choice.
func (t *Tally) Has(choice string, user ID) bool {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return BlockSet(t.users[choice]).Has(user)
}

// List returns at most n users of a choice that follow an ID, in order. It leaves out those for whom skip is true.
func (t *Tally) List(choice string, after ID, n int, skip func(ID) bool) (users []ID) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	start, found := slices.BinarySearchFunc(t.users[choice], after, ID.Compare)
	if found {
		start++
	}
	for _, id := range t.users[choice][start:] {
		if len(users) == n {
			break
		}
		if !skip(id) {
			users = append(users, id)
		}
	}
	return users
}

// common is count for a sorted list. It costs as much as the shorter of the two.
func (b BlockSet) common(sorted []ID) int {
	if len(b) < len(sorted) {
		return BlockSet(sorted).count(b)
	}
	return b.count(sorted)
}

// set replaces a user's choices.
func (t *Tally) set(user ID, choices []string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for choice, users := range t.users {
		if at, found := slices.BinarySearchFunc(users, user, ID.Compare); found && !slices.Contains(choices, choice) {
			if t.users[choice] = slices.Delete(users, at, at+1); len(users) == 1 {
				delete(t.users, choice)
			}
		}
	}
	for _, choice := range choices {
		if at, found := slices.BinarySearchFunc(t.users[choice], user, ID.Compare); !found {
			t.users[choice] = slices.Insert(t.users[choice], at, user)
		}
	}
}

// tallySource reads choices from the store.
type tallySource struct {
	all func() (map[string][]ID, error) // the users in order
	of  func(user ID) ([]string, error)
}

// update reads what has changed, and returns the tally's size in bytes.
func (t *Tally) update(from tallySource, changed []ID) (size int, err error) {
	if t.users == nil {
		users, err := from.all()
		if err != nil {
			return 0, err
		}
		t.mu.Lock()
		t.users = map[string][]ID{}
		maps.Copy(t.users, users)
		t.mu.Unlock()
	}
	for _, user := range changed {
		choices, err := from.of(user)
		if err != nil {
			return 0, err
		}
		t.set(user, choices)
	}
	for _, users := range t.users {
		size += choiceBytes + cap(users)*len(ID{})
	}
	return size, nil
}

type tallyKey struct {
	MessageRef
	records string // their type; "" for reactions
}

// tallies is the cache. The zero value is empty.
type tallies struct {
	mu   sync.Mutex
	all  map[tallyKey]*Tally
	size int
}

func (c *tallies) get(k tallyKey, from tallySource) (*Tally, error) {
	c.mu.Lock()
	t := c.all[k]
	if t == nil {
		if t = new(Tally); c.all == nil {
			c.all = map[tallyKey]*Tally{}
		}
		c.all[k] = t // before the store is read, so that no change is missed
	}
	c.mu.Unlock()

	t.reading.Lock()
	defer t.reading.Unlock()
	c.mu.Lock()
	changed := t.changed
	t.changed = nil
	c.mu.Unlock()
	size, err := t.update(from, changed)

	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil {
		t.changed = append(t.changed, changed...)
		c.dropLocked(k)
		return nil, err
	}
	if c.all[k] == t {
		c.resizeLocked(t, tallyOverhead+size)
	}
	return t, nil
}

// resizeLocked counts a tally's new size, and evicts others at random while the cache is too large.
func (c *tallies) resizeLocked(t *Tally, size int) {
	c.size, t.size = c.size+size-t.size, size
	for k, other := range c.all {
		if c.size <= talliesBytes {
			return
		}
		if other != t {
			c.dropLocked(k)
		}
	}
}

func (c *tallies) dropLocked(k tallyKey) {
	if t := c.all[k]; t != nil {
		c.size -= t.size
		delete(c.all, k)
	}
}

// forget drops all tallies.
func (c *tallies) forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.all, c.size = nil, 0
}

// maxTallyChanges is how many changes may wait for a reader. Beyond that, building the tally is cheaper.
const maxTallyChanges = 4096

// note is called for each committed event, before it is acknowledged. The tally of a message that is
// gone needs nothing: readers look for the message first, and it has no text.
func (c *tallies) note(ev *Event) {
	k := tallyKey{MessageRef: MessageRef{Room: ev.Room}}
	switch p := ev.Payload.(type) {
	case *Reacted:
		k.Message = p.Message
	case *RecordSet:
		k.Message, k.records = p.Message, p.Type
	default:
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch t, user := c.all[k], actorOf(ev); {
	case t == nil || user.IsZero():
	case len(t.changed) >= maxTallyChanges:
		c.dropLocked(k)
	default:
		t.changed = append(t.changed, user)
		c.resizeLocked(t, t.size+len(user))
	}
}

// reactionTally returns the users of a message's reactions, by emoji.
func (e *Engine) reactionTally(room, message ID) (*Tally, error) {
	return e.tallies.get(tallyKey{MessageRef: MessageRef{room, message}}, tallySource{
		all: func() (map[string][]ID, error) { return e.store.ReactionUsers(room, message, math.MaxInt) },
		of: func(user ID) (emoji []string, err error) {
			m, err := e.store.Message(room, message, user)
			for _, r := range m.Reactions {
				if r.Me {
					emoji = append(emoji, r.Emoji)
				}
			}
			return emoji, err
		},
	})
}

// TallyOf returns the tally of those records of a message whose keys begin with the ID of a user. A user may have
// several. choices returns what a value counts for; all calls for one type must pass the same function.
func TallyOf[T any](e *Engine, t RecordType[T], of RecordOwner, choices func(T) []string) (*Tally, error) {
	read := func(keyPrefix string) (map[string][]ID, error) {
		stored, err := e.store.MessageRecords(of.Room, of.Message, t.Name, keyPrefix)
		if err != nil {
			return nil, err
		}
		users := map[string][]ID{}
		decoded := map[string][]string{} // a crowd has few different values
		for _, r := range stored {
			user := userOfKey(r.Key)
			if user.IsZero() {
				continue
			}
			if _, ok := decoded[r.Value]; !ok {
				value, _, err := t.Decode(nil, &r)
				if err != nil {
					return nil, err
				}
				decoded[r.Value] = choices(value)
			}
			for _, choice := range decoded[r.Value] {
				if list := users[choice]; len(list) == 0 || list[len(list)-1] != user {
					users[choice] = append(list, user)
				}
			}
		}
		return users, nil
	}
	return e.tallies.get(tallyKey{MessageRef{of.Room, of.Message}, t.Name}, tallySource{
		all: func() (map[string][]ID, error) { return read("") },
		of: func(user ID) ([]string, error) {
			own, err := read(user.String())
			return slices.Collect(maps.Keys(own)), err
		},
	})
}

// TallyOfList returns a list of users that a message keeps in some records, as the users of the empty choice. The
// list must be in order, and complete: the tally does not follow changes.
func TallyOfList(e *Engine, t RecordType[[]ID], of RecordOwner) (*Tally, error) {
	return e.tallies.get(tallyKey{MessageRef{of.Room, of.Message}, t.Name}, tallySource{
		all: func() (map[string][]ID, error) {
			stored, err := e.store.MessageRecords(of.Room, of.Message, t.Name, "")
			if err != nil {
				return nil, err
			}
			var users []ID
			for _, r := range stored {
				chunk, _, err := t.Decode(nil, &r)
				if err != nil {
					return nil, err
				}
				users = append(users, chunk...)
			}
			return map[string][]ID{"": users}, nil
		},
		of: func(ID) ([]string, error) { return nil, nil },
	})
}
