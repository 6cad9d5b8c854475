package engine

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// The policy is one table that says who may do what on this server. Each row is a Permission, and names the
// least rank that has it. May is the only check. Roles in a room (permissions.go) apply in addition, and the
// routes below /admin do not ask the table.
//
// Each row is a record of the server, so changes to different rows on two nodes merge. A row with its default
// has no record. The rows that v0.7.0 knows keep its record types, keys and words. It reads any other word as
// its strictest value, and this version reads an unknown word as nobody.
//
// App mode and Config.AppDisable raise some rows to administrators. They change no record.
//
// Rejected: one record for the whole table, of which one node's change would overwrite another's. New records
// beside those of v0.7.0, which would disagree after a change on a node of that version.

// Permission is a row of the policy.
type Permission string

// The permissions.
const (
	PermitCreateRooms Permission = "create_rooms"
	PermitInvite      Permission = "invite"      // create invitations to the server
	PermitAddMembers  Permission = "add_members" // to a room, if the caller's role in it permits that too
	PermitUpload      Permission = "upload"      // files for messages; not avatars
	PermitStartDirect Permission = "start_direct"
	PermitNotifyMany  Permission = "notify_many" // see MentionLimit
	PermitSendUrgent  Permission = "send_urgent" // ask for an answer with a message that repeats
	PermitEditOwn     Permission = "edit_own"
	PermitDeleteOwn   Permission = "delete_own"

	PermitRename         Permission = "rename"      // change one's username
	PermitChooseName     Permission = "choose_name" // change one's display name
	PermitDeleteAccount  Permission = "delete_account"
	PermitDeleteMessages Permission = "delete_messages" // all of them, together with the account
)

// LeastRank is the value of a row: the name of a Rank, nobody, or one of two sets that the ladder lacks.
type LeastRank string

// The values of a row.
const (
	ForGuests LeastRank = "guest"
	// ForAllButNewcomers admits guests, because somebody has invited them in person.
	ForAllButNewcomers LeastRank = "except_newcomers"
	ForNewcomers       LeastRank = "newcomer"
	ForMembers         LeastRank = "member"
	// ForLocal admits all but guests, unless they have ever used single sign-on.
	ForLocal      LeastRank = "local"
	ForModerators LeastRank = "moderator"
	ForAdmins     LeastRank = "admin"
	ForNobody     LeastRank = "nobody"
)

// Admits reports whether a rank is enough. ForLocal has a further condition.
func (l LeastRank) Admits(r Rank) bool {
	switch l {
	case ForGuests:
		return true
	case ForAllButNewcomers:
		return r != RankNewcomer
	case ForNewcomers, ForLocal:
		return r >= RankNewcomer
	case ForMembers:
		return r >= RankMember
	case ForModerators:
		return r >= RankModerator
	case ForAdmins:
		return r >= RankAdmin
	}
	return false
}

// RecordSelfService is the type of the records that say what people may change about their own accounts.
const RecordSelfService = "server.self-service"

// SelfService holds the rows about one's own account. Package selfservice keeps one more setting there.
var SelfService = RecordType[string]{Name: RecordSelfService, Owner: lifecycle.Server}

// policyRow declares a permission.
type policyRow struct {
	permission Permission
	action     string // completes "guests cannot"
	initial    LeastRank
	choices    []LeastRank

	records  RecordType[string]
	key      string
	released map[LeastRank]string // the words that v0.7.0 stores

	backendOnly bool   // app mode reserves it for administrators
	appDisable  string // the word of Config.AppDisable that does so
}

var (
	fromGuests    = []LeastRank{ForGuests, ForAllButNewcomers, ForNewcomers, ForMembers, ForModerators, ForAdmins, ForNobody}
	fromNewcomers = []LeastRank{ForNewcomers, ForMembers, ForModerators, ForAdmins, ForNobody}
	fromMembers   = []LeastRank{ForMembers, ForModerators, ForAdmins, ForNobody}

	accountChoices = []LeastRank{ForGuests, ForAllButNewcomers, ForNewcomers, ForLocal, ForMembers, ForModerators, ForAdmins, ForNobody}
	accountWords   = map[LeastRank]string{ForGuests: "everyone", ForNewcomers: "members"}
)

