package node

import (
	"bytes"
	"context"

	"github.com/klatch-chat/klatch/cli/config"
	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/features/linkpreview"
	"github.com/klatch-chat/klatch/internal/outbound"
	"github.com/klatch-chat/klatch/storage/files/picture"
)

func (n *node) startLinkPreviews(e *core.Engine, c config.Config) {
	n.close = append(n.close, linkpreview.Start(e, linkpreview.Config{
		// Any user chooses a link, so what administrators' webhooks may reach does not apply.
		Config: outbound.Config{Allow: c.LinkPreviewsAllow, UserAgent: userAgent() + " (link preview bot)", Off: c.OutboundOff || !c.LinkPreviews},
		Scale: func(ctx context.Context, image []byte, side int) ([]byte, error) {
			small, err := picture.Scale(ctx, bytes.NewReader(image), int64(len(image)), side)
			return small.Data, err
		},
	}, n.log))
}
