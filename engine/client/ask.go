package client

import (
	"context"
	"net/http"
	"net/url"
	"time"
)

// TypePollChanged is the event that follows an answer to an ask, or a vote. Decode it into a Message, which then
// has only Room and ID, and call REST.Outcome.
const TypePollChanged = "poll_changed"

// AskOptions make a message ask the people whom it mentions for an answer. The zero value asks all of them for an acknowledgement.
type AskOptions struct {
	Kind    string `json:"kind,omitempty"` // acknowledge or approve
	Need    string `json:"need,omitempty"` // one or all; default: one for an approval or an urgent ask, otherwise all
	Urgent  bool   `json:"urgent,omitempty"`
	Seconds int    `json:"for_s,omitempty"` // until it expires; default: 30 days, or one if it is urgent
}

// Data returns the value for Post.Data.
func (o AskOptions) Data() any {
	return map[string]any{"klatch": map[string]any{"ask": o}}
}

// AskResult is the state of an ask.
type AskResult struct {
	Ask struct {
		Outcome string    `json:"outcome"` // pending, acknowledged, approved, declined, closed or expired
		Asked   int       `json:"asked"`
		EndsAt  time.Time `json:"ends_at"`
	} `json:"ask"`
	Answered int    `json:"voters"`
	Version  string `json:"version"` // changes with the text
	Owed     bool   `json:"owed"`    // it waits for the caller's answer
	// Options has those who agree, and for an approval then those who decline.
	Options []struct {
		Count int    `json:"votes"`
		Users []User `json:"users"` // at most 20
	} `json:"options"`
}

func pollPath(room, id string) string {
	return "/rooms/" + url.PathEscape(room) + "/messages/" + url.PathEscape(id) + "/poll"
}

// Outcome returns the state of an ask. In a cluster it fails unless the node has the answers of a majority.
func (r REST) Outcome(ctx context.Context, room, id string) (AskResult, error) {
	var result AskResult
	err := r.Do(ctx, http.MethodGet, pollPath(room, id)+"?confirmed=true", nil, &result)
	return result, err
}

// Agree acknowledges or approves an ask, unless its text has changed since it had a version.
func (r REST) Agree(ctx context.Context, room, id, version string) error {
	return r.answer(ctx, room, id, version, 0)
}

// Decline refuses an approval, unless its text has changed since it had a version.
func (r REST) Decline(ctx context.Context, room, id, version string) error {
	return r.answer(ctx, room, id, version, 1)
}

func (r REST) answer(ctx context.Context, room, id, version string, option int) error {
	return r.Do(ctx, http.MethodPut, pollPath(room, id)+"/vote", map[string]any{"options": []int{option}, "version": version}, nil)
}
