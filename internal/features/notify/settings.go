package notify

import (
	"context"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lib/timezone"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// The levels: which messages of a room notify.
const (
	levelAll      = "all"
	levelMentions = "mentions"
	levelNothing  = "nothing"
)

var allLevels = []string{levelAll, levelMentions, levelNothing}

// NotificationSettings is a user's settings for all rooms.
type NotificationSettings struct {
	// Level applies to rooms without a level of their own; absent: mentions, or all in app mode. Direct rooms
	// have all, unless this is nothing.
	Level      string      `json:"level,omitempty" schema:"enum=all|mentions|nothing"`
	QuietHours *QuietHours `json:"quiet_hours,omitempty"`
}

// QuietHours is the time of each day in which nothing notifies. It may span midnight.
type QuietHours struct {
	From     string `json:"from"`      // such as 22:00
	To       string `json:"to"`        // such as 07:00, which is no longer quiet
	TimeZone string `json:"time_zone"` // such as Europe/Berlin
	// AllDay has up to six days that are quiet from midnight to midnight: mon, tue, wed, thu, fri, sat or sun.
	AllDay []string `json:"all_day,omitempty"`
}

// weekdays has the names of the days, by time.Weekday.
var weekdays = []string{"sun", "mon", "tue", "wed", "thu", "fri", "sat"}

// NotificationSettingsChanged has the user's new settings.
type NotificationSettingsChanged struct {
	Type     string               `json:"type"` // notification_settings_changed
	Settings NotificationSettings `json:"settings"`
}

var settings = engine.RecordType[NotificationSettings]{Name: "notify.settings", Owner: lifecycle.User, Personal: true}

func ofUser(id engine.ID) engine.RecordOwner { return engine.RecordOwner{User: id} }

const settingsNoticeType = "notification_settings_changed"

func settingsNotice(r engine.Record[NotificationSettings], _ bool) *NotificationSettingsChanged {
	return &NotificationSettingsChanged{settingsNoticeType, r.Value}
}

func setSettings(ctx context.Context, c *feature.Call, in NotificationSettings) (NotificationSettings, error) {
	if in.Level != "" && !slices.Contains(allLevels, in.Level) {
		return in, feature.Invalid("level", "unknown", "level must be all, mentions or nothing")
	}
	if err := in.QuietHours.check(); err != nil {
		return in, err
	}
	return in, c.Update(ctx, func(u *engine.Update) error {
		old, _, err := settings.Get(u, ofUser(c.Who.User), "")
		if err != nil || reflect.DeepEqual(old, in) {
			return err
		}
		if in.Level == levelAll {
			if err := addListener(u, engine.ID{}, c.Who.User); err != nil {
				return err
			}
		}
		return settings.Set(u, ofUser(c.Who.User), "", in)
	})
}

var timeOfDay = regexp.MustCompile(`^([01]\d|2[0-3]):[0-5]\d$`)

func (q *QuietHours) check() error {
	switch {
	case q == nil:
		return nil
	case !timeOfDay.MatchString(q.From) || !timeOfDay.MatchString(q.To):
		return feature.Invalid("quiet_hours", "malformed", "from and to must be times of day such as 22:00 and 07:00")
	case q.From == q.To:
		return feature.Invalid("quiet_hours", "malformed", "from and to are the same: for no notifications at all, set level to nothing")
	case len(q.AllDay) >= len(weekdays):
		return feature.Invalid("quiet_hours", "too_long", "all_day may have six days: for no notifications at all, set level to nothing")
	case slices.ContainsFunc(q.AllDay, func(day string) bool { return !slices.Contains(weekdays, day) }):
		return feature.Invalid("quiet_hours", "unknown", "the days of all_day are mon, tue, wed, thu, fri, sat and sun")
	case timezone.Named(q.TimeZone) == nil:
		return feature.Invalid("quiet_hours", "unknown", fmt.Sprintf("%.60q is not a time zone: write one like Europe/Berlin", q.TimeZone))
	}
	return nil
}

// covers reports whether an instant is quiet. A zone that only another node knows counts as UTC.
func (q *QuietHours) covers(t time.Time) bool {
	if q == nil {
		return false
	}
	t = t.UTC()
	if z := timezone.Named(q.TimeZone); z != nil {
		t = t.In(z)
	}
	if slices.Contains(q.AllDay, weekdays[t.Weekday()]) {
		return true
	}
	now := t.Format("15:04")
	if q.From < q.To {
		return q.From <= now && now < q.To
	}
	return q.From <= now || now < q.To
}
