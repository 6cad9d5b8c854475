package bucket

import (
	"context"
	"strings"
	"time"
)

// Each node that uses a bucket says so in an object, again and again: PREFIX/nodes/NODE. What no
// message on one node names may still be named on another, such as a copy of the chat that was
// restored for a try and has the same settings.
const nodesDir = "nodes/"

// Announce says that a node uses the bucket.
func (b *Bucket) Announce(ctx context.Context, node string) error {
	return b.put(ctx, b.prefix+nodesDir+node, nil)
}

// Nodes returns the nodes that have announced themselves since a time.
func (b *Bucket) Nodes(ctx context.Context, since time.Time) (nodes []string, err error) {
	return b.announced(ctx, nodesDir, since)
}

// Announcements returns the objects that Announce writes, by node.
func (b *Bucket) Announcements() *Folder { return &Folder{b, b.prefix + nodesDir} }

// announced returns the names of the objects below dir that were written since a time.
func (b *Bucket) announced(ctx context.Context, dir string, since time.Time) (names []string, err error) {
	for o, err := range b.list(ctx, b.prefix+dir) {
		if err != nil {
			return nil, err
		}
		if o.LastModified.After(since) {
			names = append(names, strings.TrimPrefix(o.Key, b.prefix+dir))
		}
	}
	return names, nil
}
