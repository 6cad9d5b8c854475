package redisadapter

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/tinylib/msgp/msgp"
)

// The extension types of notepack.io, which the other servers use.
const (
	extTimestamp = 0xff // of the MessagePack specification
	extNotepack2 = 0    // undefined, Date and ArrayBuffer before version 3; the marker tells which
)

// undefined is the value of extNotepack2 for undefined. It does not leave this file.
type undefined struct{}

func appendMsgpack(b []byte, value any) []byte {
	switch v := value.(type) {
	case bool:
		return msgp.AppendBool(b, v)
	case int64:
		return msgp.AppendInt64(b, v)
	case uint64:
		return msgp.AppendUint64(b, v)
	case float64:
		return msgp.AppendFloat64(b, v)
	case string:
		return msgp.AppendString(b, v)
	case []byte:
		return msgp.AppendBytes(b, v)
	case []any:
		b = msgp.AppendArrayHeader(b, uint32(len(v)))
		for _, element := range v {
			b = appendMsgpack(b, element)
		}
		return b
	case object:
		b = msgp.AppendMapHeader(b, uint32(len(v)))
		for _, m := range v {
			b = appendMsgpack(msgp.AppendString(b, m.key), m.value)
		}
		return b
	}
	return msgp.AppendNil(b)
}

// decodeMsgpack decodes a message. Byte strings in the result are parts of b.
func decodeMsgpack(b []byte) (any, error) {
	value, rest, err := readMsgpack(b, 0)
	if err == nil && len(rest) > 0 {
		err = errTrailing
	}
	return defined(value), err
}

// readMsgpack does not trust a header's count: containers grow with the bytes that are there.
func readMsgpack(b []byte, depth int) (value any, rest []byte, err error) {
	if depth > maxDepth {
		return nil, nil, errDepth
	}
	switch msgp.NextType(b) {
	case msgp.NilType:
		return nil, b[1:], nil
	case msgp.BoolType:
		return msgp.ReadBoolBytes(b)
	case msgp.IntType:
		return msgp.ReadInt64Bytes(b)
	case msgp.UintType:
		n, rest, err := msgp.ReadUint64Bytes(b)
		if n <= math.MaxInt64 {
			return int64(n), rest, err
		}
		return n, rest, err
	case msgp.Float32Type, msgp.Float64Type:
		return msgp.ReadFloat64Bytes(b)
	case msgp.StrType:
		return msgp.ReadStringBytes(b)
	case msgp.BinType:
		return msgp.ReadBytesZC(b)
	case msgp.ArrayType:
		list := []any{}
		count, b, err := msgp.ReadArrayHeaderBytes(b)
		for ; count > 0 && err == nil; count-- {
			value, b, err = readMsgpack(b, depth+1)
			list = append(list, defined(value))
		}
		return list, b, err
	case msgp.MapType:
		o := object{}
		count, b, err := msgp.ReadMapHeaderBytes(b)
		for ; count > 0 && err == nil; count-- {
			var m member
			if m.key, b, err = msgp.ReadStringBytes(b); err == nil {
				m.value, b, err = readMsgpack(b, depth+1)
			}
			if _, omit := m.value.(undefined); !omit {
				o = append(o, m)
			}
		}
		return o, b, err
	case msgp.ExtensionType, msgp.TimeType:
		return readExtension(b)
	}
	return nil, nil, errors.New("not MessagePack")
}

func defined(value any) any {
	if _, is := value.(undefined); is {
		return nil
	}
	return value
}

func readExtension(b []byte) (value any, rest []byte, err error) {
	if rest, err = msgp.Skip(b); err != nil {
		return nil, nil, err
	}
	header, fixed := 2, b[0] >= 0xd4
	if !fixed { // ext 8, 16 and 32 have a length before the type
		header += 1 << (b[0] - 0xc7)
	}
	kind, data, be := b[header-1], b[header:len(b)-len(rest)], binary.BigEndian
	switch {
	case kind == extTimestamp && len(data) == 4:
		value = isoDate(time.Unix(int64(be.Uint32(data)), 0))
	case kind == extTimestamp && len(data) == 8:
		value = isoDate(time.Unix(int64(be.Uint64(data)&(1<<34-1)), int64(be.Uint64(data)>>34)))
	case kind == extTimestamp && len(data) == 12:
		value = isoDate(time.Unix(int64(be.Uint64(data[4:])), int64(be.Uint32(data))))
	case kind == extNotepack2 && !fixed:
		value = data
	case kind == extNotepack2 && len(data) == 1:
		value = undefined{}
	case kind == extNotepack2 && len(data) == 8:
		value = isoDate(time.UnixMilli(int64(be.Uint64(data))))
	default:
		err = fmt.Errorf("unknown MessagePack extension %d", int8(kind))
	}
	return value, rest, err
}

// isoDate formats a time as Date.prototype.toISOString does.
func isoDate(t time.Time) string {
	t = t.UTC()
	year := "%04d"
	if t.Year() < 0 || t.Year() > 9999 {
		year = "%+07d"
	}
	return fmt.Sprintf(year, t.Year()) + t.Format("-01-02T15:04:05.000Z")
}
