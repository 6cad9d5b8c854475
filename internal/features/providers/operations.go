package providers

import (
	"context"
	"fmt"
	"strings"

	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

var recordTypes = lifecycle.List(providerIndex, providerGuest, providerMoves, providerLogout, namedIdentity, grants, deadlines, loggedOut, carriedClaims, losses, incidents, approvals, linkConfirmed, confirmedSince)

// Feature declares the operations on the links between accounts and the provider.
var Feature = feature.Feature{Name: "provider", Records: recordTypes, WaysIn: waysIn, Problems: problems, Start: start, Operations: []feature.Operation{
	{ID: "getProviderLink", Access: feature.Account, Summary: "Whether your account is linked to the identity provider, and has a password",
		Method: "GET", Path: "/me/provider", Handler: feature.Handle(showOwnLink)},
	{ID: "adminGetProviderLink", Access: feature.Admin, Summary: "The identity at a provider that opens an account",
		Method: "GET", Path: "/admin/users/{user}/provider", Handler: feature.Handle(showLink),
		Command: "show", Usage: "show the issuer and subject that open an account", Text: new(linkText),
		Help: "An account that an earlier version created shows none until its next sign-in."},
	{ID: "adminLinkProvider", Access: feature.Admin, Summary: "Link an account to an identity at a provider, in place of any other",
		Method: "PUT", Path: "/admin/users/{user}/provider", Errors: feature.Conflict, Handler: feature.Handle(linkAccount),
		Command: "link", Usage: "let an identity at the provider open an account, in place of any other",
		Fields: []feature.Parameter{{Name: "issuer", Arg: "ISSUER"}, {Name: "subject", Arg: "SUBJECT"}}, Prepare: checkIssuer,
		Help:    "ISSUER is written exactly as --oidc-issuer. SUBJECT is the person's sub, which most providers show as the user's id.",
		Samples: []string{"ada https://id.example.org/realms/main 5f7c8ec7"}, Done: "{user} now signs in as {subject} at {issuer}"},
	{ID: "adminUnlinkProvider", Access: feature.Admin, Summary: "Unlink an account from the provider. Its sessions from the provider end",
		Method: "DELETE", Path: "/admin/users/{user}/provider", Errors: feature.Conflict, Handler: feature.Handle(unlinkAccount)},
	{ID: "adminMoveProvider", Access: feature.Admin, Summary: "Relink all accounts of an issuer to a new one with the same subjects",
		Method: "POST", Path: "/admin/provider/moves", Errors: feature.Conflict, Handler: feature.Handle(addMove),
		Command: "move", Usage: "relink all accounts to a new issuer that has the same subjects", Fields: []feature.Parameter{{Name: "from", Arg: "OLD"}, {Name: "to", Arg: "NEW"}},
		Help: "Run it before you change --oidc-issuer, and write both issuers exactly as that setting has them. " +
			"If the new issuer gives a subject to another person, that person gets the account.",
		Samples: []string{"https://id.example.org/auth/realms/main https://id.example.org/realms/main --yes"},
		Confirm: func(in map[string]any) string {
			return fmt.Sprintf("let every subject of %s open the account of the same subject of %s", in["to"], in["from"])
		}, Done: "the accounts of {from} now sign in at {to}"},
	{ID: "adminListProviderMoves", Access: feature.Admin, Summary: "The changes of the provider's issuer; all on one page",
		Method: "GET", Path: "/admin/provider/moves", Handler: feature.Handle(listMoves),
		Command: "moves", Usage: "list the moves from one issuer to another"},
	{ID: "adminRemoveProviderMove", Access: feature.Admin, Summary: "Remove a move. Accounts that have signed in since keep their new link",
		Method: "DELETE", Path: "/admin/provider/moves", Errors: feature.NotFound, Handler: feature.Handle(removeMove),
		Params:  []feature.Parameter{{Name: "from", Schema: "type=string,minLength=1,maxLength=255,required", Description: "The old issuer", Arg: "OLD", Noun: "move from"}},
		Command: "unmove", Usage: "remove the move from an issuer", Help: "Accounts that have signed in since the move keep their new link.",
		Samples: []string{"https://id.example.org/auth/realms/main"}, Done: "the move from {from} is removed"},
	{ID: "adminApplyProviderChanges", Access: feature.Admin, Summary: "Apply the suspensions and other losses that are held because they affect many people",
		Method: "POST", Path: "/admin/provider/apply", Handler: feature.Handle(applyHeld),
		Command: "apply", Usage: "apply the held suspensions and losses of rights, as after a layoff",
		Help:    "klatch health says what is held. Each person is checked once more, and loses nothing if the provider confirms them.",
		Samples: []string{"--yes"},
		Confirm: func(map[string]any) string {
			return "suspend the people whom the identity provider does not confirm, and remove the groups and roles that it has withdrawn"
		},
		Warning: "If the provider is failing, that signs out everybody, administrators too: see how many with klatch health. This cannot be undone.",
		Done:    "whatever is held now applies within five minutes"},
}}

func showOwnLink(_ context.Context, c *feature.Call, _ feature.None) (OwnProviderLink, error) {
	return MyProviderLink(c.Engine, c.Who)
}

func showLink(_ context.Context, c *feature.Call, _ feature.None) (accounts.ProviderLink, error) {
	return ProviderLinkOf(c.Engine, c.Who, c.User)
}

type linkText accounts.ProviderLink

// Fields implements feature.Details.
func (l *linkText) Fields(string) []string { return []string{"issuer", l.Issuer, "subject", l.Subject} }

func linkAccount(ctx context.Context, c *feature.Call, in accounts.ProviderLink) (feature.None, error) {
	return c.Done(LinkAccount(ctx, c.Engine, c.Who, c.User, in))
}

func checkIssuer(input map[string]any) error {
	if issuer, _ := input["issuer"].(string); !strings.HasPrefix(issuer, "https://") && !strings.HasPrefix(issuer, "http://") {
		return fmt.Errorf("the issuer %q is not a URL: write the value of --oidc-issuer, then the subject", issuer)
	}
	return nil
}

func unlinkAccount(ctx context.Context, c *feature.Call, _ feature.None) (feature.None, error) {
	return c.Done(UnlinkAccount(ctx, c.Engine, c.Who, c.User))
}

// providerMoveList is all moves, oldest first.
type providerMoveList feature.WholeList[ProviderMove]

func listMoves(_ context.Context, c *feature.Call, _ feature.None) (providerMoveList, error) {
	return feature.All(ProviderMoves(c.Engine, c.Who))
}

// Rows implements feature.Table.
func (l *providerMoveList) Rows() [][]string {
	return feature.Rows("OLD,NEW", l.Items, func(m ProviderMove) []string { return []string{m.From, m.To} })
}

func addMove(ctx context.Context, c *feature.Call, in ProviderMove) (feature.None, error) {
	return c.Done(MoveProvider(ctx, c.Engine, c.Who, in))
}

func removeMove(ctx context.Context, c *feature.Call, _ feature.None) (feature.None, error) {
	return c.Done(RemoveProviderMove(ctx, c.Engine, c.Who, c.Query.Get("from")))
}
