package calls

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/klatch-chat/klatch/internal/lib/outbound"
)

// DefaultKey is the usual name of the API key in LiveKit's configuration.
const DefaultKey = "klatch"

const (
	tokenLifetime = time.Minute
	apiTimeout    = 2 * time.Second
	signalTimeout = 15 * time.Second // until LiveKit accepts a connection
	maxRequests   = 4                // to the API at a time
	maxResponse   = 16 << 20         // bytes
)

type object = map[string]any

// livekit is a client of LiveKit's room service. It ignores HTTPS_PROXY, and follows no redirect.
type livekit struct {
	url, key, secret string
	transport        *http.Transport
}

func newLiveKit(c Config) *livekit {
	if c.Dial == nil {
		c.Dial = (&net.Dialer{Timeout: apiTimeout}).DialContext
	}
	return &livekit{c.URL, cmp.Or(c.Key, DefaultKey), c.Secret, &http.Transport{
		DialContext: c.Dial, TLSHandshakeTimeout: apiTimeout, ResponseHeaderTimeout: signalTimeout,
		MaxIdleConnsPerHost: maxRequests, IdleConnTimeout: time.Minute,
	}}
}

// statusError is a refusal of LiveKit. It lacks the response's text, which can quote the token.
type statusError int

func (status statusError) Error() string {
	if status == http.StatusUnauthorized {
		return "LiveKit refuses the token: its keys must include --livekit-key with --livekit-secret, and the clocks must agree"
	}
	return fmt.Sprintf("LiveKit returned %d %s", int(status), http.StatusText(int(status)))
}

// send adds a token with some claims to a request, and sends it.
func (l *livekit) send(r *http.Request, claims jwt.MapClaims) (*http.Response, error) {
	now := time.Now()
	claims["iss"], claims["exp"] = l.key, now.Add(tokenLifetime).Unix()
	claims["iat"], claims["nbf"] = now.Unix(), now.Unix() // LiveKit's token_revocation takes a token without them for revoked
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString([]byte(l.secret))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Authorization", "Bearer "+token)
	ctx, explain := outbound.WatchProxy(r.Context())
	response, err := l.transport.RoundTrip(r.WithContext(ctx))
	return response, explain(err)
}

// call runs a method of the API.
func (l *livekit) call(ctx context.Context, method string, input object, output any) error {
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	body, err1 := json.Marshal(input)
	r, err2 := http.NewRequestWithContext(ctx, http.MethodPost, l.url+"/twirp/livekit.RoomService/"+method, bytes.NewReader(body))
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	r.Header.Set("Content-Type", "application/json")
	grant := object{"roomList": true}
	if room, ok := input["room"]; ok {
		grant = object{"roomAdmin": true, "room": room}
	}
	response, err := l.send(r, jwt.MapClaims{"video": grant})
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return statusError(response.StatusCode)
	}
	return json.UnmarshalRead(io.LimitReader(response.Body, maxResponse), output, json.MatchCaseInsensitiveNames(true))
}

// roomInfo is a room as LiveKit lists it. It gets a new SID each time that it is created.
type roomInfo struct{ SID, Name string }

func (l *livekit) listRooms(ctx context.Context) ([]roomInfo, error) {
	var out struct{ Rooms []roomInfo }
	err := l.call(ctx, "ListRooms", object{}, &out)
	return out.Rooms, err
}

// participantInfo is a participant as LiveKit lists them.
type participantInfo struct {
	SID                       string // new with each connection, but not with a resume
	Identity, State, Metadata string
	Tracks                    []struct{}
	Permission                struct {
		CanPublish bool `json:"can_publish"`
	}
}

func (l *livekit) listParticipants(ctx context.Context, room string) ([]participantInfo, error) {
	var out struct{ Participants []participantInfo }
	err := l.call(ctx, "ListParticipants", object{"room": room}, &out)
	return out.Participants, err
}

// setLevel removes a participant, or replaces all their permissions. One who has left is no error.
func (l *livekit) setLevel(ctx context.Context, room, identity string, to level) error {
	method, input := "RemoveParticipant", object{"room": room, "identity": identity}
	if to != excluded {
		method, input["permission"] = "UpdateParticipant", object{"can_subscribe": true, "can_publish": to == speaker}
	}
	if err := l.call(ctx, method, input, new(struct{})); !errors.Is(err, statusError(http.StatusNotFound)) {
		return err
	}
	return nil
}

// joinClaims returns the claims that admit a participant. LiveKit grants each permission that they omit.
func joinClaims(room, identity, metadata string, as level) jwt.MapClaims {
	return jwt.MapClaims{
		"sub": identity, "metadata": metadata,
		"video":      object{"roomJoin": true, "room": room, "canSubscribe": true, "canPublish": as == speaker, "canPublishData": false},
		"roomConfig": object{"maxParticipants": maxParticipants, "emptyTimeout": 20},
	}
}
