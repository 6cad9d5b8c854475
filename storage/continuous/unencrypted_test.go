package continuous

import (
	"bytes"
	"errors"
	"testing"
	"time"

	"filippo.io/age"
)

func newKey(t *testing.T) *Key {
	identity, err := age.GenerateHybridIdentity()
	must(t, err)
	key, err := ParseKey(identity.String())
	must(t, err)
	return key
}

// TestAddingAKey follows a backup from its last unencrypted generation to the removal of that.
func TestAddingAKey(t *testing.T) {
	t.Parallel()
	n, key := newSite(t).newChat(), newKey(t)
	for _, text := range []string{"in the snapshot", "in a segment"} {
		n.post(text, []byte(text))
		n.step()
	}
	keyed := &Repository{objects: n.site, key: key}
	restores := func(when string, selection Selection, want string, unencrypted bool) {
		t.Helper()
		c, err := n.tryRestore(keyed, selection)
		if unencrypted {
			if !errors.Is(err, errUnencrypted) {
				t.Fatalf("a restore %s with the key: %v", when, err)
			}
			c, err = n.tryRestore(keyed.keyless(), selection)
		}
		if err != nil || dump(t, c.store) != want || !c.hasFiles() || len(c.Lacks) > 0 {
			t.Fatalf("a restore %s: %+v, %v", when, c.Restored, err)
		}
	}
	old, oldState := Selection{At: n.now()}, dump(t, n.store)
	restores("before the restart", Selection{}, oldState, true)

	oldNames := map[string]bool{}
	for _, name := range n.names("") {
		oldNames[name] = true
	}
	n.pass(time.Minute)
	n = n.copyDisk()
	n.backup.repo.key = key
	must(t, n.backup.repo.Check(t.Context(), n.store.Position()))
	must(t, n.backup.renew(t.Context()))
	restores("before the files are uploaded again", Selection{}, dump(t, n.store), false)
	for range 2 {
		n.post("with the key", []byte("with the key"))
		n.step()
	}
	restores("of the newest state", Selection{}, dump(t, n.store), false)
	restores("of an earlier state", old, oldState, true)
	if stats := n.backup.Stats(); !stats.Unencrypted || stats.Damage > 0 {
		t.Errorf("with both kinds of generations: %+v", stats)
	}
	for name, o := range n.objects {
		if !oldNames[name] && !bytes.HasPrefix(o.content, []byte(ageMagic)) {
			t.Errorf("%s is new, and not encrypted", name)
		}
	}

	for want, r := range map[error]*Repository{errNeedsKey: n.repository(), errWrongKey: {objects: n.site, key: newKey(t)}} {
		if err := r.Check(t.Context(), n.store.Position()); !errors.Is(err, want) {
			t.Errorf("a writer gets %v, want %v", err, want)
		}
		if _, err := n.tryRestore(r, Selection{}); !errors.Is(err, want) {
			t.Errorf("a restore of the newest state gets %v, want %v", err, want)
		}
	}
	if _, err := n.tryRestore(&Repository{objects: n.site, key: newKey(t)}, old); !errors.Is(err, errUnencrypted) {
		t.Errorf("an earlier state with another key: %v", err)
	}

	for range 8 { // idle days
		n.pass(day)
		n.step()
	}
	for _, name := range n.names("") {
		if oldNames[name] {
			t.Errorf("%s is still there after Config.Keep", name)
		}
	}
	if stats := n.backup.Stats(); stats.Unencrypted || stats.Damage > 0 {
		t.Errorf("after Config.Keep: %+v", stats)
	}
	restores("after Config.Keep", Selection{}, dump(t, n.store), false)
}

// Somebody without the key must not be able to change an encrypted generation.
func TestNoUnencryptedSegmentInAnEncryptedGeneration(t *testing.T) {
	t.Parallel()
	n := newSite(t).newChat()
	n.backup.repo.key = newKey(t)
	for range 2 {
		n.post("hello")
		n.step()
	}
	name := n.names("/segments/")[0]
	content, err := n.backup.repo.get(t.Context(), name)
	must(t, err)
	must(t, n.repository().put(t.Context(), name, content))
	if _, err := n.tryRestore(n.backup.repo, Selection{}); !errors.Is(err, errPlain) {
		t.Errorf("the restore returns %v", err)
	}
}
