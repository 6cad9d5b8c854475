package feature

import (
	"reflect"

	"github.com/klatch-chat/klatch/engine"
)

// Notice is a frame that sessions receive when a record changes.
type Notice struct {
	Frame   string // the value of its field type
	Summary string
	Type    reflect.Type // a named struct
	Class   engine.NoticeClass
	Source  engine.RecordNotice
	Live    bool // it has no Source: see LiveState
	// Watched is the frame that watching sessions receive in its place; nil if that has the same type.
	Watched *Notice
}

// Notify returns the notice of a type of record. See engine.RecordType.Notice. A notice that any member can
// cause for a whole room or server must not be engine.Prompt.
func Notify[T, N any](class engine.NoticeClass, frame, summary string, records engine.RecordType[T], notice func(r engine.Record[T], found bool) *N) Notice {
	source := records.Notice(func(r engine.Record[T], found bool) any {
		if n := notice(r, found); n != nil {
			return n
		}
		return nil
	})
	source.Class = class
	return Notice{Frame: frame, Summary: summary, Type: reflect.TypeFor[N](), Class: class, Source: source}
}

// LiveState returns the notice of a state that the feature passes to engine.SetLiveState. Only watching
// sessions receive it.
func LiveState[N any](frame, summary string) Notice {
	return Notice{Frame: frame, Summary: summary, Type: reflect.TypeFor[N](), Class: engine.Folded, Live: true}
}

// WithState gives a passing or folded notice the state that watching sessions receive in its place.
func (n Notice) WithState(read engine.StateReader) Notice {
	n.Source.State = read
	return n
}

// As declares the frame of the state, if that has a type of its own.
func (n Notice) As(frame, summary string, payload any) Notice {
	n.Watched = &Notice{Frame: frame, Summary: summary, Type: reflect.TypeOf(payload), Class: n.Class}
	return n
}
