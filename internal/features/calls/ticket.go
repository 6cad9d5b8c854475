package calls

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"net/netip"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// ticket says how a participant was admitted. It is their metadata in LiveKit, which the other participants
// receive. So it is encrypted.
type ticket struct {
	Session  engine.Claims
	Address  netip.Addr
	Node     string
	At       engine.Time
	Previous string // the room's lastClosed at that time
}

func newTicket(e *engine.Engine, who *engine.Identity, address netip.Addr) ticket {
	return ticket{Session: engine.SessionOf(who), Address: address, Node: e.Store().Origin().String(), At: engine.Time(e.Now().UnixMilli())}
}

// ended reports whether the session is over, or its address is banned.
func (t *ticket) ended(e *engine.Engine) bool {
	_, banned := e.AddressBan(t.Address)
	return banned || t.expired(e) || e.Refuses(t.Session.Identity())
}

// expired reports whether the token has expired, and its session was not renewed since the admission.
func (t *ticket) expired(e *engine.Engine) bool {
	now := e.Now()
	if t.Session.Expires.IsZero() || now.Before(t.Session.Expires) {
		return false
	}
	list, err := e.Store().SignIns(t.Session.User)
	if err != nil {
		return true
	}
	return !slices.ContainsFunc(list, func(s engine.SignIn) bool { return s.ID == t.Session.ID && now.Before(s.Expires.Std()) })
}

// sealer encrypts tickets with a key that all nodes derive from LiveKit's secret.
type sealer struct{ aead cipher.AEAD }

func newSealer(secret string) (s sealer, _ error) {
	key, err := hkdf.Key(sha256.New, []byte(secret), nil, "klatch call ticket", 32)
	if err != nil {
		return s, err
	}
	block, err := aes.NewCipher(key)
	if err == nil {
		s.aead, err = cipher.NewGCMWithRandomNonce(block)
	}
	return s, err
}

func (s sealer) seal(t ticket, room engine.ID) (string, error) {
	text, err := json.Marshal(t)
	return base64.RawURLEncoding.EncodeToString(s.aead.Seal(nil, nil, text, room[:])), err
}

// open returns the zero ticket, which admits nobody, unless a node has admitted this participant to this room.
func (s sealer) open(p *participantInfo, room engine.ID) (t ticket) {
	text, err := base64.RawURLEncoding.DecodeString(p.Metadata)
	if err == nil {
		text, err = s.aead.Open(nil, nil, text, room[:])
	}
	if err != nil || json.Unmarshal(text, &t) != nil || t.Session.User.String() != p.Identity {
		return ticket{}
	}
	return t
}
