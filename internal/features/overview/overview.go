package overview

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
)

// Feature is the feature.
var Feature = feature.Feature{
	Start: start,
	Operations: []feature.Operation{{
		ID: "adminGetOverview", Access: feature.Admin, Summary: "Counts of people and rooms, and the posts and active people of each of the last 90 days",
		Method: "GET", Path: "/admin/overview", Handler: feature.Handle(show),
		Command: "overview", Usage: "count the people, and the posts and active people of each of the last 90 days", Samples: []string{"--json"},
		Help: "A day's posts are the messages that people wrote on it, without deleted and expired ones. Its active people are their authors. Days end at midnight UTC.\n\n" +
			"A node counts when it is first asked after its start. If that takes more than 2 seconds, it says so and continues: repeat the command.",
	}},
}

// Overview says how many people a server has, and how much they write.
type Overview struct {
	// Counting reports that a count is still running: ask again for its result. The other fields are from the previous one.
	Counting  bool            `json:"counting"`
	CountedAt engine.Time     `json:"counted_at,omitzero"` // absent until the first count has totals
	Totals    *OverviewTotals `json:"totals,omitempty"`    // absent until then too
	// Days are the last 90 days, oldest first, and end with the day of counted_at. Empty until the first count has ended.
	Days []OverviewDay `json:"days"`

	NewestPeople []engine.Account      `json:"newest_people"` // at most 5, newest first
	RecentRooms  []roomadmin.AdminRoom `json:"recent_rooms"`  // the 5 active rooms with the newest messages
}

// OverviewTotals counts people and rooms. The week is today and the six days before it, in UTC.
type OverviewTotals struct {
	People      int `json:"people" schema:"minimum=0"`       // including guests; without bots, and disabled or deleted accounts
	NewPeople   int `json:"new_people" schema:"minimum=0"`   // whose accounts are from this week
	ActiveRooms int `json:"active_rooms" schema:"minimum=0"` // with any message from this week; without direct rooms
}

// OverviewDay counts the messages that people wrote on a day, and that still exist.
type OverviewDay struct {
	Date   string `json:"date"` // in UTC, such as 2026-01-31
	Posts  int    `json:"posts" schema:"minimum=0"`
	People int    `json:"people" schema:"minimum=0"` // who wrote them
}

func show(ctx context.Context, c *feature.Call, _ feature.None) (Overview, error) {
	f, counting, err := current(ctx, c.Engine)
	if err != nil {
		return Overview{}, err
	}
	o := Overview{Counting: counting, Days: []OverviewDay{}, NewestPeople: []engine.Account{}, RecentRooms: []roomadmin.AdminRoom{}}
	if f == nil {
		return o, nil
	}
	o.CountedAt = f.at
	o.Totals = &OverviewTotals{People: f.accounts.people, NewPeople: f.accounts.newPeople, ActiveRooms: f.rooms.active}
	for d := f.today() - shownDays + 1; d <= f.today() && len(f.days) > 0; d++ {
		t := f.days[d]
		o.Days = append(o.Days, OverviewDay{Date: d.start().Std().Format(time.DateOnly), Posts: t.posts, People: t.people})
	}
	people, err := engine.Each(f.accounts.newest.ids(), c.Engine.Store().Account)
	if err != nil {
		return Overview{}, err
	}
	o.NewestPeople = append(o.NewestPeople, people...)
	rooms, err := engine.Each(f.rooms.recent.ids(), func(id engine.ID) (roomadmin.AdminRoom, error) {
		return roomadmin.Get(c.Engine, c.Who, id)
	})
	if err != nil {
		return Overview{}, err
	}
	o.RecentRooms = append(o.RecentRooms, rooms...)
	return o, nil
}

// Fields implements feature.Details. The totals come last, where a terminal still shows them.
func (o *Overview) Fields(string) []string {
	var fields []string
	for _, d := range o.Days {
		fields = append(fields, d.Date, fmt.Sprintf("posts %d, active people %d", d.Posts, d.People))
	}
	if o.Totals != nil {
		fields = append(fields,
			"people", strconv.Itoa(o.Totals.People),
			"new this week", strconv.Itoa(o.Totals.NewPeople),
			"active rooms", strconv.Itoa(o.Totals.ActiveRooms),
			"counted", feature.TimeText(o.CountedAt))
	}
	if o.Counting {
		fields = append(fields, "still counting", "repeat the command for the result")
	}
	return fields
}
