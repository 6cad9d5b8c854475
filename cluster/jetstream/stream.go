package jetstream

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/nats-io/nats.go"
	natsjs "github.com/nats-io/nats.go/jetstream"

	"github.com/klatch-chat/klatch/cluster/internal/peering"
)

const (
	replicas = 3
	// eventOverhead is more than an event has besides the body of its message.
	eventOverhead = 128 << 10
	maxAhead      = peering.MaxAhead
)

// Error codes of the JetStream API that the library does not name (nats-server, server/errors.json).
const (
	codeAccountFull      = 10002
	codeNoPeers          = 10005
	codeUnavailable      = 10008
	codeNoResources      = 10023
	codeStorageFull      = 10047
	codeNotClustered     = 10074
	codeStoreFailed      = 10077
	codeMaxBytesRequired = 10113
)

func errorCode(err error) natsjs.ErrorCode {
	if api := (*natsjs.APIError)(nil); errors.As(err, &api) {
		return api.ErrorCode
	}
	return 0
}

func isFull(err error) bool {
	return slices.Contains([]natsjs.ErrorCode{codeAccountFull, codeNoResources, codeStorageFull, codeStoreFailed}, errorCode(err))
}

var errNoResponse = errors.New("JetStream does not respond: most of its servers must run and reach each other, and this user needs the permissions in docs/run/nats.md")

// explainRequest adds the likely cause and the remedy to an error of JetStream.
func explainRequest(err error) error {
	switch code := errorCode(err); {
	case isFull(err):
		return fmt.Errorf("JetStream has no space: raise its limits if this lasts longer than two snapshots take (%w)", err)
	case errors.Is(err, natsjs.ErrMaximumConsumersLimit):
		return fmt.Errorf("JetStream allows no further consumer, so this node cannot read the stream: raise max_consumers of the stream and of the account to twice the number of nodes (%w)", err)
	case code == codeNoPeers:
		return fmt.Errorf("JetStream needs three running servers for a new stream (%w)", err)
	case code == codeMaxBytesRequired:
		return settingErrorf("the NATS account requires a size limit: create the stream yourself, as docs/run/nats.md shows (%w)", err)
	case code == natsjs.JSErrCodeJetStreamNotEnabled, code == natsjs.JSErrCodeJetStreamNotEnabledForAccount, errors.Is(err, nats.ErrNoResponders):
		return fmt.Errorf("JetStream does not respond: if that lasts, enable it on the NATS servers and for the account (%w)", err)
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, natsjs.ErrNoStreamResponse), errors.Is(err, nats.ErrReconnectBufExceeded), code == codeUnavailable:
		return fmt.Errorf("%w (%w)", errNoResponse, err)
	}
	return fmt.Errorf("JetStream: %w", err)
}

// createStream creates the stream. Nodes that do so at the same time all succeed.
func (n *Node) createStream(ctx context.Context) (natsjs.Stream, error) {
	c := natsjs.StreamConfig{
		Name: n.cfg.Stream, Description: "the log of a klatch installation", Subjects: []string{n.prefix + subjectLog + ">"},
		Storage: natsjs.FileStorage, Replicas: replicas, Discard: natsjs.DiscardNew,
	}
	s, err := n.js.CreateStream(ctx, c)
	if errorCode(err) == codeNotClustered {
		c.Replicas = 1
		s, err = n.js.CreateStream(ctx, c)
	}
	if err == nil {
		n.log.Info("created the stream", "stream", c.Name, "replicas", c.Replicas)
	}
	return s, err
}

