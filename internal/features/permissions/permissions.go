// Package permissions shows and changes the table of who may do what. The engine stores and enforces it: see
// engine.Permission.
package permissions

import (
	"context"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// Feature is the feature.
var Feature = feature.Feature{
	Name: "permission", Summary: "who may do what on the server", CatchUp: true,
	Operations: []feature.Operation{{
		ID: "adminListPermissions", Access: feature.Admin, Summary: "The least rank that may do each action; all on one page",
		Method: "GET", Path: "/admin/permissions", Handler: feature.Handle(list),
		Command: "list", Usage: "list the least rank that may do each action",
	}, {
		ID: "adminSetPermission", Access: feature.Admin, Summary: "Set the least rank that may do an action",
		Method: "PATCH", Path: "/admin/permissions", Handler: feature.Handle(set),
		Example: `{"permission":"delete_messages","least_rank":"except_newcomers"}`,
		Command: "set", Usage: "set the least rank that may do an action", Text: new(ruleText),
		Help: "RANK is guest, newcomer, member, moderator, admin or nobody, and includes the ranks above it. " +
			"except_newcomers is everybody else, including guests. local is all but guests, unless they have used single sign-on. " +
			"\"klatch admin permission list\" shows each PERMISSION with its choices.",
		Samples: []string{"upload member", "notify_many moderator", "invite member"},
	}},
}

// PermissionList is the whole table.
type PermissionList feature.WholeList[engine.PermissionRule]

func list(_ context.Context, c *feature.Call, _ feature.None) (PermissionList, error) {
	var table PermissionList
	for _, p := range engine.Permissions() {
		rule, err := c.Engine.RuleOf(c.Engine.Store(), p)
		if err != nil {
			return PermissionList{}, err
		}
		table.Items = append(table.Items, rule)
	}
	return table, nil
}

// Rows implements feature.Table.
func (l *PermissionList) Rows() [][]string {
	return feature.Rows("PERMISSION,LEAST RANK,DEFAULT,CHOICES", l.Items, func(r engine.PermissionRule) []string {
		choices := make([]string, len(r.Choices))
		for i, choice := range r.Choices {
			choices[i] = string(choice)
		}
		return []string{string(r.Permission), inForce(r), string(r.Default), strings.Join(choices, " ")}
	})
}

// inForce returns the value of a row, with the flag that has raised it.
func inForce(r engine.PermissionRule) string {
	if r.RaisedBy == "" {
		return string(r.LeastRank)
	}
	return string(r.LeastRank) + " (--" + strings.ReplaceAll(r.RaisedBy, "_", "-") + ")"
}

// PermissionChange sets one row of the table.
type PermissionChange struct {
	Permission engine.Permission `json:"permission" arg:"PERMISSION" audit:"keep"`
	LeastRank  engine.LeastRank  `json:"least_rank" arg:"RANK" audit:"keep"` // one of the row's choices
}

func set(ctx context.Context, c *feature.Call, in PermissionChange) (engine.PermissionRule, error) {
	receipt, err := c.Engine.Manage(ctx, c.Who, engine.WriteOverhead, func(b *engine.Batch) error {
		return b.SetPermission(in.Permission, in.LeastRank)
	})
	if err != nil {
		return engine.PermissionRule{}, err
	}
	c.Receipt = receipt
	return c.Engine.RuleOf(c.Engine.Store(), in.Permission)
}

// ruleText is a row as commands print it.
type ruleText engine.PermissionRule

// Fields implements feature.Details.
func (r *ruleText) Fields(string) []string {
	return []string{"permission", string(r.Permission), "least rank", inForce(engine.PermissionRule(*r))}
}
