package realtime

import (
	"errors"
	"io"
	"reflect"
	"strings"

	"github.com/fxamacker/cbor/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/socket"
	"github.com/klatch-chat/klatch/internal/features/inbox"
)

// cborWire is klatch.v1.cbor: the same objects as in JSON, encoded as CBOR (RFC 8949), with
// text for keys, IDs and times.
type cborWire struct{ deflated bool }

func (cborWire) binary() bool { return true }

var cborEncoding = must(cbor.EncOptions{
	OmitEmpty:     cbor.OmitEmptyGoValue, // as in encoding/json
	TextMarshaler: cbor.TextMarshalerTextString,

	JSONMarshalerTranscoder: appDataToCBOR{},
}.UserBufferEncMode())

// appDataToCBOR gives an app's data the same values in CBOR as in JSON.
type appDataToCBOR struct{}

func (appDataToCBOR) Transcode(dst io.Writer, src io.Reader) error {
	text, err := io.ReadAll(src)
	if err != nil {
		return err
	}
	v, _ := jsonWire{}.value(text) // the engine has checked it
	return cbor.NewEncoder(dst).Encode(v)
}

var cborDecoding = must(cbor.DecOptions{
	DupMapKey:         cbor.DupMapKeyEnforcedAPF,
	MaxNestedLevels:   dataDepth + 2, // the frame itself, and a scalar in the innermost value
	MaxArrayElements:  dataElements,
	MaxMapPairs:       dataElements,
	TagsMd:            cbor.TagsForbidden,
	IntDec:            cbor.IntDecConvertSignedOrFail,
	DefaultMapType:    reflect.TypeFor[map[string]any](),
	FieldNameMatching: cbor.FieldNameMatchingCaseSensitive,
	SimpleValues:      must(plainSimpleValues()),
	NaN:               cbor.NaNDecodeForbidden,
	Inf:               cbor.InfDecodeForbidden,
}.DecMode())

// plainSimpleValues allows only false, true, null and undefined, because JSON has no
// others.
func plainSimpleValues() (*cbor.SimpleValueRegistry, error) {
	var others []func(*cbor.SimpleValueRegistry) error
	for v := range 256 {
		if v < 20 || v > 31 {
			others = append(others, cbor.WithRejectedSimpleValue(cbor.SimpleValue(v)))
		}
	}
	return cbor.NewSimpleValueRegistryFromDefaults(others...)
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err) // the options are constants
	}
	return v
}

// Encode implements engine.Wire.
func (w cborWire) Encode(notice any) []byte {
	payload, err := marshalCBOR(notice)
	if err != nil {
		return w.Encode(unwritable)
	}
	if w.deflated {
		return socket.DeflatedBinaryFrame(payload)
	}
	return socket.BinaryFrame(payload)
}

// attachment is engine.Attachment without the integer keys of its stored form.
type attachment struct {
	ID   engine.ID `json:"id"`
	Name string    `json:"name"`
	Size int64     `json:"size"`
	Type string    `json:"type"`

	Width       int    `json:"width,omitempty"`
	Height      int    `json:"height,omitempty"`
	Description string `json:"description,omitempty"`
	URL         string `json:"url,omitempty"`
	Preview     string `json:"preview,omitempty"`
}

type message struct {
	engine.Message
	Files []attachment `json:"attachments,omitempty"`
}

type messageNotice struct {
	Type string `json:"type"`
	message
	Author *engine.User `json:"author,omitempty"`
}

type cborFirstRoom struct {
	engine.FirstRoom
	Items []message `json:"items,omitempty"`
}

type cborDetails struct {
	engine.DetailsNotice
	Quotes []message `json:"quotes,omitempty"`
}

type cborHistoryAck struct {
	historyAck
	Items []message `json:"items"`
}

type cborSearchAck struct {
	searchAck
	Items []cborResult `json:"items"`
}

type cborResult struct {
	engine.SearchResult
	Files []attachment `json:"attachments,omitempty"`
}

type cborActivityAck struct {
	activityAck
	Items []cborActivityEntry `json:"items"`
	Asks  []message           `json:"asks,omitempty"`
}

type cborActivityEntry struct {
	inbox.ActivityEntry
	Message message  `json:"message"`
	Root    *message `json:"root,omitempty"`
}

// cborShape gives attachments the same keys as in JSON.
func cborShape(notice any) any {
	switch n := notice.(type) {
	case *engine.MessageNotice:
		if len(n.Files) > 0 {
			return &messageNotice{n.Type, cborMessage(n.Message), n.Author}
		}
	case *engine.DetailsNotice:
		details := &cborDetails{DetailsNotice: *n}
		for _, m := range n.Quotes {
			details.Quotes = append(details.Quotes, cborMessage(m))
		}
		return details
	case *engine.FirstRoom:
		first := &cborFirstRoom{FirstRoom: *n}
		for _, m := range n.Items {
			first.Items = append(first.Items, cborMessage(m))
		}
		return first
	case *featureAck:
		return n.plainResult()
	case *getAck:
		return n.plainBodies()
	case *historyAck:
		ack := &cborHistoryAck{historyAck: *n, Items: make([]message, len(n.Items))}
		for i, m := range n.Items {
			ack.Items[i] = cborMessage(m)
		}
		return ack
	case *searchAck:
		ack := &cborSearchAck{searchAck: *n, Items: make([]cborResult, len(n.Items))}
		for i, r := range n.Items {
			ack.Items[i] = cborResult{r, cborMessage(r.Message).Files}
		}
		return ack
	case *activityAck:
		ack := &cborActivityAck{activityAck: *n, Items: make([]cborActivityEntry, len(n.Items))}
		for _, m := range n.Asks {
			ack.Asks = append(ack.Asks, cborMessage(m))
		}
		for i, entry := range n.Items {
			if ack.Items[i] = (cborActivityEntry{ActivityEntry: entry, Message: cborMessage(entry.Message)}); entry.Root != nil {
				ack.Items[i].Root = new(cborMessage(*entry.Root))
			}
		}
		return ack
	}
	return notice
}

func cborMessage(m engine.Message) message {
	files := make([]attachment, len(m.Files))
	for i, f := range m.Files {
		files[i] = attachment{f.ID, f.Name, f.Size, f.Type, f.Width, f.Height, f.Description, f.URL, f.Preview}
	}
	return message{m, files}
}

func (cborWire) decode(data []byte, f *frame) error {
	err := cborDecoding.Unmarshal(data, f)
	var wrong *cbor.UnmarshalTypeError
	switch {
	case errors.As(err, &wrong) && wrong.StructFieldName != "":
		field := cborField(wrong.StructFieldName)
		if field == "ref" {
			f.Ref = nil
		}
		return wrongType(field)
	case err != nil || f.Type == "" && !isMap(data):
		return malformed(err)
	}
	return nil
}

// cborField converts "realtime.frame.reply_to" to the field's name.
func cborField(path string) string {
	return path[strings.LastIndexByte(path, '.')+1:]
}

// isMap distinguishes a map from null, which decodes into anything.
func isMap(data []byte) bool { return len(data) > 0 && data[0]>>5 == 5 }

func (cborWire) value(raw rawData) (v any, err error) {
	if len(raw) == 0 {
		return nil, nil
	}
	if err := cborDecoding.Unmarshal(raw, &v); err != nil {
		return nil, badData()
	}
	return v, nil
}
