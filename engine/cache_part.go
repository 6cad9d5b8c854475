package engine

// PartCache is the store's cache, which also holds the parts that responses are assembled from.
type PartCache interface {
	// Part returns the value of a key if its marks are fresh, and otherwise nil.
	Part(key []byte) any
	// SetPart may keep a value of about size bytes.
	SetPart(key []byte, value any, size int, marks Marks)
	// Wait returns when the values that were set before can be found.
	Wait()
	// EncodePage encodes a page of a room that was read for no particular reader.
	EncodePage(room ID, p Page) (SharedPage, error)
}

// SharedPage is an encoded page of messages that all readers share. It is immutable.
type SharedPage interface {
	// For returns the page with a reader's own reactions, and without those of the users whom they block.
	For(reader ID) (NewestPage, error)
	// Size estimates its memory in bytes.
	Size() int
}

// Part returns a value that many responses share, so never change it. Unlike Derived it may be large, and
// may be built at any call. Each key begins with a word for its kind. build adds to marks what the value
// depends on, before it reads that. A value for which usable is false is replaced; usable may be nil.
func Part[T any](e *Engine, key []byte, usable func(*T) bool, build func(marks *Marks) (value *T, size int, err error)) (*T, error) {
	cache := e.store.Parts()
	v, found := cache.Part(key).(*T)
	if found && (usable == nil || usable(v)) {
		return v, nil
	}
	var marks Marks
	v, size, err := build(&marks)
	if err != nil {
		return nil, err
	}
	cache.SetPart(key, v, size, marks)
	return v, nil
}
