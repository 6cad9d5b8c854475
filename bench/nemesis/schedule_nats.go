package nemesis

import (
	"slices"
	"time"
)

// The troubles that only a run on NATS has. The victim of the first group is a broker.
const (
	brokerKill    Trouble = "broker killed"
	brokerWipe    Trouble = "broker killed, disk lost"
	brokerPause   Trouble = "broker paused"
	brokerIsolate Trouble = "broker cut from brokers"
	brokerHidden  Trouble = "broker cut from nodes"
	brokerCut     Trouble = "broker cut from all"
	brokerSlow    Trouble = "broker with delay and loss"

	twoKilled     Trouble = "no quorum, two brokers killed"
	allKilled     Trouble = "no quorum, all brokers killed"
	twoPaused     Trouble = "no quorum, two brokers paused"
	allSplit      Trouble = "no quorum, brokers cut from each other"
	allHidden     Trouble = "no quorum, brokers cut from nodes"
	brokerRolling Trouble = "brokers restarted in turn"

	destroyAll     Trouble = "every node destroyed under load"
	destroyUnsaved Trouble = "every node destroyed without quorum"
	destroyEarly   Trouble = "every node destroyed just after the brokers"

	cutOff     Trouble = "cut off from NATS"
	badReplica Trouble = "replica with a flipped bit"
	staging    Trouble = "second installation"
	bucketDown Trouble = "bucket down"
	bucketFull Trouble = "bucket refuses writes"
	bucketSlow Trouble = "bucket slow"
)

var (
	// Of gossip's troubles, those of files on a node's disk and of leaving do not apply. Firewalls
	// between nodes affect only forwarded requests, which Unlink covers.
	statelessTroubles = []Trouble{Kill, Wipe, Strand, Pause, Drain, Isolate, Deaf, Mute, Unlink, Slow, Lossy, Skew, BadDisk, Full, Rewind, lateJoin, backedUp, killErasing, killImporting, narrow, behind}
	brokerTroubles    = []Trouble{brokerKill, brokerWipe, brokerPause, brokerIsolate, brokerHidden, brokerCut, brokerSlow, badReplica}
	clusterTroubles   = []Trouble{twoKilled, allKilled, twoPaused, allSplit, allHidden, brokerRolling, destroyAll, destroyUnsaved, destroyEarly}
	bucketTroubles    = []Trouble{staging, bucketDown, bucketFull, bucketSlow}

	natsTroubles = slices.Concat(statelessTroubles, []Trouble{Rolling, replaceAll, cutOff}, brokerTroubles, clusterTroubles, bucketTroubles)

	// besideNodes can share a round with the fault of a node: they set no rule on a node's links.
	besideNodes = []Trouble{brokerKill, brokerPause, brokerIsolate}
)

// nextOnNATS draws a round of one fault. Every other fault of a node comes with one of a broker.
func (s *schedule) nextOnNATS() round {
	r := round{rest: s.between(500*time.Millisecond, 2*time.Second)}
	switch t := s.draw(); {
	case slices.Contains(brokerTroubles, t):
		r.faults = []Fault{s.brokerFault(t)}
	case slices.Contains(clusterTroubles, t):
		r.faults = []Fault{{Trouble: t, Victim: s.rng.IntN(brokerCount), For: s.between(time.Second, min(s.longest, 10*time.Second))}}
		switch t {
		case destroyAll, brokerRolling:
			r.faults[0].For = s.between(0, min(s.longest, 2*time.Second))
		case destroyEarly: // less than a heartbeat: most sessions get no cursor after the lost messages
			r.faults[0].For = s.between(200*time.Millisecond, 500*time.Millisecond)
		}
	case slices.Contains(bucketTroubles, t):
		r.faults = []Fault{{Trouble: t, Victim: s.rng.IntN(s.nodes), For: s.between(time.Second, min(s.longest, 10*time.Second))}}
		if t == bucketSlow {
			r.faults[0].Rule = Rule{Delay: s.between(100*time.Millisecond, 500*time.Millisecond), Jitter: 500 * time.Millisecond}
		}
	default:
		r.faults = []Fault{s.fault(t, s.rng.IntN(s.nodes))}
		if beside := besideNodes[s.rng.IntN(len(besideNodes))]; s.rng.IntN(2) == 0 && slices.Contains(s.only, beside) && t != Full && t != behind {
			r.faults = append(r.faults, s.brokerFault(beside))
		}
	}
	return r
}

// brokerFault hits the stream's leader two times of three: the loss of a follower is easy.
func (s *schedule) brokerFault(t Trouble) Fault {
	f := Fault{Trouble: t, Victim: max(0, s.rng.IntN(6)-3), For: s.between(time.Second, s.longest)}
	if t == brokerSlow {
		f.Rule = Rule{Delay: s.between(20*time.Millisecond, 200*time.Millisecond), Loss: 0.1 * s.rng.Float64()}
	}
	return f
}
