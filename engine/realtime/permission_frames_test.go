package realtime

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/features"
)

// frameFields are what frames say beside their type.
var frameFields = map[string]fields{
	typePost:                       {"room": "$room", "body": "hi"},
	typeEdit:                       {"id": "$message", "body": "new"},
	typeAppend:                     {"id": "$message", "text": "more"},
	typeFinish:                     {"id": "$message"},
	typeThread:                     {"id": "$message"},
	typeFollow:                     {"id": "$message"},
	typeReadThread:                 {"id": "$message"},
	typeActivity:                   {},
	typeDelete:                     {"id": "$message"},
	typeReact:                      {"id": "$message", "emoji": "👍"},
	"react to take back":           {"id": "$message", "emoji": "👍", "remove": true},
	typeJoin:                       {"room": "$room"},
	typeLeave:                      {"room": "$room"},
	typeHistory:                    {"room": "$room"},
	typeGet:                        {"paths": []any{"/me"}},
	typeSearch:                     {"q": "$search"},
	typeRead:                       {"room": "$room", "id": "$message"},
	typeTyping:                     {"room": "$room"},
	typePresence:                   {"status": "busy"},
	typeSignal:                     {"room": "$room", "name": "ring"},
	"ban_from_room of a moderator": {"room": "$room", "data": fields{"user": "mod"}},
	typeSubscribe:                  {"archived": []any{}},
	typeListen:                     {},
	typeAnswer:                     {"id": "$message"},
	typeWatch:                      {"watch": fields{}},
	typeCancel:                     {"paths": []any{"/me"}},
	typePing:                       {},
}

// frame is what a row's call sends.
func (s *scene) frame(p permission) fields {
	given, ok := frameFields[p.String()]
	if !ok {
		given = frameFields[p.target]
	}
	for _, op := range features.Operations() {
		if op.Frame == p.target && given == nil {
			var data any
			noError(s.t, json.Unmarshal([]byte(cmp.Or(strings.ReplaceAll(op.Example, "{user}", s.author.Username), "null")), &data))
			given = fields{"room": "$room", "id": "$message", "data": data}
		}
	}
	message := s.message
	if strings.HasPrefix(p.variant, ownOnly) {
		message = s.own
	}
	f := maps.Clone(given)
	if f == nil {
		f = fields{}
	}
	for name, v := range f {
		switch v {
		case "$room":
			f[name] = s.room.String()
		case "$search":
			f[name] = "hi in:" + s.room.String()
		case "$message":
			f[name] = message.String()
		}
	}
	f["type"] = p.target
	return f
}

// frameRef is the ref of the frame that a cell is about.
const frameRef = 7

// greets reports whether the row is about the first frame, by which the caller is known.
func (p permission) greets() bool { return p.target == typeHello && p.variant == "" }

// tryFrame returns the outcome of a frame over one protocol. Who is banned or
// revoked has a session when that happens, unless the call is to open one.
func (s *scene) tryFrame(p permission, over client.Format) string {
	s.t.Helper()
	s.prepare(p)
	r, _, err := s.rawIn(s.t, over, nil)
	noError(s.t, err)
	if p.greets() {
		s.condemn()
	}
	s.notePosition()
	r.send(fields{"type": typeHello, "token": s.caller.token})
	if !p.greets() {
		if s.who != "nobody" {
			r.next("ready")
			s.condemn()
			s.notePosition()
		}
		s.sendFrame(r, p)
	}
	greeting := p.greets() || s.who == "nobody"
	response := r.outcome(greeting)
	if succeeds(response) {
		return response
	}
	defer s.checkRefused(r, p)
	var code engine.CloseCode
	switch {
	case greeting:
		code = 4001
	case response == "protocol_error":
		code = 4002
	case response == "":
		code = 4009
	default:
		return response
	}
	r.wantClose(code)
	return strings.TrimSpace(fmt.Sprintf("%s %d", response, code))
}

func (s *scene) sendFrame(r *raw, p permission) {
	s.t.Helper()
	if r.io != nil && p.target == typeHello { // a speaker makes CONNECT of it
		r.io.write(fmt.Sprintf(`42%d["hello",{}]`, frameRef))
		return
	}
	f := s.frame(p)
	f["ref"] = int64(frameRef)
	r.send(f)
}

// checkRefused checks that a refused frame has changed and revealed nothing.
func (s *scene) checkRefused(r *raw, p permission) {
	if s.wrote(p) {
		s.t.Error("refused, but something was written")
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if strings.Contains(fmt.Sprint(r.frames), secret) {
		s.t.Errorf("refused, but told what was written: %v", r.frames)
	}
	if s.who == "nobody" && slices.ContainsFunc(r.frames, func(f fields) bool { return f["ref"] != nil }) {
		s.t.Errorf("who is not known had an answer: %v", r.frames)
	}
}

// outcome waits for the answer to the frame, or to the greeting, or for the end of the
// connection, and returns what it was: a type, a code, or nothing.
func (r *raw) outcome(greeting bool) string {
	r.t.Helper()
	late := time.After(patience)
	for {
		r.mu.Lock()
		for ; r.taken < len(r.frames); r.taken++ {
			f := r.frames[r.taken]
			if f["ref"] != int64(frameRef) && (!greeting || f["type"] != "ready" && f["type"] != typeError) {
				continue
			}
			r.mu.Unlock()
			if f["type"] == typeError {
				return fmt.Sprint(f["code"])
			}
			return fmt.Sprint(f["type"])
		}
		more := r.more
		r.mu.Unlock()
		select {
		case <-more:
		case <-r.closed:
			r.mu.Lock()
			over := r.taken == len(r.frames)
			r.mu.Unlock()
			if over {
				return ""
			}
		case <-late:
			r.t.Fatalf("neither an answer nor the end came; had %v", r.frames)
		}
	}
}
