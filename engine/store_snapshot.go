package engine

// Snapshot is the state of a store at one moment, in chunks to send to another node. It
// belongs to one goroutine. The store may be written to in the meantime.
type Snapshot interface {
	Position() Position
	// Next returns the next chunk, about 256 KiB, which is valid until the next call, and
	// io.EOF after the last one.
	Next() ([]byte, error)
	// NextIndex returns chunks of the store's indexes once Next has returned io.EOF, and then io.EOF. They
	// spare the receiver building them. The snapshot can be installed after any number of them.
	NextIndex() ([]byte, error)
	// IndexVersion names their format. Only a Seed with the same version takes them.
	IndexVersion() string
	Close() error
}

// Seed receives the chunks of a Snapshot, and stores them on disk apart from the store.
type Seed interface {
	// Write adds the next chunk. It returns an error if the chunk is malformed or the disk fails.
	Write(chunk []byte) error
	// IndexVersion names the format of the indexes that Write takes.
	IndexVersion() string
	// Install replaces all replicated data in one durable step: after a crash either all of
	// it is replaced or nothing. Only the committer may call it, between two Tx. If the
	// snapshot's position does not cover the store's, it returns ErrGap.
	Install() error
	// Discard deletes the received chunks. After Install it does nothing.
	Discard()
}
