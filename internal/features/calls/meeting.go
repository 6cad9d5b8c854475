package calls

import (
	"context"
	"crypto/rand"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// The client posts the link as an ordinary message, so all rules of posts apply to it.

type meetingTemplate string

// MeetingLink leads to a new meeting on another service.
type MeetingLink struct {
	URL string `json:"url"` // has at least 128 random bits
}

var errNoMeetings = &engine.Error{Code: engine.CodeConflict, Message: "this server has no meeting links: they need --meeting-url, without --livekit-url"}

func startMeetings(e *engine.Engine, template string) (stop func() error) {
	engine.Slot[meetingTemplate](e).Store(new(meetingTemplate(template)))
	feature.Offer(e, "meetings")
	return func() error {
		engine.Slot[meetingTemplate](e).Store(nil)
		return nil
	}
}

func newMeeting(_ context.Context, c *feature.Call, _ feature.None) (MeetingLink, error) {
	if _, err := c.Engine.Authorize(c.Who, c.Room, engine.RightPost); err != nil {
		return MeetingLink{}, err
	}
	template := engine.Slot[meetingTemplate](c.Engine).Load()
	if template == nil {
		return MeetingLink{}, errNoMeetings
	}
	c.Receipt.Position = c.Engine.Position()
	return MeetingLink{strings.ReplaceAll(string(*template), "{id}", strings.ToLower(rand.Text()))}, nil
}
