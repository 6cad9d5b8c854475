package jsondata

import "encoding/json"

// Size returns the bytes of a value as a line of JSON; zero if it cannot be encoded.
func Size(value any) int {
	var size byteCounter
	encoder := json.NewEncoder(&size)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value)
	return int(size)
}

type byteCounter int

func (n *byteCounter) Write(p []byte) (int, error) {
	*n += byteCounter(len(p))
	return len(p), nil
}
