package outgoing

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
)

func newSecret() []byte {
	secret := make([]byte, 32)
	rand.Read(secret)
	return secret
}

func secretText(secret []byte) string { return "whsec_" + base64.StdEncoding.EncodeToString(secret) }

func random() uint64 {
	var b [8]byte
	rand.Read(b[:])
	return binary.BigEndian.Uint64(b[:])
}

func now() engine.Time { return engine.Time(time.Now().UnixMilli()) }

// newID returns an ID for something that is not an event of the log.
func newID() engine.ID { return engine.MakeID(engine.StampAt(time.Now()), engine.Origin(random())) }

// signed returns a request with a signature for each secret. The timestamp is that of this attempt.
func signed(url string, id engine.ID, p any, secrets ...[]byte) (outbound.Request, error) {
	var body bytes.Buffer
	encoder := json.NewEncoder(&body)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(p); err != nil {
		return outbound.Request{}, err
	}
	body.Truncate(body.Len() - 1) // the newline: a receiver that trims it would get another signature
	timestamp := strconv.FormatInt(time.Now().Unix(), 10)
	var signatures []string
	for _, secret := range secrets {
		mac := hmac.New(sha256.New, secret)
		fmt.Fprintf(mac, "%s.%s.", id, timestamp)
		mac.Write(body.Bytes())
		signatures = append(signatures, "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))
	}
	return outbound.Request{URL: url, Body: body.Bytes(), Header: http.Header{
		"Content-Type":      {"application/json"},
		"Webhook-Id":        {id.String()},
		"Webhook-Timestamp": {timestamp},
		"Webhook-Signature": {strings.Join(signatures, " ")},
	}}, nil
}

// wholeBody makes a request, and returns the body of a 2xx response that fits its limit.
func wholeBody(ctx context.Context, client *outbound.Client, request outbound.Request) ([]byte, error) {
	response, err := client.Post(ctx, request)
	if err == nil {
		err = statusError(response.Status)
	}
	if err == nil && response.Truncated {
		err = fmt.Errorf("the response has more than %d bytes", request.Limit)
	}
	return response.Body, err
}

// statusError returns nil for a 2xx response.
func statusError(status int) error {
	text := strings.TrimSpace(fmt.Sprintf("the receiver returned %d %s", status, http.StatusText(status)))
	switch status / 100 {
	case 2:
		return nil
	case 3:
		return fmt.Errorf("%s: redirects are not followed, so use the final URL", text)
	}
	return errors.New(text)
}
