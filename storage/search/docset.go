package search

import "math/bits"

// docSet is a set of a segment's documents.
type docSet []uint64

// reset returns an empty set for so many documents, in the same memory if that is large enough.
func (s docSet) reset(count int) docSet {
	n := (count + 63) / 64
	if cap(s) < n {
		return make(docSet, n)
	}
	s = s[:n]
	clear(s)
	return s
}

func (s docSet) add(doc int) { s[doc>>6] |= 1 << (doc & 63) }

// addBits adds the documents of a mask, whose lowest bit stands for first.
func (s docSet) addBits(first int, mask uint64) {
	s[first/64] |= mask << (first & 63)
	if rest := mask >> 1 >> (63 - first&63); rest != 0 {
		s[first/64+1] |= rest
	}
}

func (s docSet) addRange(start, end int) {
	for start < end {
		n := min(end-start, 64-start%64)
		s[start/64] |= ^uint64(0) >> (64 - n) << (start % 64)
		start += n
	}
}

// subtract keeps what is not in the other set.
func (s docSet) subtract(other docSet) {
	for i := range s {
		s[i] &^= other[i]
	}
}

// intersect keeps what is in the other set too.
func (s docSet) intersect(other docSet) {
	for i := range s {
		s[i] &= other[i]
	}
}

func (s docSet) len() (n int) {
	for _, w := range s {
		n += bits.OnesCount64(w)
	}
	return n
}

// next returns the first document from one on, or the end of the set.
func (s docSet) next(doc int) int {
	i := doc / 64
	if i >= len(s) {
		return len(s) * 64
	}
	for w := s[i] >> (doc % 64) << (doc % 64); ; w = s[i] {
		if w != 0 {
			return i*64 + bits.TrailingZeros64(w)
		}
		if i++; i == len(s) {
			return i * 64
		}
	}
}
