// Package jsonid reads another system's identifier from JSON, where it is a string or, often, the
// number of a database row.
package jsonid

import (
	"encoding/json"
	"errors"
	"strings"
)

// ID is a string, or the digits of a whole number: 42 and "42" are the same. Numbers are not
// converted, so those beyond 2^53 stay distinct.
type ID string

// UnmarshalJSON implements json.Unmarshaler.
func (id *ID) UnmarshalJSON(b []byte) error {
	if digits := strings.TrimPrefix(string(b), "-"); digits != "" && strings.Trim(digits, "0123456789") == "" {
		*id = ID(b)
		return nil
	}
	if json.Unmarshal(b, (*string)(id)) != nil {
		return errors.New("an identifier must be a string or a whole number")
	}
	return nil
}