// checkStream refuses a stream that cannot be the log, and learns the largest size of a message.
func (n *Node) checkStream(c natsjs.StreamConfig) error {
	subjects := n.prefix + subjectLog + ">"
	limit, setting := n.conn.MaxPayload(), "max_payload of the NATS servers"
	if c.MaxMsgSize > 0 && int64(c.MaxMsgSize) < limit {
		limit, setting = int64(c.MaxMsgSize), "max_msg_size of the stream"
	}
	switch need := int64(n.cfg.MaxMessage + cmp.Or(n.cfg.eventOverhead, eventOverhead) + headerBytes); {
	case !slices.Equal(c.Subjects, []string{subjects}) || c.Mirror != nil || len(c.Sources) > 0 || c.SubjectTransform != nil:
		return settingErrorf("the stream %s is not klatch's: it must have only the subject %s. Choose another name with --nats-stream", c.Name, subjects)
	case c.Retention != natsjs.LimitsPolicy || c.NoAck:
		return settingErrorf("the stream %s does not keep or acknowledge messages: it needs the retention limits, and acknowledgements", c.Name)
	case limit < need:
		return settingErrorf("a message of --max-message needs up to %d bytes, and the %s is %d: raise that, or lower --max-message", need, setting, limit)
	}
	n.maxPayload.Store(limit - headerBytes)
	return nil
}

// risks names the settings of a stream with which acknowledged writes can be lost.
func risks(c natsjs.StreamConfig) (found []string) {
	for _, r := range []struct {
		applies bool
		text    string
	}{
		{c.Replicas < replicas, fmt.Sprintf("num_replicas is %d: use 3, on a cluster of NATS servers", c.Replicas)},
		{c.Storage != natsjs.FileStorage, "storage is memory: use file"},
		{c.PersistMode != natsjs.DefaultPersistMode, "persist_mode is async: use default"},
		{c.AllowDirect, "allow_direct lets replicas that lag answer, so nodes misjudge what the stream has: turn it off"},
		{c.MaxAge > 0, "max_age removes messages that no snapshot may have: use 0"},
		{c.MaxMsgsPerSubject > 0, "max_msgs_per_subject removes messages that no snapshot may have: use -1"},
		{(c.MaxBytes > 0 || c.MaxMsgs > 0) && c.Discard != natsjs.DiscardNew, "discard is old, so a full stream removes messages: use new"},
	} {
		if r.applies {
			found = append(found, r.text)
		}
	}
	return found
}

func (n *Node) reportRisks(c natsjs.StreamConfig) {
	for _, risk := range risks(c) {
		n.log.Warn("a setting of the stream can lose acknowledged writes", "stream", c.Name, "setting", risk)
	}
	n.log.Info("every NATS server needs sync_interval: always, or a power failure loses acknowledged writes; clients cannot read that setting")
}

// publish sends one message to the stream, once, and returns its number.
func (n *Node) publish(ctx context.Context, subject string, data []byte, options ...natsjs.PublishOpt) (uint64, error) {
	ack, err := n.js.Publish(ctx, n.prefix+subject, data, append(options, natsjs.WithRetryAttempts(0))...)
	if err == nil || isFull(err) {
		n.mu.Lock()
		n.full = err != nil
		n.mu.Unlock()
	}
	if err != nil {
		return 0, err
	}
	return ack.Sequence, nil
}

// lastOf returns the last message of a subject; the zero mark if there is none.
func (n *Node) lastOf(ctx context.Context, s natsjs.Stream, subject string) (mark, []byte, error) {
	m, err := s.GetLastMsgForSubject(ctx, n.prefix+subject)
	if errors.Is(err, natsjs.ErrMsgNotFound) {
		return mark{}, nil, nil
	}
	if err != nil {
		return mark{}, nil, err
	}
	return mark{m.Sequence, m.Time.UnixNano()}, m.Data, nil
}

// has reports whether a mark can belong to the stream. A message that was trimmed or deleted cannot be
// compared; the follower notices if later ones are gone too.
func has(ctx context.Context, s natsjs.Stream, m mark) (bool, error) {
	if m == (mark{}) {
		return true, nil
	}
	found, err := s.GetMsg(ctx, m.Seq)
	if err == nil {
		return found.Time.UnixNano() == m.Time, nil
	}
	if !errors.Is(err, natsjs.ErrMsgNotFound) {
		return false, err
	}
	info, err := s.Info(ctx)
	return err == nil && m.Seq <= info.State.LastSeq, err
}
