package realtime

import (
	"bytes"
	"context"
	"encoding/json"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// featureAck is the response to a frame that has a result, which the summary of that frame names.
//
// Without a result it has the form of ackFrame.
type featureAck struct {
	Type       string            `json:"type"`
	Ref        *int64            `json:"ref,omitempty" schema:"FrameRef"`
	Result     any               `json:"result,omitempty" schema:"required"`
	Position   string            `json:"position,omitempty" schema:"Position"`
	Durability engine.Durability `json:"durability,omitempty"`
	// Unconfirmed says that the write is stored, but that another node may have acted without it.
	Unconfirmed bool `json:"unconfirmed,omitempty"`
}

func (c *connection) runFeature(op *feature.Operation, f *frame) (_ any, err error) {
	call := &feature.Call{Engine: c.handler.engine, Who: f.who}
	if op.TakesMessage() {
		call.Room, call.Message, err = c.target(f)
	} else if op.TakesRoom() {
		call.Room, err = c.room(f)
	}
	if err == nil && op.Paged && (!op.Whole || f.Limit != nil || f.After != "") {
		call.After = f.After
		call.Limit, err = f.pageLimit()
	}
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(f.ctx, c.handler.config.WriteTimeout)
	defer cancel()
	output, err := op.Serve(ctx, call, func(input any) error { return c.decodeData(f, input) })
	if err != nil {
		return nil, err
	}
	ack := &featureAck{Type: typeAck, Ref: f.Ref, Result: output, Durability: call.Receipt.Durability, Unconfirmed: call.Unconfirmed}
	if ack.Durability != "" {
		ack.Position = call.Receipt.Cursor()
	}
	return ack, nil
}

// decodeData decodes a frame's data, in any format, into a struct.
func (c *connection) decodeData(f *frame, into any) error {
	value, err := c.link.value(f.Data)
	if err != nil {
		return err
	}
	if value == nil {
		return invalid("data", "required", "data is missing")
	}
	text, err := json.Marshal(value)
	if err != nil {
		return badData()
	}
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(into); err != nil {
		return invalid("data", "malformed", "data has an unknown field, or a value of the wrong type")
	}
	return nil
}

// plainResult returns the ack with the result as plain values, so that CBOR has the keys and values
// of JSON, whatever types the feature uses.
func (a *featureAck) plainResult() any {
	if a.Result == nil {
		return a
	}
	ack := *a
	text, err := json.Marshal(a.Result)
	if err == nil {
		ack.Result, err = plainJSON(text)
	}
	if err != nil {
		return unwritable
	}
	return &ack
}

// plainJSON decodes the JSON of a result into plain values.
func plainJSON(text []byte) (v any, err error) {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	if err := d.Decode(&v); err != nil {
		return nil, err
	}
	return plain(v, -dataDepth) // a result may contain an app's data
}
