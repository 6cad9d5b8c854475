package nemesis

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestCheckWebhook(t *testing.T) {
	a, b := strings.Repeat("A", originLength), strings.Repeat("B", originLength)
	question := delivery{event: "1" + a, typ: hookPosted, message: "1" + a, author: "ann", nonce: "q"}
	answer := delivery{event: "2" + b, typ: hookPosted, message: "2" + b, author: "ann", nonce: "a"}
	edit := delivery{event: "3" + a, typ: "message.edited", message: answer.message}
	reaction := delivery{event: "4" + a, typ: "reaction.added", message: question.message}
	for name, c := range map[string]struct {
		deliveries []delivery
		fault      bool
		want       []string
	}{
		"in order":                 {[]delivery{question, answer, edit, reaction}, false, nil},
		"a missing post":           {[]delivery{question}, true, []string{"1 undelivered"}},
		"an answer first":          {[]delivery{answer, question}, false, []string{"1 misdelivered"}},
		"the same during a fault":  {[]delivery{answer, question}, true, nil},
		"an edit before its post":  {[]delivery{question, edit, answer}, true, []string{"1 misdelivered"}},
		"one node out of order":    {[]delivery{question, answer, reaction, edit}, true, []string{"1 misdelivered"}},
		"a deletion with its text": {[]delivery{question, answer, {event: "5" + b, typ: hookDeleted, body: "text"}}, true, []string{"1 misdelivered"}},
	} {
		h := &History{Users: []string{"ann"}, Ops: []*Op{
			{Kind: Post, Nonce: "q", Message: question.message, Attempts: 1},
			{Kind: Post, Nonce: "a", Message: answer.message, Attempts: 1, Above: question.message},
		}}
		if c.fault {
			h.Faults = []Struck{{Converged: time.Second}}
		}
		shown := []Message{{ID: question.message, User: "ann", Nonce: "q"}, {ID: answer.message, User: "ann", Nonce: "a"}}
		k := &checker{h: h, a: &Answers{Nodes: []NodeAnswers{{Rooms: map[string][]Message{"hall": shown}}}}, v: newVerdict()}
		k.index()
		if k.webhook(&webhookHistory{deliveries: c.deliveries}); !slices.Equal(k.v.Guilty(), c.want) {
			t.Errorf("%s: %q, want %q", name, k.v.Details, c.want)
		}
	}
}