var policy = []policyRow{{
	permission: PermitCreateRooms, action: "create rooms", initial: ForMembers, choices: fromNewcomers,
	records: Settings, key: "create_rooms", released: map[LeastRank]string{ForAdmins: "admins"}, backendOnly: true,
}, {
	permission: PermitInvite, action: "invite people", initial: ForAdmins, choices: fromMembers,
	records: Settings, key: "invite", backendOnly: true,
}, {
	permission: PermitAddMembers, action: "add people to rooms", initial: ForMembers, choices: fromNewcomers,
	records: Settings, key: "add_members", backendOnly: true,
}, {
	permission: PermitUpload, action: "upload files", initial: ForGuests, choices: fromGuests,
	records: Settings, key: "upload",
}, {
	permission: PermitStartDirect, action: "start direct rooms", initial: ForAllButNewcomers, choices: fromGuests,
	records: Settings, key: "start_direct", appDisable: "direct-rooms",
}, {
	permission: PermitNotifyMany, action: "notify many people", initial: ForAllButNewcomers, choices: fromGuests,
	records: Settings, key: "mention_everyone", released: map[LeastRank]string{ForModerators: "moderators"},
}, {
	permission: PermitSendUrgent, action: "send urgent messages", initial: ForMembers, choices: fromMembers,
	records: Settings, key: "send_urgent", backendOnly: true,
}, {
	permission: PermitEditOwn, action: "edit messages", initial: ForGuests, choices: fromGuests,
	records: Settings, key: "edit_own", appDisable: "edits",
}, {
	permission: PermitDeleteOwn, action: "delete messages", initial: ForGuests, choices: fromGuests,
	records: Settings, key: "delete_own", appDisable: "deletions",
}, {
	// Not for guests: a conflict would tell them which names exist.
	permission: PermitRename, action: "change their username", initial: ForNewcomers, choices: accountChoices[2:],
	records: SelfService, key: "rename", released: accountWords,
}, {
	permission: PermitChooseName, action: "change their display name", initial: ForGuests, choices: accountChoices,
	records: SelfService, key: "choose_name", released: accountWords,
}, {
	permission: PermitDeleteAccount, action: "delete their account", initial: ForGuests, choices: accountChoices,
	records: SelfService, key: "delete_account", released: accountWords,
}, {
	permission: PermitDeleteMessages, action: "delete all their messages", initial: ForGuests, choices: accountChoices,
	records: SelfService, key: "delete_messages", released: accountWords,
}}

func rowOf(p Permission) (*policyRow, error) {
	for i := range policy {
		if policy[i].permission == p {
			return &policy[i], nil
		}
	}
	return nil, InvalidField("permission", "unknown", "the permission must be one of "+joinWords(Permissions()))
}

// stored returns the value that administrators have chosen.
func (row *policyRow) stored(in Reader) (LeastRank, error) {
	word, _, err := row.records.GetOf(in, ID{}, row.key)
	if err != nil {
		return "", err
	}
	if word == "" {
		return row.initial, nil
	}
	least := LeastRank(word)
	for value, released := range row.released {
		if released == word {
			least = value
		}
	}
	switch {
	case slices.Contains(row.choices, least):
		return least, nil
	case least == ForGuests: // v0.7.0 stores it for the username too
		return row.choices[0], nil
	}
	return ForNobody, nil
}

// The values of PermissionRule.RaisedBy.
const (
	raisedByAppMode    = "app_mode"
	raisedByAppDisable = "app_disable"
)

// raisedBy returns the setting of this node that reserves a row for administrators, or "".
func (e *Engine) raisedBy(row *policyRow) string {
	switch {
	case !e.AppMode():
		return ""
	case row.backendOnly:
		return raisedByAppMode
	case slices.Contains(e.cfg.AppDisable, row.appDisable):
		return raisedByAppDisable
	}
	return ""
}

// leastRank returns the value of a row that is in force.
func (e *Engine) leastRank(in Reader, row *policyRow) (LeastRank, error) {
	least, err := row.stored(in)
	if err != nil {
		return "", err
	}
	if least != ForNobody && e.raisedBy(row) != "" {
		return ForAdmins, nil
	}
	return least, nil
}

// PermissionRule is a row of the table of who may do what.
type PermissionRule struct {
	Permission Permission  `json:"permission"`
	LeastRank  LeastRank   `json:"least_rank"` // the value in force
	Default    LeastRank   `json:"default"`
	Choices    []LeastRank `json:"choices"` // the values that can be set
	// RaisedBy is set if app mode, or this node's --app-disable, reserves the permission for administrators.
	RaisedBy string `json:"raised_by,omitempty" schema:"enum=app_mode|app_disable"`
}

// Permissions lists the rows of the policy.
func Permissions() []Permission {
	all := make([]Permission, len(policy))
	for i := range policy {
		all[i] = policy[i].permission
	}
	return all
}

// ChosenRank returns the value of a row that administrators have chosen, even if app mode raises it.
func ChosenRank(in Reader, p Permission) (LeastRank, error) {
	row, err := rowOf(p)
	if err != nil {
		return "", err
	}
	return row.stored(in)
}

// RuleOf returns a row of the policy.
func (e *Engine) RuleOf(in Reader, p Permission) (PermissionRule, error) {
	row, err := rowOf(p)
	if err != nil {
		return PermissionRule{}, err
	}
	least, err := e.leastRank(in, row)
	if err != nil {
		return PermissionRule{}, err
	}
	return PermissionRule{Permission: p, LeastRank: least, Default: row.initial, Choices: row.choices, RaisedBy: e.raisedBy(row)}, nil
}

// SetPermission changes a row of the policy. The caller checks rights. It writes nothing if it refuses the value.
func (b *Batch) SetPermission(p Permission, least LeastRank) error {
	row, err := rowOf(p)
	if err != nil {
		return err
	}
	if !slices.Contains(row.choices, least) {
		return InvalidField("least_rank", "unknown", fmt.Sprintf("the rank for %s must be one of %s", p, joinWords(row.choices)))
	}
	stored, err := row.stored(b.Tx)
	if err != nil || stored == least {
		return err
	}
	if least == row.initial {
		return row.records.RemoveIn(b, OfServer, row.key)
	}
	return row.records.SetIn(b, OfServer, row.key, cmp.Or(row.released[least], string(least)))
}

func joinWords[T ~string](list []T) string {
	words := make([]string, len(list))
	for i, word := range list {
		words[i] = string(word)
	}
	return strings.Join(words, ", ")
}
