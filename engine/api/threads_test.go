package api

import (
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/inbox"
)

// walkThreads asks a question, and finds the reply in its thread although the room has been read.
func walkThreads(t *testing.T, room string, ann, bob caller) {
	messages := "/rooms/" + room + "/messages"
	root := ann.post(room, "why?")
	var p page
	ann.do("GET", messages+"?limit=1", nil).want(200) // cached before the reply
	bob.do("POST", messages, map[string]any{"body": "because", "thread_only": true}).refused(422, engine.CodeInvalidField)
	var reply engine.Message
	bob.do("POST", messages, map[string]any{"body": "because, @ann", "reply_to": root.ID, "thread_only": true}).want(201).into(&reply)
	ann.do("PUT", "/rooms/"+room+"/read", map[string]any{"id": reply.ID}).want(204)

	if ann.do("GET", messages+"?limit=2", nil).want(200).into(&p); p.Items[0].Thread.Last.ID != reply.ID || !p.Items[1].ThreadOnly {
		t.Errorf("the newest page: %+v", p.Items)
	}
	collapsed := ann.do("GET", messages+"?limit=1&collapsed=true", nil).want(200)
	if collapsed.into(&p); p.Items[0].ID != root.ID || !strings.Contains(collapsed.Header.Get("Link"), "collapsed=true") {
		t.Errorf("collapsed: %s", collapsed)
	}
	ann.do("GET", messages+"?collapsed=maybe", nil).refused(422, engine.CodeInvalidField)
	var a inbox.Activity
	ann.do("GET", "/activity?limit=2", nil).want(200).into(&a)
	if a.Items[0].Root.ID != root.ID || a.Items[1].Kind != "mention" || !a.Items[1].Unread || a.Rooms[0].Counts != (engine.Counts{Unread: 1, Mentions: 1}) {
		t.Errorf("activity: %+v", a)
	}
	ann.do("GET", "/activity?after=x", nil).refused(422, engine.CodeInvalidField)

	at := messages + "/" + root.ID.String()
	ann.do("PUT", at+"/read", nil).refused(422, engine.CodeInvalidField)
	ann.do("PUT", messages+"/"+reply.ID.String()+"/read", nil).want(204)
	for _, method := range []string{"DELETE", "PUT"} {
		var state engine.ThreadState
		ann.do(method, at+"/follow", nil).want(204)
		if ann.do("GET", at+"/thread", nil).want(200).into(&state); state != (engine.ThreadState{Following: method == "PUT", LastRead: reply.ID}) {
			t.Errorf("after %s: %+v", method, state)
		}
	}
}

// Only the parameter keeps "Mark as unread", however the request is signed in.
func TestKeepUnread(t *testing.T) {
	t.Parallel()
	n := newNode(t, nil)
	ann := n.user(t, "ann")
	room := ann.room("tea", false).ID.String()
	first, read := ann.post(room, "one"), map[string]any{"id": ann.post(room, "two").ID}
	for _, c := range []caller{ann, n.anonymous(t).with("Cookie", sessionCookie+"="+ann.token).with("Sec-Fetch-Site", "same-origin")} {
		for query, kept := range map[string]bool{"": false, "?keep_unread=false": false, "?keep_unread=true": true} {
			ann.do("PATCH", "/rooms/"+room+"/preferences", map[string]any{"read_up_to": first.ID}).want(200)
			c.do("PUT", "/rooms/"+room+"/read"+query, read).want(204)
			var preferences struct{ Rooms []any }
			ann.do("GET", "/me/preferences", nil).want(200).into(&preferences)
			if (len(preferences.Rooms) > 0) != kept {
				t.Errorf("%s, %q: the preferences are %v", c.name, query, preferences.Rooms)
			}
		}
	}
	ann.do("PUT", "/rooms/"+room+"/read?keep_unread=1", read).refused(422, engine.CodeInvalidField)
}
