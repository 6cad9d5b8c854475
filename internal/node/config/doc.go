// Package config reads the settings of klatch serve into one Config. A flag has priority
// over the environment, that over the file, and that over the default.
//
// One table (settings.go) defines help, flags, environment and file. urfave/cli only parses
// the arguments: it does not read files, and after it has merged flags and environment an
// error message could not say which of them was wrong.
package config
