package control

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/klatch-chat/klatch/storage"
)

// Stream sends a request that takes long, and reports its progress.
func (o *Client) Stream(ctx context.Context, path string, in, out any, tell func(storage.CheckProgress)) error {
	resp, err := o.Open(ctx, http.MethodPost, path, in)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	lines := json.NewDecoder(resp.Body)
	for {
		var line StreamLine
		if err := lines.Decode(&line); err != nil {
			return fmt.Errorf("the node in %s did not finish the request: %w", o.Data, cutOff(err))
		}
		switch {
		case line.Error != "":
			return errors.New(line.Error)
		case line.Result != nil:
			return json.Unmarshal(line.Result, out)
		case line.Progress != nil:
			tell(*line.Progress)
		}
	}
}

func cutOff(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return errors.New("it has stopped")
	}
	return err
}
