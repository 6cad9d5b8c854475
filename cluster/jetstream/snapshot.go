package jetstream

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/klauspost/compress/s2"

	"github.com/klatch-chat/klatch/cluster/internal/peering"
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/parts"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// A snapshot is these objects:
//
//	parts/ID/N      chunks of an engine.Snapshot, each after its length (uvarint); one S2 block
//	snapshots/ID    the manifest in JSON; written last, when the parts have been read back
//
// The last parts have the indexes. Releases that do not know them read only the others, and remove all.
const (
	partsDir     = "parts/"
	manifestsDir = "snapshots/"
)

type manifest struct {
	ID string `json:"-"`
	checkpoint
	Created time.Time `json:"created"`
	Version string    `json:"version"` // of the program
	Parts   []string  `json:"parts"`   // the SHA-256 of each
	Floors  []string  `json:"floors"`
	// Indexes is Parts for the chunks of Snapshot.NextIndex.
	Indexes      []string `json:"indexes,omitempty"`
	IndexVersion string   `json:"index_version,omitempty"`
	// Erased is set if the store was erased, and padding lies between Erased.Last and Mark.
	Erased erasure `json:"erased,omitzero"`
	// Order is the latest erasure that the writer knew, whether or not it had erased.
	Order engine.ID `json:"order,omitzero"`
}

func (m manifest) part(i int) string { return fmt.Sprintf("%s%s/%06d", partsDir, m.ID, i) }

func digest(b []byte) string {
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:])
}

// errUnreadable is matched by the error of a snapshot that is damaged, as opposed to out of reach.
var errUnreadable = errors.New("unreadable")

// listSnapshots reads all manifests, the newest first, and records them. All work on snapshots begins here,
// so it checks that they are still this stream's.
func (n *Node) listSnapshots(ctx context.Context) (all []manifest, err error) {
	if _, err := n.checkBinding(ctx); err != nil && !errors.Is(err, errUnbound) {
		return nil, err
	}
	names, err := n.cfg.Objects.List(ctx, manifestsDir)
	if err != nil {
		return nil, fmt.Errorf("list the snapshots: %w", err)
	}
	known := n.state().snapshots
	for id := range names {
		if i := slices.IndexFunc(known, func(m manifest) bool { return m.ID == id }); i >= 0 {
			all = append(all, known[i])
			continue
		}
		switch m, err := readManifest(ctx, n.cfg.Objects, id); {
		case err == nil:
			all = append(all, m)
		case !errors.Is(err, errUnreadable):
			return nil, fmt.Errorf("read the snapshot %s: %w", id, err)
		case !errors.Is(err, engine.ErrNotFound) && n.firstInAMinute(id):
			n.log.Error("a snapshot is damaged: trying an older one", "snapshot", id, "err", err)
		}
	}
	slices.SortFunc(all, func(a, b manifest) int {
		return cmp.Or(cmp.Compare(b.Mark.Time, a.Mark.Time), b.Created.Compare(a.Created))
	})
	n.update(func() {
		n.snapshots = all
		for _, m := range all {
			n.noteOrder(m.Order)
		}
		n.noteBase(n.base)
	})
	return all, nil
}

func readManifest(ctx context.Context, objects Objects, id string) (m manifest, err error) {
	b, err := objects.Get(ctx, manifestsDir+id)
	if err == nil {
		m, err = parseManifest(id, b)
	} else if !errors.Is(err, engine.ErrNotFound) {
		return m, err
	}
	if err != nil {
		err = fmt.Errorf("%w: %w", errUnreadable, err)
	}
	return m, err
}

// A manifest is followed by a line with its SHA-256. A wrong digit in the mark would skip messages.
func (m manifest) encode() ([]byte, error) {
	b, err := json.Marshal(m)
	return fmt.Appendf(b, "\n%s\n", digest(b)), err
}

func parseManifest(id string, b []byte) (m manifest, err error) {
	text, sum, _ := bytes.Cut(b, []byte("\n"))
	if string(sum) != digest(text)+"\n" {
		return m, errors.New("the checksum of its manifest is wrong")
	}
	m.ID = id
	return m, json.Unmarshal(text, &m)
}

func (n *Node) logRetry(err error) {
	if n.firstInAMinute("bucket") {
		n.log.Warn("a request to the bucket has failed; trying again", "err", err)
	}
}

