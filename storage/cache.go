package storage

import (
	"errors"
	"hash/maphash"
	"slices"
	"sync/atomic"

	"github.com/dgraph-io/ristretto/v2"

	"github.com/klatch-chat/klatch/engine"
)

// cache caches answers of the store. It never returns one that is older than the last commit.
//
// Ristretto alone cannot promise that: its Set is buffered, and a reader that read before a
// commit may call Set after the commit's Del. So nothing is ever deleted. Instead, each entry has
// tags, which name what the answer depends on, with the version of each. The reader takes the
// versions before it looks at the disk. A commit raises them after its data is visible and
// before it returns. An entry whose versions are not the current ones is a miss, and so is an old
// answer that is Set late.
//
// Tags share versions by hash (shards), so an entry is sometimes invalidated by a change to
// something else. That only costs a read. cache_tags.go lists which answer has which tags.
type cache struct {
	damage *damageWatch // learns of failed loads; may be nil

	// Ristretto admits an entry only if it is used more often than each of its victims, so a page could not
	// displace a hundred small entries. Hence pages have an instance of their own, and entries get what they leave.
	entries, pages *ristretto.Cache[[]byte, *entry]
	size           int64 // of both

	front     frontTable
	markers   *markerTable
	seed      maphash.Seed
	versions  [shardCount]atomic.Uint64
	changes   [groupShards]atomic.Pointer[changeList]
	hits      atomic.Uint64
	misses    atomic.Uint64
	evictions atomic.Uint64

	pageHits, pageExtensions, pageMisses atomic.Uint64 // see cache_newest.go

	markedTypes [1 << 12]atomic.Bool // see markedType

	pending atomic.Pointer[pendingInvalidation]
}

// The shards form groups by how often their tags change. Otherwise read markers would soon invalidate every
// account, and so every page that names its authors.
const (
	groupShards = 1 << 15
	shardCount  = 5 * groupShards
)

func groupOf(s *engine.Subject) uint32 {
	switch engine.SubjectKind(s[0]) {
	case engine.AboutMarker:
		return 0
	case engine.AboutContent, engine.AboutAmended:
		return 1
	case engine.AboutRecords:
		return 2
	case engine.AboutSpan:
		return 4 // the last, because invalidateAll must change AboutAmended first
	}
	return 3
}

// aboutCredentials names the cache entry of a user's credentials. Its tag is AboutUser.
const aboutCredentials engine.SubjectKind = 'C'

// aboutRecord names the cache entry of a record, with the hash of its key. Its tag is AboutRecords.
const aboutRecord engine.SubjectKind = 'k'

// aboutServerRecord is aboutRecord for a record of the server, with its type and key.
const aboutServerRecord engine.SubjectKind = 'z'

// defaultTag names the cache entry of the default rooms. Its tag is AboutPublic.
var defaultTag = engine.About('D', engine.ID{}, engine.ID{})

// entry is immutable once it is in the cache.
type entry struct {
	key   engine.Subject // only for find
	small bool           // see frontTable
	deps  [2]engine.Mark
	value any
	err   error // ErrNotFound is cached too
}

const entryCost = 256 // estimated bytes, with Ristretto's overhead

// leastPage is the lowest cost of an entry in cache.pages.
const leastPage = 4 << 10

// newCache returns a cache of size bytes, whose larger tables are those of a cache of tables bytes.
func newCache(size, tables int64) (c *cache, err error) {
	c = &cache{size: size, seed: maphash.MakeSeed(), front: newFrontTable(size), markers: newMarkerTable(tables)}
	instance := func(bytes, entries int64) (*ristretto.Cache[[]byte, *entry], error) {
		return ristretto.NewCache(&ristretto.Config[[]byte, *entry]{
			NumCounters:        max(1000, 4*entries),
			MaxCost:            bytes,
			BufferItems:        64,
			IgnoreInternalCost: true,
			OnEvict:            func(*ristretto.Item[*entry]) { c.evictions.Add(1) },
		})
	}
	if c.entries, err = instance(size, tables/entryCost); err != nil {
		return nil, err
	}
	if c.pages, err = instance(size*2/3, size/leastPage); err != nil {
		c.entries.Close()
	}
	return c, err
}

func used(r *ristretto.Cache[[]byte, *entry]) int64 { return max(0, r.MaxCost()-r.RemainingCost()) }

// bytes returns the cost of all entries.
func (c *cache) bytes() int64 { return used(c.entries) + used(c.pages) }

func (c *cache) close() {
	c.entries.Close()
	c.pages.Close()
}

// getPage is get for an entry of setPage.
func (c *cache) getPage(key []byte) *entry {
	e, ok := c.pages.Get(key)
	if !ok {
		e, _ = c.get(key)
	}
	return e
}

// setPage adds an entry that may be large. A page that has shrunk stays where getPage looks first.
func (c *cache) setPage(key []byte, e *entry, cost int64) {
	if _, wasLarge := c.pages.GetTTL(key); cost < leastPage && !wasLarge {
		c.entries.Set(key, e, cost)
		return
	}
	c.pages.Set(key, e, cost)
	c.entries.UpdateMaxCost(c.size - min(used(c.pages), c.pages.MaxCost()))
}

