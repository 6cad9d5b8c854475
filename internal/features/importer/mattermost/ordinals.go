package mattermost

import "hash/maphash"

// identity is all that an export says about a message that no edit changes.
type identity struct {
	room, author string
	time, root   int64 // root is the time of its thread's first message; 0 for that message
}

// ordinals numbers the messages that have the same identity, in the order of the file. That is the
// order of their ids on the server, so it is the same in a later export, and they may be far apart.
//
// Remembering every identity would take memory for each post. Instead the first pass fills a Bloom
// filter of bounded size, and the second counts only the identities that the filter has seen twice. A
// false positive costs a map entry, and changes no result.
type ordinals struct {
	seed   maphash.Seed
	filter []uint64
	counts map[uint64]int // by hash
}

func newOrdinals(fileSize int64) *ordinals {
	const maxWords = 16 << 20 / 8
	return &ordinals{maphash.MakeSeed(), make([]uint64, min(fileSize/256+1, maxWords)), map[uint64]int{}}
}

// note records a message in the first pass. Its four bits are in one word, to touch one cache line.
func (o *ordinals) note(id identity) {
	h := maphash.Comparable(o.seed, id)
	word := &o.filter[h>>24%uint64(len(o.filter))]
	bits := uint64(1)<<(h&63) | 1<<(h>>6&63) | 1<<(h>>12&63) | 1<<(h>>18&63)
	if *word&bits == bits {
		o.counts[h] = 0
	}
	*word |= bits
}

// next returns, in the second pass, how many messages with an identity came before.
func (o *ordinals) next(id identity) int {
	h := maphash.Comparable(o.seed, id)
	n, repeated := o.counts[h]
	if repeated {
		o.counts[h]++
	}
	return n
}
