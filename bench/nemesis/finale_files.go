package nemesis

import (
	"context"
	"encoding/json"
	"net/http"
	"sync"
)

// avatarOf returns a function that records the avatar of a user or room.
func (a *NodeAnswers) avatarOf(kind string) func(json.RawMessage) error {
	return func(item json.RawMessage) error {
		var owner struct{ ID, Avatar string }
		err := json.Unmarshal(item, &owner)
		if owner.Avatar != "" {
			a.avatars[avatarPath(kind, owner.ID)] = avatarDigest(owner.Avatar)
		}
		return err
	}
}

func avatarPath(kind, owner string) string { return "/" + kind + "/" + owner + "/avatar" }

// downloadAll records the digest of every file and avatar that a node lists and serves.
func (w *warden) downloadAll(ctx context.Context, n *node, into *NodeAnswers) {
	const workers, attempts = 8, 4
	into.files = map[string]string{}
	paths := make(chan string)
	var mu sync.Mutex
	var all sync.WaitGroup
	for range workers {
		all.Go(func() {
			for path := range paths {
				for range attempts {
					a, err := n.call(ctx, request{method: http.MethodGet, path: path, token: w.token})
					if a.status == http.StatusOK {
						mu.Lock()
						into.files[path] = digest(a.body)
						mu.Unlock()
					}
					if err == nil {
						break
					}
				}
			}
		})
	}
	for path := range into.avatars {
		paths <- path
	}
	for _, list := range into.Rooms {
		for _, m := range list {
			if m.hasFile {
				paths <- filePath(m.ID)
			}
		}
	}
	close(paths)
	all.Wait()
}

// downloadApart cuts all links and then downloads everything from every node, so that no node
// can fetch a file that it lacks.
func (r *run) downloadApart(ctx context.Context, nodes []NodeAnswers) {
	for i := range r.fleet.nodes {
		for j := range i {
			r.fleet.network.Set(i, j, Rule{Drop: true})
			r.fleet.network.Set(j, i, Rule{Drop: true})
		}
	}
	var all sync.WaitGroup
	for i := range nodes {
		all.Go(func() { r.warden.downloadAll(ctx, r.fleet.nodes[nodes[i].Node], &nodes[i]) })
	}
	all.Wait()
}