func (c *cache) shard(s *engine.Subject) uint32 {
	return groupOf(s)*groupShards + uint32(maphash.Bytes(c.seed, s[:]))%groupShards
}

func (c *cache) mark(s *engine.Subject) engine.Mark {
	i := c.shard(s)
	return engine.Mark{Place: i, Number: c.versions[i].Load()}
}

// invalidate makes all entries stale that have a tag in the shard.
func (c *cache) invalidate(shard uint32) { c.versions[shard].Add(1) }

func (c *cache) invalidateAll() {
	c.markers.clear()
	for i := range c.versions {
		c.versions[i].Add(2) // past the changeList of a batch that has just failed
	}
}

func (c *cache) fresh(marks []engine.Mark) bool {
	for _, m := range marks {
		if m.Place >= shardCount || c.versions[m.Place].Load() != m.Number {
			return false
		}
	}
	return true
}

// Mark implements engine.Freshness.
func (s *Store) Mark(about engine.Subject) engine.Mark {
	if engine.SubjectKind(about[0]) == engine.AboutTypedRecords {
		s.cache.markedType(&about).Store(true)
	}
	return s.cache.mark(&about)
}

// markedType says whether a reader may depend on the type in a tag of AboutRecordType. Commits skip the tags of
// other types: some are written all day, and a list of members is stale if any of its 200 shards changes.
func (c *cache) markedType(tag *engine.Subject) *atomic.Bool {
	return &c.markedTypes[maphash.Bytes(c.seed, tag[1+idSize:])%uint64(len(c.markedTypes))]
}

// Fresh implements engine.Freshness.
func (s *Store) Fresh(marks ...engine.Mark) bool { return s.cache.fresh(marks) }

var noEntry entry

// get returns Ristretto's entry, valid or not; never nil.
func (c *cache) get(key []byte) (*entry, bool) {
	if e, ok := c.entries.Get(key); ok {
		return e, true
	}
	return &noEntry, false
}

// cached returns the cached answer, or loads and caches it. Its tags are a and b. The value of its entry is a *T.
func cached[T any](c *cache, answer, a, b engine.Subject, cost int64, load func() (T, error)) (T, error) {
	if e, ok := c.find(&answer); ok {
		if v, ok := e.value.(*T); ok {
			c.hits.Add(1)
			return *v, e.err
		}
	}
	c.misses.Add(1)
	deps := [2]engine.Mark{c.mark(&a), c.mark(&b)}
	v, err := load()
	if err != nil && !errors.Is(err, engine.ErrNotFound) {
		c.damage.met(err)
		return v, err
	}
	e := &struct { // one allocation, which a hit reads from neighbouring memory
		entry
		loaded T
	}{entry{key: answer, deps: deps, err: err}, v}
	e.value = &e.loaded
	c.set(&e.entry, entryCost+cost+variableCost(e.value))
	return v, err
}

// variableCost returns the bytes of the texts and lists of a value, if they can be long.
func variableCost(value any) int64 {
	switch v := value.(type) {
	case *engine.Room:
		return int64(len(v.Topic) + len(v.Data))
	case *engine.RecordSet:
		return int64(128 + len(v.Key) + len(v.Value) + len(v.Sealed))
	case *[]engine.Membership:
		return int64(cap(*v) * (idSize + 1))
	case *blockSet:
		return int64(len(*v) * idSize)
	}
	return 0
}

// pendingInvalidation announces a batch that readers can see before its tags are invalidated.
type pendingInvalidation struct {
	all bool // any message may change
	// bypass has all shards of a batch that changes members. Until they are invalidated their answers come
	// from the disk, so that a user's new room is not shown with the unread count from before they joined.
	// Likewise a thread's cached marker must not be older than the activity index, which is read from the disk.
	bypass map[uint32]struct{}
}

// announce announces the invalidation of a sealed batch. The caller calls end when it is done.
func (t *Tx) announce() (end func()) {
	for shard, messages := range t.amended {
		t.s.cache.listChanges(shard, messages)
	}
	if !t.bypassesCache() {
		return func() {}
	}
	return t.s.cache.setPending(&pendingInvalidation{bypass: t.invalidated})
}

func (t *Tx) bypassesCache() bool { return t.movesMembers || t.movesParticipants }

func (c *cache) bypasses(deps []engine.Mark) bool {
	a := c.pending.Load()
	return a != nil && a.bypass != nil && slices.ContainsFunc(deps, func(m engine.Mark) bool { _, ok := a.bypass[m.Place]; return ok })
}

func (c *cache) announceAll() (end func()) { return c.setPending(&pendingInvalidation{all: true}) }

func (c *cache) setPending(a *pendingInvalidation) (end func()) {
	c.pending.Store(a)
	return func() { c.pending.Store(nil) }
}
