package storage

import "github.com/klatch-chat/klatch/engine"

// Posted implements engine.PostReader.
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
