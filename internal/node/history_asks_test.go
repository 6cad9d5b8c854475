package node

import (
	"archive/zip"
	"bytes"
	"encoding/csv"
	"io/fs"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine/api"
)

// askAndEdit asks two people on any nodes, and edits the text between their answers. Every transcript must have
// all answers, and nobody else may add one.
func (h *history) askAndEdit() {
	m := &historyMessage{room: h.rooms[0], event: true}
	first, second := h.newText(m), h.newText(m)
	input := object{"text": first.text, "kind": "approve", "need": "all", "people": []string{h.owner.name, h.lurker.name}}
	h.mustWrite(h.admin, "POST", "/admin"+m.room.path()+"/asks", input, func(posted object) {
		h.setBody(m, first)
		h.recordMessage(m, posted)
	})
	answer := func(u *historyUser, options ...int) bool {
		return h.write(u, "PUT", m.path()+"/poll/vote", object{"options": append([]int{}, options...)}, nil) != nil
	}
	if answer(h.author, 0) || answer(h.admin, 0) {
		h.fail("somebody who was not asked has answered")
	}
	h.mustWrite(h.admin, "POST", m.path()+"/poll/remind", nil, nil)
	accepted := answer(h.owner, 0) && answer(h.owner) && answer(h.lurker, 0)
	h.mustWrite(h.admin, "PATCH", "/admin/messages/"+m.id, object{"body": second.text}, func(object) { h.setBody(m, second) })
	if !accepted || !answer(h.owner, 1) {
		h.fail("an answer was refused")
	}

	want := []string{"approved another version of the text (void), withdrawn", "approved another version of the text (void)", "declined"}
	for node := range h.nodes {
		got := h.answersInTranscript(node, m)
		if !slices.EqualFunc(got, want, strings.HasPrefix) {
			h.fail("the transcript of node %d has the answers %q", node, got)
		}
	}
}

func (h *history) answersInTranscript(node int, m *historyMessage) (answers []string) {
	operator := h.nodes[node].handler.(api.Handler).Operator()
	body := h.serve(operator, "", "GET", "/api/v1/admin/transcript/export?room="+m.room.id, rawBody{}).Body.Bytes()
	archive, err := zip.NewReader(bytes.NewReader(body), int64(len(body)))
	succeed(h.t, err)
	for _, f := range archive.File {
		if !strings.HasSuffix(f.Name, "messages-1.csv") {
			continue
		}
		content, err := fs.ReadFile(archive, f.Name)
		succeed(h.t, err)
		rows, err := csv.NewReader(bytes.NewReader(bytes.TrimPrefix(content, []byte("\ufeff")))).ReadAll()
		succeed(h.t, err)
		column := func(name string) int { return slices.Index(rows[0], name) }
		for _, row := range rows {
			if row[column("kind")] == "answer" && row[column("message_id")] == m.id {
				answers = append(answers, row[column("text")])
			}
		}
	}
	return answers
}
