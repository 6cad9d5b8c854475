package backup

import (
	"encoding/binary"
	"errors"
	"fmt"
)

const (
	storeDir  = "store"
	configDir = "config"

	fileSize = 8 << 20  // approximate size of a file of chunks: it ends with the chunk that exceeds this
	maxFile  = 64 << 20 // limit for any file but the manifest; a chunk has at most 25 MB
)

func chunksName(n int) string { return fmt.Sprintf("%s/%08d.pieces", storeDir, n) }

// appendChunk appends the length of a chunk, then the chunk.
func appendChunk(dst, chunk []byte) []byte {
	return append(binary.BigEndian.AppendUint32(dst, uint32(len(chunk))), chunk...)
}

var errCut = errors.New("a chunk is truncated")

// splitChunks calls take for each chunk of a file.
func splitChunks(b []byte, take func([]byte) error) error {
	for len(b) > 0 {
		if len(b) < 4 || uint64(binary.BigEndian.Uint32(b)) > uint64(len(b)-4) {
			return errCut
		}
		n := 4 + int(binary.BigEndian.Uint32(b))
		if err := take(b[4:n]); err != nil {
			return err
		}
		b = b[n:]
	}
	return nil
}
