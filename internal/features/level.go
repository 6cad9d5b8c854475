package features

import "reflect"

// removed makes up for declarations that releases have removed, so that the level does not fall. Raise it
// when TestLevelRises fails.
const removed = 100

// Level counts what the features declare: types of record, operations, and their parameters and input fields.
// A rule needs one of these to be set. So a node with a lower level may lack a rule, and nobody has to
// remember to raise a number.
func Level() int {
	level := removed + len(Records())
	for _, op := range Operations() {
		level += 1 + len(op.QueryParams())
		if op.Input != nil && op.Input.Kind() == reflect.Struct {
			for _, field := range reflect.VisibleFields(op.Input) {
				if field.IsExported() && !field.Anonymous {
					level++
				}
			}
		}
	}
	return level
}
