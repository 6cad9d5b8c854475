package realtime

import (
	"context"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/inbox"
	"github.com/klatch-chat/klatch/internal/features/seen"
)

// threadAck is the response to thread.
type threadAck struct {
	Type string `json:"type"`
	Ref  *int64 `json:"ref,omitempty" schema:"FrameRef"`
	engine.ThreadState
}

// activityAck is the response to activity.
type activityAck struct {
	Type string `json:"type"`
	Ref  *int64 `json:"ref,omitempty" schema:"FrameRef"`
	inbox.Activity
}

func (c *connection) thread(f *frame) (any, error) {
	room, root, err := c.target(f)
	if err != nil {
		return nil, err
	}
	state, err := seen.ThreadState(c.handler.engine, f.who, room, root)
	return &threadAck{typeAck, f.Ref, state}, err
}

func (c *connection) follow(f *frame) (any, error) {
	room, root, err := c.target(f)
	if err != nil {
		return nil, err
	}
	return c.write(f, func(ctx context.Context) (engine.Receipt, error) {
		return c.handler.engine.FollowThread(ctx, c.who, room, root, !f.Remove)
	})
}

func (c *connection) readThread(f *frame) (any, error) {
	room, reply, err := c.target(f)
	if err != nil {
		return nil, err
	}
	return c.write(f, func(ctx context.Context) (engine.Receipt, error) {
		return seen.ReadThread(ctx, c.handler.engine, c.who, room, reply)
	})
}

func (c *connection) activity(f *frame) (any, error) {
	limit, err := f.pageLimit()
	if err != nil {
		return nil, err
	}
	ctx := context.Background()
	if c.gets != nil {
		ctx = c.gets.ctx // the scan ends with the connection
	}
	ctx, cancel := context.WithTimeout(ctx, c.handler.config.WriteTimeout)
	defer cancel()
	a, err := inbox.SelectActivity(ctx, c.handler.engine, c.who, f.After, limit, inbox.ActivityOptions{Brief: f.Brief, OnlyOpen: c.selective})
	return &activityAck{typeAck, f.Ref, a}, err
}
