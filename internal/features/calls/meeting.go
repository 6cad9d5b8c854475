package calls

import (
	"context"
	"crypto/rand"
	"strings"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/feature"
)

// The client posts the link as an ordinary message, so all rules of posts apply to it.

type meetingTemplate string

// MeetingLink leads to a new meeting on another service.
type MeetingLink struct {
	URL string `json:"url"` // has at least 128 random bits
}

var errNoMeetings = &core.Error{Code: core.CodeConflict, Message: "this server has no meeting links: they need --meeting-url, without --livekit-url"}

func startMeetings(e *core.Engine, template string) (stop func() error) {
	core.Slot[meetingTemplate](e).Store(new(meetingTemplate(template)))
	feature.Offer(e, "meetings")
	return func() error {
		core.Slot[meetingTemplate](e).Store(nil)
		return nil
	}
}

func newMeeting(_ context.Context, c *feature.Call, _ feature.None) (MeetingLink, error) {
	if _, err := c.Engine.Authorize(c.Who, c.Room, core.RightPost); err != nil {
		return MeetingLink{}, err
	}
	template := core.Slot[meetingTemplate](c.Engine).Load()
	if template == nil {
		return MeetingLink{}, errNoMeetings
	}
	c.Receipt.Position = c.Engine.Position()
	return MeetingLink{strings.ReplaceAll(string(*template), "{id}", strings.ToLower(rand.Text()))}, nil
}
