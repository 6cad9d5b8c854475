//go:build !linux

package background

// lower does nothing: on other systems the niceness belongs to the whole process.
func lower() bool { return false }
