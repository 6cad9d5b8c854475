// Package features lists the features of klatch. It is the only package that imports them.
package features

import (
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/erasure"
	"github.com/klatch-chat/klatch/internal/features/moderation"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/features/pins"
	"github.com/klatch-chat/klatch/internal/features/push"
	"github.com/klatch-chat/klatch/internal/features/webhook/incoming"
	"github.com/klatch-chat/klatch/internal/features/webhook/outgoing"
)

// All is the list, in the order of the reference pages.
var All = []feature.Feature{
	pins.Feature,
	moderation.Feature,
	notify.Feature,
	push.Feature,
	incoming.Feature,
	outgoing.Feature,
	erasure.Feature,
}

// Operations returns the operations of all features.
func Operations() (all []feature.Operation) {
	for _, f := range All {
		all = append(all, f.Operations...)
	}
	return all
}

// Creator returns the operation that creates the object in another operation's path.
func Creator(of feature.Operation) (creator feature.Operation, found bool) {
	for _, op := range Operations() {
		if of.Object() != "" && op.Creates && op.Path == of.Collection() {
			return op, true
		}
	}
	return creator, false
}
