package engine

import "time"

// sample selects the deliveries whose time is measured: one of each batch, in the first
// notice that has a receiver, with the sessions of a room in turn. So the cost depends on
// the number of batches and not of deliveries, and the last receivers of a large room are
// measured as often as the first.
type sample struct {
	since time.Time // when the batch was synced; zero if its measurement is done
	turn  int
}

// pick returns the index of the session to measure, or -1.
func (s *sample) pick(sessions int) int {
	if s.since.IsZero() || sessions == 0 {
		return -1
	}
	s.turn++
	return s.turn % sessions
}

// tellLocked sends a delivery to its audience.
func (h *hub) tellLocked(audience []*Session, d *delivery) {
	timed := h.sample.pick(len(audience))
	for i, s := range audience {
		if i != timed {
			h.sendLocked(s, d)
			continue
		}
		h.timeLocked(s, d)
	}
}

// timeLocked is sendLocked, and measures the time if the connection supports it.
func (h *hub) timeLocked(s *Session, d *delivery) {
	conn, ok := s.conn.(TimedConn)
	if !ok || s.limited || s.guest || len(s.blocks) > 0 || d.chunks != nil {
		h.sendLocked(s, d)
		return
	}
	since := h.sample.since
	h.sample.since = time.Time{}
	send := conn.SendTimed
	if d.bulk && s.bulk != nil {
		send = s.bulk.SendBulk
	}
	send(frameLocked(s, d), func() { h.deliveryTime.Observe(time.Since(since).Seconds()) })
	h.deliveries.Add(1)
}