// writeSnapshot writes a snapshot of the store, which has everything up to a mark. Unless it is urgent,
// it rests as long as it works, and so leaves the CPUs to posts.
func (n *Node) writeSnapshot(ctx context.Context, at mark, erased erasure, urgent bool) (m manifest, err error) {
	snapshot, err := n.store.Snapshot()
	if err != nil {
		return m, err
	}
	defer func() { err = errors.Join(err, snapshot.Close()) }()
	// The snapshot outlasts an outage of the bucket, unless posts or an erasure wait for it: another node
	// may reach the bucket.
	ctx, giveUp := context.WithCancel(ctx)
	defer giveUp()
	ctx = retry.Long(ctx, func(err error) {
		if s := n.state(); urgent || !s.intact() || s.full || s.erasing {
			giveUp()
			return
		}
		n.logRetry(err)
		n.update(func() { n.failures++ })
	})
	now := n.cfg.Now().UTC()
	m = manifest{ID: now.Format("20060102T150405Z-") + rand.Text()[:8], checkpoint: checkpoint{at, snapshot.Position()}, Created: now, Version: n.cfg.Version}
	if m.Order = n.state().erasure.Order; n.hasErased(erased.Order) { // again: an event may have come before the snapshot
		m.Erased = erased
	}
	for _, floor := range n.engine.Floors() {
		m.Floors = append(m.Floors, floor.String())
	}
	last := time.Now()
	rest := func() {
		if !urgent {
			retry.Sleep(ctx, min(time.Since(last), 10*time.Millisecond))
		}
		last = time.Now()
	}
	write := func(next func() ([]byte, error), digests *[]string) error {
		return parts.Write(func() ([]byte, error) { rest(); return next() }, func(part []byte) error {
			//lint:ignore SA1019 S2 is the stored format, which the last release must also read
			packed := s2.Encode(nil, part)
			*digests = append(*digests, digest(packed))
			return n.cfg.Objects.Put(ctx, m.part(len(m.Parts)+len(m.Indexes)-1), packed)
		})
	}
	err = write(snapshot.Next, &m.Parts)
	if err == nil {
		m.IndexVersion = snapshot.IndexVersion()
		err = write(func() ([]byte, error) { return peering.NextIndex(snapshot, n.log) }, &m.Indexes)
	}
	if err != nil {
		return m, err
	}
	verifier := n.cfg.Verifier()
	if err := n.readSnapshot(ctx, m, func(chunk []byte) error { defer rest(); return verifier.Write(chunk) }); err != nil {
		return m, err
	}
	if err := verifier.Close(); err != nil {
		return m, err
	}
	// Its newest events should reach the running nodes too. A full stream must not prevent the snapshot.
	shipping, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()
	_ = n.wait(shipping, func() bool { return n.full || n.stored.Covers(m.Position) })
	b, err := m.encode()
	if err == nil {
		err = n.renewBinding(ctx, false) // it must name a message of the stream that this snapshot belongs to
	}
	if err != nil {
		return m, err
	}
	return m, n.cfg.Objects.Put(ctx, manifestsDir+m.ID, b)
}

// readSnapshot passes the chunks of a snapshot to take. It downloads one part ahead.
func (n *Node) readSnapshot(ctx context.Context, m manifest, take func(chunk []byte) error) error {
	return parts.Read(ctx, len(m.Parts), 1, func(ctx context.Context, i int) ([]byte, error) {
		return n.readPart(ctx, m, i)
	}, func(part []byte) error { return eachChunk(part, take) })
}

func (n *Node) readPart(ctx context.Context, m manifest, i int) ([]byte, error) {
	packed, err := n.cfg.Objects.Get(ctx, m.part(i))
	switch {
	case errors.Is(err, engine.ErrNotFound):
		return nil, fmt.Errorf("%w: %s is missing", errUnreadable, m.part(i))
	case err != nil:
		return nil, err
	case digest(packed) != m.Parts[i]:
		return nil, fmt.Errorf("%w: the checksum of %s is wrong", errUnreadable, m.part(i))
	}
	if size, err := s2.DecodedLen(packed); err != nil || size > parts.MaxSize {
		return nil, fmt.Errorf("%w: %s is not a part", errUnreadable, m.part(i))
	}
	return s2.Decode(nil, packed)
}

func eachChunk(part []byte, take func([]byte) error) error {
	err := parts.Each(part, take)
	if errors.Is(err, parts.ErrTruncated) {
		err = fmt.Errorf("%w: %w", errUnreadable, err)
	}
	return err
}

const downloadLogEvery = 5 * time.Second

// download writes a snapshot to a seed, with the indexes if they are of its version and readable.
func (n *Node) download(ctx context.Context, m manifest, seed engine.Seed) error {
	needed, taken, logged := len(m.Parts), 0, time.Now()
	if m.IndexVersion == seed.IndexVersion() {
		m.Parts = slices.Concat(m.Parts, m.Indexes)
	}
	err := parts.Read(ctx, len(m.Parts), 1, func(ctx context.Context, i int) ([]byte, error) {
		return n.readPart(ctx, m, i)
	}, func(part []byte) error {
		if err := eachChunk(part, seed.Write); errors.Is(err, engine.ErrUnavailable) {
			return err
		} else if err != nil { // not the disk: a later version's, perhaps
			return fmt.Errorf("%w: %w", errUnreadable, err)
		}
		if taken++; time.Since(logged) >= downloadLogEvery {
			logged = time.Now()
			n.log.Info("receiving a snapshot", "snapshot", m.ID, "percent", 100*taken/len(m.Parts))
		}
		return nil
	})
	if taken >= needed && errors.Is(err, errUnreadable) {
		n.log.Warn("the indexes of a snapshot are unusable: this node builds its own", "snapshot", m.ID, "err", err)
		return nil
	}
	return err
}

// install replaces the store's data with a snapshot.
func (n *Node) install(ctx context.Context, m manifest) error {
	start := time.Now()
	seed, err := n.store.Seed()
	if err != nil {
		return err
	}
	defer seed.Discard()
	if err := n.download(retry.Long(ctx, n.logRetry), m, seed); err != nil {
		return err
	}
	n.adopt(checkpoint{Position: m.Position}) // first, or the shipper would send it all back
	// The seed must outlive the committer's use of it.
	if err := n.engine.Install(context.WithoutCancel(ctx), seed); err != nil {
		return err
	}
	n.installed.Add(1)
	n.log.Info("snapshot installed", "snapshot", m.ID, "events", m.Position.Behind(engine.Position{}), "took", time.Since(start).Round(time.Millisecond))
	return nil
}
