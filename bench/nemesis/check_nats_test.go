package nemesis

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine/client"
)

// natsStory is the story on NATS. Ann also signs in, and node 0 loses its directory after a minute.
func natsStory() (s *story, in *Op) {
	s = newStory()
	in = s.op(0, Op{Seq: 9, Kind: signIn})
	for _, o := range s.h.Ops {
		o.Level = "majority"
	}
	in.Level = ""
	for i := range s.a.Nodes {
		s.a.Nodes[i].tokens = map[*Op]int{in: http.StatusOK}
	}
	s.wipe()
	s.h.nats, s.h.wipes = true, map[int][]time.Duration{0: {time.Minute}}
	s.a.logged = map[string]bool{"ID1": true, "ID2": true, "ID3": true, "ID4": true}
	return s, in
}

func TestCheckOnNATS(t *testing.T) {
	ghost := Told{At: 59 * time.Second, Conn: 2, Type: client.TypeMessage, Room: hall, ID: "ID5"}
	resume := Told{At: 61 * time.Second, Conn: 3, Type: client.TypeReady, Flag: true, node: 1}
	reset := func(s *story) {
		s.told(Told{At: 62 * time.Second, Conn: 4, Type: client.TypeReady, node: 1})
		s.told(Told{At: 62 * time.Second, Conn: 4, Type: client.TypeReset})
	}
	around := func(s *story, node int, o *Op) { s.h.outages = []outage{{node, o.Start - 1, o.End + 1}} }
	signOut := func(s *story, in *Op, outcome Outcome) {
		o := s.op(0, Op{Seq: 10, Kind: signOut, Of: in})
		o.Level, o.Outcome = "majority", outcome
	}
	for _, c := range []struct {
		name  string
		want  []string
		spoil func(s *story, in *Op)
	}{
		{"all is well", nil, func(*story, *Op) {}},

		{"a lost message, then a reset", nil, func(s *story, _ *Op) { s.told(ghost); reset(s) }},
		{"a lost message stays", []string{"1 misled"}, func(s *story, _ *Op) { s.told(ghost) }},
		{"the reset comes a connection late", []string{"1 misled"}, func(s *story, _ *Op) { s.told(ghost); s.told(resume); reset(s) }},
		{"a resume before the node is lost", nil, func(s *story, _ *Op) {
			s.h.wipes[0][0] = resume.At + 1
			s.told(ghost)
			s.told(resume)
			reset(s)
		}},
		{"a message is lost without its node", []string{"1 lost"}, func(s *story, _ *Op) { s.h.wipes = nil; s.told(ghost); reset(s) }},
		{"a withdrawn repeat is no lost message", nil, func(s *story, _ *Op) {
			s.a.logged[ghost.ID] = true
			s.told(ghost)
			s.told(resume)
			reset(s)
		}},
		{"a gap long before a reset", []string{"1 missed"}, func(s *story, _ *Op) {
			s.h.Faults[0].Healed, s.h.Faults[0].Converged = s.b1.End, s.a2.End
			s.untell(names("ID2"))
			reset(s)
		}},
		{"a gap that the reset covers", nil, func(s *story, _ *Op) {
			s.h.Faults[0].Healed, s.h.Faults[0].Converged = s.b1.End, s.a3.End
			s.untell(names("ID2"))
			reset(s)
		}},
		{"a lost edit stays", []string{"2 misled"}, func(s *story, _ *Op) {
			s.edit.Outcome = Unknown
			s.change("ID1", func(m *Message) { m.Body = "first" })
		}},

		{"a local acknowledgement", []string{"1 no quorum"}, func(s *story, _ *Op) { s.a2.Level = "local" }},
		{"a post without quorum", []string{"1 no quorum"}, func(s *story, _ *Op) { around(s, allNodes, s.a2) }},
		{"a sign-in without quorum", []string{"1 no quorum"}, func(s *story, in *Op) { around(s, allNodes, in) }},
		{"a first reaction without quorum", []string{"1 no quorum"}, func(s *story, _ *Op) { around(s, allNodes, s.reaction) }},
		{"a post on a node that is cut off", []string{"1 no quorum"}, func(s *story, _ *Op) { around(s, 0, s.a2) }},
		{"a post while another node is cut off", nil, func(s *story, _ *Op) { around(s, 1, s.a2) }},
		{"a post that ends after the outage", nil, func(s *story, _ *Op) { around(s, allNodes, s.a2); s.a2.End += 2 }},
		{"a post that fails without quorum", nil, func(s *story, _ *Op) { around(s, allNodes, s.a2); s.a2.Outcome = Unknown }},

		{"an upload is lost with its node", []string{"1 rejected"}, func(s *story, _ *Op) {
			s.h.Faults[0].Converged = time.Hour
			o := s.op(0, Op{Seq: 10, Kind: Post, Room: hall, Nonce: "a4", Why: "invalid_field", upload: &Op{}})
			o.Outcome = Refused
		}},

		{"a lost sign-in", []string{"1 lost"}, func(s *story, in *Op) { s.a.Nodes[1].tokens[in] = http.StatusUnauthorized }},
		{"a lost sign-out", []string{"2 lost"}, func(s *story, in *Op) { signOut(s, in, Done) }},
		{"a sign-out without a response", nil, func(s *story, in *Op) { signOut(s, in, Unknown) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, in := natsStory()
			c.spoil(s, in)
			v := Check(&s.h, &s.a)
			if got := v.Guilty(); !slices.Equal(got, c.want) {
				t.Errorf("found %v, want %v\n%s", got, c.want, strings.Join(v.Details, "\n"))
			}
		})
	}
}
