package socketio

import "errors"

// Errors to compare with.
var (
	ErrNotConnected       = errors.New("the socket is not connected")
	ErrReserved           = errors.New("reserved event name")
	ErrTooManyAttachments = errors.New("too many attachments")
	ErrTooManyAcks        = errors.New("too many pending acknowledgements")
	ErrTooManyRooms       = errors.New("the socket is in too many rooms")
	ErrMissing            = errors.New("missing argument")
	ErrUnanswered         = errors.New("nobody waits for an acknowledgement, or it was sent")
)

// Error refuses a connection to a namespace. The client's connect_error contains Message
// and Data. Of any other error the client sees the text.
type Error struct {
	Message string `json:"message"`
	Data    any    `json:"data,omitempty"`
}

func (e *Error) Error() string { return e.Message }

// The reasons why a socket was disconnected, as the reference server names them.
const (
	ReasonClientDisconnect = "client namespace disconnect"
	ReasonServerDisconnect = "server namespace disconnect"
	ReasonParseError       = "parse error"
	ReasonForcedClose      = "forced server close"
	ReasonTransportClose   = "transport close"
	ReasonTransportError   = "transport error"
	ReasonPingTimeout      = "ping timeout"
	ReasonShuttingDown     = "server shutting down"
	ReasonTooSlow          = "too slow"        // our own: the client does not read what it is sent
	ReasonBusy             = "server too slow" // our own: the listeners are slower than the client
	ReasonPanic            = "server error"    // our own: a listener panicked
)
