package selfservice

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/email"
)

// These routes and commands are older than the policy (engine.Permission), and show four of its rows in their
// own words.

var settings = engine.SelfService

// The keys of settings, which are also the fields of the API.
const (
	ruleRename         = "rename"
	ruleDeleteAccount  = "delete_account"
	ruleDeleteMessages = "delete_messages"
	ruleChooseName     = "choose_name"
	mailDomains        = "mail_domains"
)

const everyone = "everyone" // the default of a rule

const maxDomains = 1000 // bytes

// SelfServiceSettings says who may change their own account: everyone, members (all but guests), local
// (members who have never used single sign-on) or nobody.
type SelfServiceSettings struct {
	Rename         string `json:"rename" schema:"enum=everyone|members|local|nobody"` // change their username, which guests never may
	DeleteAccount  string `json:"delete_account" schema:"enum=everyone|members|local|nobody"`
	DeleteMessages string `json:"delete_messages" schema:"enum=everyone|members|local|nobody"` // together with the account
	MailDomains    string `json:"mail_domains"`                                                // of the addresses that people may add, separated by commas; empty: any

	ChooseName string `json:"choose_name,omitempty" schema:"enum=everyone|members|local|nobody"` // change their display name; the others get it from single sign-on
}

// Fields implements feature.Details.
func (s *SelfServiceSettings) Fields(string) []string {
	return []string{"rename", s.Rename, "delete account", s.DeleteAccount, "delete content", s.DeleteMessages, "mail domains", cmp.Or(s.MailDomains, "any"), "display name", cmp.Or(s.ChooseName, everyone)}
}

// SelfServiceChange lists the settings to change.
type SelfServiceChange struct {
	Rename         *string `json:"rename,omitempty" schema:"enum=everyone|members|local|nobody" flag:"rename" usage:"WHO may change their username"`
	DeleteAccount  *string `json:"delete_account,omitempty" schema:"enum=everyone|members|local|nobody" flag:"delete-account" usage:"WHO may delete their account"`
	DeleteMessages *string `json:"delete_messages,omitempty" schema:"enum=everyone|members|local|nobody" flag:"delete-content" usage:"WHO may delete all their messages with it"`
	MailDomains    *string `json:"mail_domains,omitempty" schema:"maxLength=1000" flag:"mail-domains" usage:"the DOMAINS of the addresses that people may add, separated by commas; empty allows any"`
	ChooseName     *string `json:"choose_name,omitempty" schema:"enum=everyone|members|local|nobody" flag:"display-name" usage:"WHO may change their display name; the others get it from single sign-on"`
}

func checkChange(input map[string]any) error {
	if len(input) == 0 {
		return errors.New("nothing to change: give --rename, --display-name, --delete-account, --delete-content or --mail-domains")
	}
	return nil
}

func showSettings(_ context.Context, c *feature.Call, _ feature.None) (SelfServiceSettings, error) {
	records, err := settings.List(c.Engine.Store(), engine.OfServer)
	if err != nil {
		return SelfServiceSettings{}, err
	}
	stored := map[string]string{}
	for _, r := range records {
		stored[r.Key] = r.Value
	}
	return SelfServiceSettings{
		Rename:         shownRule(stored[ruleRename]),
		DeleteAccount:  shownRule(stored[ruleDeleteAccount]),
		DeleteMessages: shownRule(stored[ruleDeleteMessages]),
		ChooseName:     shownRule(stored[ruleChooseName]),
		MailDomains:    stored[mailDomains],
	}, nil
}

// shownRule returns the word that describes a stored value for members and guests.
func shownRule(stored string) string {
	switch stored {
	case "", everyone, string(engine.ForAllButNewcomers):
		return everyone
	case "members", string(engine.ForMembers):
		return "members"
	case "local":
		return stored
	}
	return "nobody"
}

func changeSettings(ctx context.Context, c *feature.Call, in SelfServiceChange) (SelfServiceSettings, error) {
	err := c.Update(ctx, func(u *engine.Update) error {
		set := func(key string, typed *string, parse func(key, typed string) (string, error)) error {
			if typed == nil {
				return nil
			}
			value, err := parse(key, *typed)
			if err != nil {
				return err
			}
			return settings.Set(u, engine.OfServer, key, value)
		}
		return engine.FirstError(set(ruleRename, in.Rename, parseRule), set(ruleDeleteAccount, in.DeleteAccount, parseRule),
			set(ruleDeleteMessages, in.DeleteMessages, parseRule), set(mailDomains, in.MailDomains, parseDomains), set(ruleChooseName, in.ChooseName, parseRule))
	})
	if err != nil {
		return SelfServiceSettings{}, err
	}
	return showSettings(ctx, c, feature.None{})
}

func parseRule(key, typed string) (string, error) {
	if !slices.Contains([]string{everyone, "members", "local", "nobody"}, typed) {
		return "", feature.Invalid(key, "unknown", key+" must be everyone, members, local or nobody")
	}
	return typed, nil
}

func splitDomains(text string) []string { return strings.Fields(strings.ReplaceAll(text, ",", " ")) }

func parseDomains(key, typed string) (string, error) {
	if err := engine.CheckText(key, typed, 0, maxDomains); err != nil {
		return "", err
	}
	domains := splitDomains(typed)
	for i, domain := range domains {
		address, err := email.Parse("a@" + domain)
		if err != nil {
			return "", feature.Invalid(key, "malformed", "write whole domains, such as example.org,mail.example.org")
		}
		domains[i] = strings.TrimPrefix(address, "a@")
	}
	return strings.Join(domains, ","), nil
}

func allow(c *feature.Call, p engine.Permission) error {
	return c.Engine.May(c.Engine.Store(), c.Who, p)
}

// forbidden lists the permissions about their account that the caller lacks.
func forbidden(c *feature.Call) ([]string, error) {
	var names []string
	for _, p := range []engine.Permission{engine.PermitRename, engine.PermitDeleteAccount, engine.PermitDeleteMessages, engine.PermitChooseName} {
		permitted, err := c.Engine.Has(c.Engine.Store(), c.Who, p)
		if err != nil {
			return nil, err
		}
		if !permitted {
			names = append(names, string(p))
		}
	}
	return names, nil
}

func allowedDomains(in engine.Reader) ([]string, error) {
	text, _, err := settings.Get(in, engine.OfServer, mailDomains)
	return splitDomains(text), err
}

// allowAddress checks the domain of a new address. People may confirm any that an administrator has given them.
func allowAddress(in engine.Reader, user engine.ID, a email.Address) error {
	domains, err1 := allowedDomains(in)
	present, err2 := email.Of(in, user)
	_, domain, _ := strings.Cut(a.Address, "@")
	if err := engine.FirstError(err1, err2); err != nil || len(domains) == 0 || slices.Contains(domains, domain) || a.Address == present.Address {
		return err
	}
	return &engine.Error{Code: engine.CodeForbidden, Message: "use an address at " + strings.Join(domains, " or ")}
}
