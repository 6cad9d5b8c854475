package node

import (
	"regexp"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/digest"
	"github.com/klatch-chat/klatch/internal/features/email"
)

var digestEntry = regexp.MustCompile(`.*\n> .*\n.*/#/room/\w+/(\w+)`)

// judgeDigests gives the readers an address for one sweep, and judges each entry of their digests.
func (h *observedHistory) judgeDigests() {
	e := h.engine(0)
	for _, u := range h.readers() {
		id, _ := engine.ParseID(u.id)
		_, err := e.Write(h.t.Context(), func(b *engine.Batch) error {
			return email.Set(b, id, email.Address{Address: u.name + "@example.org", Verified: 1})
		})
		if err = engine.FirstError(err, digest.Sweep(h.t.Context(), e, h.mail.Mailer, func() bool { return true })); err != nil {
			h.t.Fatal(err)
		}
		for _, m := range h.mail.Take() {
			for _, entry := range digestEntry.FindAllStringSubmatch(m.Body, -1) {
				h.judgeNotification(sight{reader: u, way: "digest"}, []byte(entry[0]), entry[1])
			}
		}
		h.must(h.admin, "DELETE", "/admin/users/"+u.id+"/email", nil)
	}
	h.converge()
}
