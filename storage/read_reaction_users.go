package storage

import "github.com/klatch-chat/klatch/engine"

// ReactionUsers lists who has reacted to a message, by emoji. It stops after limit reactions, removed
// ones included.
func (s *Store) ReactionUsers(room, message engine.ID, limit int) (map[string][]engine.ID, error) {
	it, err := s.iter(appendIDs(nil, kindReaction, room, message))
	if err != nil {
		return nil, err
	}
	users, scan := map[string][]engine.ID{}, reactorScan{it: it}
	for found := it.First(); found && limit > 0; found, limit = it.Next(), limit-1 {
		k, err := parseKey(it.Key())
		if err != nil {
			return nil, done(it, err)
		}
		on, err := scan.on()
		if err != nil {
			return nil, done(it, err)
		}
		if on {
			users[k.text] = append(users[k.text], k.ids[2])
		}
	}
	return users, done(it, nil)
}
