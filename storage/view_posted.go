package storage

import "github.com/klatch-chat/klatch/internal/core"

// Posted implements engine.PostReader.
func (s *Store) Posted(room, id core.ID) (*core.Posted, error) {
	m, err := s.message(room, id)
	if err != nil {
		return nil, err
	}
	if m.posted == nil {
		return nil, core.ErrNotFound
	}
	return m.posted, nil
}

// WinningEdit returns the edit that a message shows, or would show if it were not hidden; nil if it has
// none, or is deleted.
func (s *Store) WinningEdit(room, id core.ID) (*core.Edited, error) {
	m, err := s.message(room, id)
	if err != nil || !m.deleted.IsZero() {
		return nil, err
	}
	return m.edited, nil
}
