// Package claimcheck lets a node ask package oidc about claims that change at run time. The questions travel
// in the context of one sign-in, so that they do not become part of that package's released API.
package claimcheck

import "context"

// Result says what the provider has sent.
type Result uint8

const (
	Unknown Result = iota // the claim is truncated, or a request has failed
	Has                   // it is the value, or lists it
	Lacks
	Missing // no response has the claim
)

// Results has a Result for each "NAME=VALUE".
type Results map[string]Result

type key struct{}

// With returns a context in which a sign-in sets the value of each key of r.
func With(ctx context.Context, r Results) context.Context { return context.WithValue(ctx, key{}, r) }

// From returns the Results of a context, or nil.
func From(ctx context.Context) Results {
	r, _ := ctx.Value(key{}).(Results)
	return r
}
