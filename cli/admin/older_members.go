package admin

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/klatch-chat/klatch/engine/api"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/control"
)

// warnOfOlderMembers follows every change, because any may be one that an older node does not enforce.
// The change is done, so it ignores errors.
func (n *adminNode) warnOfOlderMembers(ctx context.Context, w io.Writer) {
	ctx, cancel := context.WithTimeout(ctx, control.AnswerTimeout)
	defer cancel()
	var stats api.NodeStats
	if n.rest.Do(ctx, http.MethodGet, collection("stats").path, nil, &stats) != nil {
		return
	}
	var older []string
	for _, m := range stats.Cluster {
		if m.Older {
			older = append(older, m.Node)
		}
	}
	if len(older) > 0 {
		fmt.Fprintf(w, "klatch: warning: these members run an older release: %s. They may not enforce newer rules and settings. "+
			"Upgrade them: klatch cluster members has their addresses\n", terminal.Printable(strings.Join(older, ", ")))
	}
}
