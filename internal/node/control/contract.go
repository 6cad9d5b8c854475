package control

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/backup"
)

// NodeFacts is what commands need to know about the node.
type NodeFacts struct {
	Version   string `json:"version"`
	TLS       bool   `json:"tls"` // the node itself serves HTTPS
	BasePath  string `json:"base_path,omitempty"`
	InviteURL string `json:"invite_url,omitempty"` // an invite's token follows it
	SilenceMS int64  `json:"silence_ms"`           // longest time without a sign of life on a real-time connection
	Alone     string `json:"alone,omitempty"`      // the address for a proxy, of a node that is in no cluster

	// The settings, in bytes.
	MaxUpload  int64 `json:"max_upload"`
	MaxMessage int   `json:"max_message"`
}

// List is the form of all lists.
type List[T any] struct {
	Items []T `json:"items"`
}

// ForgetRequest names a member that will not return.
type ForgetRequest struct {
	Node string `json:"node"`
}

// The parameter of POST /store/room: the name of the room that the body creates. The body is events of
// a backup.RoomCopy, each in its binary form after its length (4 bytes, big-endian), and ends with a
// length of zero.
const paramName = "name"

// RoomMade is the response.
type RoomMade struct {
	Room     string `json:"room"` // its id
	Name     string `json:"name"`
	Messages uint64 `json:"messages"`
}

// RepairParam marks a POST /store/room whose body is a RoomRepair.
const RepairParam = "repair"

// RoomRepair asks to add the events for files and the avatar to a room, if that was restored earlier
// from the same original.
type RoomRepair struct {
	Name    string            `json:"name"`
	Created time.Time         `json:"created"` // of the original
	Avatar  engine.StoredFile `json:"avatar"`
}

// RoomRepaired is the response.
type RoomRepaired struct {
	Room   string `json:"room"` // its id; empty: it is another room
	Events int    `json:"events"`
}

// Left is the last response of a node that leaves permanently.
type Left struct {
	Node string `json:"node"`
}

// CheckRequest asks for a check of the store.
type CheckRequest struct {
	Findings int `json:"findings"`
}

// StreamLine is one line of a long response: progress, and at the end the result or an
// error.
type StreamLine struct {
	Progress *storage.CheckProgress `json:"progress,omitempty"`
	Result   json.RawMessage        `json:"result,omitempty"`
	Error    string                 `json:"error,omitempty"`
}

// Refusal is an error of the control socket (RFC 9457).
type Refusal struct {
	Title  string `json:"title"`
	Status int    `json:"status"`
	Detail string `json:"detail"`
}

// BackupRequest asks for a backup.
type BackupRequest struct {
	Have []backup.File `json:"have,omitempty"` // parts of files that the node need not send

	KeepIncomplete bool `json:"keep_incomplete,omitempty"` // the client reports missing files
}

// BackupError is the trailer with the reason why a backup or an export ended early.
const BackupError = "Klatch-Error"

// TrailerParam marks a GET /export whose client reads that trailer.
const TrailerParam = "trailer"

// MaxFindings limits the findings in one response.
const MaxFindings = 100_000

// Sentence returns an error without the codes that only programs need.
func Sentence(err error) error {
	if e, ok := errors.AsType[*engine.Error](err); ok {
		return errors.New(e.Message)
	}
	return err
}

// ExportRequest says what an export contains.
type ExportRequest = storage.ExportOptions

// The parameters of GET /export on the control socket. The response is the file.
const (
	paramAfter      = "after"
	paramThrough    = "through"
	paramEverything = "everything"
	paramSecrets    = "secrets"
)

// ExportQuery returns the query of GET /export for a request.
func ExportQuery(o ExportRequest) url.Values {
	q := url.Values{}
	for name, p := range map[string]engine.Position{paramAfter: o.After, paramThrough: o.Through} {
		if !p.Equal(engine.Position{}) {
			q.Set(name, p.String())
		}
	}
	for name, set := range map[string]bool{paramEverything: o.Everything, paramSecrets: o.Secrets} {
		if set {
			q.Set(name, "true")
		}
	}
	return q
}

// ParseExportQuery reads the query that ExportQuery returns.
func ParseExportQuery(q url.Values) (o ExportRequest, err error) {
	for name, p := range map[string]*engine.Position{paramAfter: &o.After, paramThrough: &o.Through} {
		if q.Has(name) {
			if *p, err = engine.ParsePosition(q.Get(name)); err != nil {
				return o, fmt.Errorf("%s: %w", name, err)
			}
		}
	}
	o.Everything, o.Secrets = q.Has(paramEverything), q.Has(paramSecrets)
	return o, nil
}

// HealthTimeout limits klatch health. The node uses half of it for its own checks.
const HealthTimeout = 4 * time.Second
