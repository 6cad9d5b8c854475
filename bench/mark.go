package bench

import "strconv"

// mark is what a message's body says of itself, before its text: the sender, the number of
// the post, and the intended time in microseconds, as in "1 007, 42, 12 345 678. ".
// Digits stand in groups of three, so that all marks together add only 1,100 words to a search index.
type mark struct {
	sender int
	number uint32
	nanos  int64 // intended send time, since the fleet's start
}

// minBody is what the longest mark needs.
const minBody = 64

func (m mark) append(p []byte) []byte {
	p = append(appendGroups(p, uint64(m.sender)), ", "...)
	p = append(appendGroups(p, uint64(m.number)), ", "...)
	return append(appendGroups(p, uint64(m.nanos/1000)), ". "...)
}

func appendGroups(p []byte, n uint64) []byte {
	if n < 1000 {
		return strconv.AppendUint(p, n, 10)
	}
	return append(appendGroups(p, n/1000), ' ', byte('0'+n/100%10), byte('0'+n/10%10), byte('0'+n%10))
}

// readMark reads the mark at the beginning of a body, without garbage: the
// generator must cost less than the server.
func readMark(body []byte) (m mark, ok bool) {
	var f [3]int64
	for i, end := range [...]byte{',', ',', '.'} {
		if f[i], body, ok = number(body, end); !ok {
			return m, false
		}
	}
	return mark{int(f[0]), uint32(f[1]), 1000 * f[2]}, true
}

// number reads up to 15 digits with spaces among them, and the byte that ends them.
func number(p []byte, end byte) (n int64, rest []byte, ok bool) {
	digits := 0
	for i, d := range p {
		switch {
		case d == end:
			return n, p[i+1:], digits > 0
		case d == ' ':
		case d < '0' || d > '9' || digits == 15:
			return 0, nil, false
		default:
			n, digits = 10*n+int64(d-'0'), digits+1
		}
	}
	return 0, nil, false
}
