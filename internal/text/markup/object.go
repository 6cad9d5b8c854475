package markup

import (
	"encoding/json"
	"strconv"
)

// object is a decoded JSON object. Tools disagree about the types of fields, so a field of an
// unexpected type counts as absent.
type object map[string]any

// text returns a string, number or boolean as text.
func (o object) text(name string) string {
	switch v := o[name].(type) {
	case string:
		return v
	case json.Number:
		return v.String()
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	case bool:
		return strconv.FormatBool(v)
	}
	return ""
}

func (o object) number(name string) int {
	n, _ := strconv.ParseFloat(o.text(name), 64)
	if !(n > 0 && n < 1<<31) {
		return 0
	}
	return int(n)
}

func (o object) object(name string) object {
	v, _ := o[name].(map[string]any)
	return v
}

func (o object) list(name string) []object { return objects(o[name]) }

// objects returns the elements of an array, with nil for those that are not objects.
func objects(array any) []object {
	elements, _ := array.([]any)
	list := make([]object, len(elements))
	for i, v := range elements {
		list[i], _ = v.(map[string]any)
	}
	return list
}
