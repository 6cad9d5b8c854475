// Package e2e holds the tests that drive a whole node or the program from outside:
// attacks and soaks, crashes, recovery, load balancers, scripts, and the pages of
// docs whose commands must work.
//
// Its names may change in any release.
package e2e
