package engine

// Store is released and cannot grow, so later features have optional interfaces. Package storage
// implements all of them. A program that wraps its store in a struct that embeds Store hides them,
// and the features that need them stop working. Add none: new state belongs in records.

// missingInterfaces returns the names of the exported optional interfaces that a store lacks.
func missingInterfaces(s Store) (names []string) {
	for _, i := range []struct {
		name string
		has  bool
	}{
		{"Avatars", implements[Avatars](s)},
		{"Blocklist", implements[Blocklist](s)},
		{"Defaults", implements[Defaults](s)},
		{"InviteCounter", implements[InviteCounter](s)},
		{"NameHistory", implements[NameHistory](s)},
		{"Names", implements[Names](s)},
		{"PostReader", implements[PostReader](s)},
		{"RecordReader", implements[RecordReader](s)},
		{"RoomFinder", implements[RoomFinder](s)},
		{"Searcher", implements[Searcher](s)},
		{"Threads", implements[Threads](s)},
	} {
		if !i.has {
			names = append(names, i.name)
		}
	}
	return names
}

func implements[I any](s Store) bool {
	_, ok := s.(I)
	return ok
}
