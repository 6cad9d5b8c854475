package storage

import "github.com/klatch-chat/klatch/engine"

// Posted implements engine.Reader.
func (s *Store) Posted(room, id engine.ID) (*engine.Posted, error) {
	m, err := s.message(room, id)
	if err != nil {
		return nil, err
	}
	if m.posted == nil {
		return nil, engine.ErrNotFound
	}
	return m.posted, nil
}

// WinningEdit returns the edit that a message shows, or would show if it were not hidden; nil if it has
// none, or is deleted.
func (s *Store) WinningEdit(room, id engine.ID) (*engine.Edited, error) {
	m, err := s.message(room, id)
	if err != nil || !m.deleted.IsZero() {
		return nil, err
	}
	return m.edited, nil
}
