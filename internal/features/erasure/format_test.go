package erasure

import (
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

// The format alone gives owners no new right, and leaves a deleted room for a hold or a report.
func TestFormatWithoutRetention(t *testing.T) {
	for name, enable := range map[string]func(*node){
		"enable": func(n *node) {
			for _, confirm := range []bool{false, true} {
				r, err := enableRetention(n.t.Context(), n.call(n.admin, ofServer), RetentionEnabling{Confirm: confirm})
				if n.must(err); r != (RetentionResult{Applied: confirm, Enables: true}) {
					n.t.Errorf("%+v", r)
				}
			}
		},
		"set": func(n *node) { n.mustKeep(n.admin, ofServer, 1000*time.Hour); n.mustKeep(n.admin, ofServer, 0) },
		"an earlier release sets": func(n *node) {
			_, err := n.Update(n.t.Context(), func(u *engine.Update) error {
				return policies.Set(u, server, "", setting{Admin: &policy{Keep: maxKeep}})
			})
			n.must(err)
		},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, 0, func(t *testing.T, n *node) {
				_, err := enableRetention(t.Context(), n.call(n.admin, ofServer), RetentionEnabling{Confirm: true, FormatOnly: true})
				if r := n.retention(); err != nil || r.Enabled || r.StoreFormat != 2 {
					t.Fatalf("%+v, %v", r, err)
				}
				_, err = n.keep(n.ann, n.room, time.Hour, true)
				wantCode(t, err, engine.CodeForbidden, "ask an administrator")
				n.post(n.room)
				_, err = rooms.DeleteRoom(t.Context(), n.Engine, n.ann, n.room)
				n.must(err)
				n.sleep(2 * maxTick)
				n.want(n.room, 1, "with the format alone")
				enable(n)
				n.sleep(2 * maxTick)
				n.want(n.room, 0, "with retention")
			})
		})
	}
}
