// Package timezone finds time zones by the names that users give.
package timezone

import (
	"regexp"
	"sync"
	"time"
	_ "time/tzdata" // the machine may have none
)

var (
	validName = regexp.MustCompile(`^[A-Z][\w+-]{0,30}(/[\w+-]{1,30}){0,2}$`)
	zones     sync.Map // *time.Location by name, because loading one reads a file
)

// Named returns nil for a name that is no zone.
func Named(name string) *time.Location {
	if z, ok := zones.Load(name); ok {
		return z.(*time.Location)
	}
	if !validName.MatchString(name) || name == "Local" {
		return nil
	}
	z, err := time.LoadLocation(name)
	if err != nil {
		return nil
	}
	zones.Store(name, z)
	return z
}
