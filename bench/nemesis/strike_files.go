package nemesis

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"time"
)

// on runs do with all requests of the warden going to one node. Concurrent faults take turns.
func (w *warden) on(n *node, do func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.pinned, w.position = n, ""
	do()
}

// shareOn uploads and posts a file on a node. The post is nil unless it was acknowledged.
func (w *warden) shareOn(ctx context.Context, n *node, size int) (post *Op, content []byte) {
	w.on(n, func() {
		content = w.noise(size)
		if upload := w.uploadForm(ctx, content); upload.Outcome == Done {
			if o := w.postFile(ctx, upload, w.marks); o.Outcome == Done {
				post = o
			}
		}
	})
	return post, content
}

// lastWrite stores a file or an avatar on a node that is about to lose its disk. Random writes
// rarely hit the moment between an acknowledgement and the first copy.
func (w *warden) lastWrite(ctx context.Context, n *node) {
	if rand.IntN(3) > 0 {
		w.shareOn(ctx, n, largeFile)
		return
	}
	w.on(n, func() { // in a new room, so that no later avatar replaces it
		w.seq++
		var room struct{ ID string }
		r := request{method: http.MethodPost, path: "/rooms", token: w.token, body: map[string]string{"name": fmt.Sprintf("avatar-%d", w.seq)}}
		if _, err := n.must(ctx, r, &room); err == nil {
			w.setAvatar(ctx, room.ID)
		}
	})
}

// expect records a node as unhealthy unless a condition holds within reactionTimeout.
func (w *warden) expect(ctx context.Context, f Fault, condition func() error) {
	ctx, cancel := context.WithTimeout(ctx, reactionTimeout)
	defer cancel()
	if err := poll(ctx, 100*time.Millisecond, condition); err != nil {
		w.unhealthy(f, err)
	}
}

func (w *warden) unhealthy(f Fault, err error) {
	w.rec.mu.Lock()
	defer w.rec.mu.Unlock()
	w.rec.h.unhealthy = append(w.rec.h.unhealthy, fmt.Sprintf("%s, at %s: %v", f, w.rec.now(), err))
}

// relay posts a file on another node and waits until the victim serves it. The post is nil if
// no node accepts it.
func (s *strikes) relay(ctx context.Context, f Fault) (post *Op, content []byte) {
	s.warden.expect(ctx, f, func() error {
		if post, content = s.warden.shareOn(ctx, s.fleet.other(f.Victim), smallFile); post == nil {
			return errors.New("no other node accepts a file")
		}
		return nil
	})
	if post != nil {
		s.serves(ctx, f, post)
	}
	return post, content
}

// serves waits until the victim returns the file of a post. The checker compares the bytes.
func (s *strikes) serves(ctx context.Context, f Fault, post *Op) {
	s.warden.expect(ctx, f, func() error {
		var o *Op
		s.warden.on(s.fleet.nodes[f.Victim], func() { o = s.warden.download(ctx, post) })
		if o.Outcome != Done {
			return fmt.Errorf("it does not serve the file of message %s: %s", post.Message, o.Why)
		}
		return nil
	})
}

// damage truncates or alters a file on the victim's disk, and waits until the node has repaired it.
func (s *strikes) damage(ctx context.Context, f Fault) error {
	post, content := s.relay(ctx, f)
	if post == nil {
		return nil
	}
	sum := fmt.Sprintf("%x", sha256.Sum256(content))
	path := filepath.Join(s.fleet.nodes[f.Victim].data(), "files", "content", sum[:2], sum[2:])
	stored := func() error {
		b, err := os.ReadFile(path)
		if err == nil && digest(b) != post.file {
			err = fmt.Errorf("%s stays damaged", path)
		}
		return err
	}
	s.warden.expect(ctx, f, stored)
	if f.Trouble == truncated {
		content = content[:100]
	} else {
		content[len(content)/2] ^= 1
	}
	if err := os.WriteFile(path, content, 0o600); err != nil {
		return err
	}
	s.serves(ctx, f, post)
	s.warden.expect(ctx, f, stored)
	return nil
}

// backUp backs up a node that lacks the newest files, because its disk had no room for them.
func (s *strikes) backUp(ctx context.Context, n *node, f Fault) error {
	var before *NodeAnswers
	err := s.disturb(ctx, n, f.For, Disturbance{Disk: diskLow}, func() {
		s.warden.expect(ctx, f, func() (err error) {
			before, err = s.warden.answers(ctx, n)
			return err
		})
	})
	if err != nil || before == nil {
		return err
	}
	return s.warden.backUp(ctx, before, false)
}
