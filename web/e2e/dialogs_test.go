package e2e_test

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// editedDialog is a dialog, or a page of one, with fields. TestNoInputIsLost changes them, and leaves in every way.
type editedDialog struct {
	// sources names the declarations in src/features that render it, as FOLDER/NAME.
	sources string
	// steps open it, beginning in the room: see window.step.
	steps string
	// field is the name of one of its fields. The test changes the others of that form too.
	field string
}

var editedDialogs = map[string][]editedDialog{
	"chat": {
		{"rooms/MakeRoom", "Create a room", "title"},
		{"people/MessageSomeone", "New message", "users"},
		{"people/AddSomeone", "member list > Add people", "users"},
		{"polls/NewPoll", "More options > Create a poll", "question"},
		{"polls/EditPoll", "message Lunch?: Edit poll", "option1"},
		{"cards/Forward", "message hello: Forward", "comment"},
		{"timeline/JumpToDate", "Jump to date", "date"},
		{"moderation/ReportMessage", "message hello: Report message", "reason"},
		{"moderation/RemoveReactions", "message hello: Remove reactions", "emoji"},
		{"moderation/BanFromRoom", "Bob Kahn > Options for this person > Ban from room", "reason"},
		{"moderation/BanAndDelete", "Bob Kahn > Options for this person > Ban and delete messages", "reason"},
		{"sidebar/CategoryMenu", "room menu > Move to category > New category", "name"},
		{"sidebar/Categories", "room menu > Move to category > Edit categories > Rename Drinks", "name"},
		{"later/RemindMe", "message hello: Remind me", "body"},
		{"later/SendLater", "More options > Send later", "body"},
		{"later/EditScheduled", "Later > Edit", "body"},
	},
	"settings": {
		{"rooms/RoomSettings rooms/General", "Room settings", "private"},
		{"notifications/RoomNotifications", "Room settings > Notifications", "muted"},
		{"rooms/Person", "Room settings > Members", "room_role"},
		{"moderation/RoomRules", "Room settings > Permissions", "members_manage"},
		{"retention/RoomRetention", "Room settings > Advanced", "keep_s"},
		{"publish/Publication", "Room settings > Publishing", "earlier"},
		{"rooms/Delete", "Room settings > Advanced", "confirm"},
		{"rooms/askSuccessor", "Room settings > Leave room", "successor"},
		{"settings/Settings settings/ProfileSettings", "Settings", "status"},
		{"notifications/NotificationSettings", "Settings > Notifications", "quiet"},
		{"settings/Appearance", "Settings > Appearance", "language"},
		{"settings/Username", "Settings > Account", "username"},
		{"settings/Email", "Settings > Account", "email"},
		{"settings/Password", "Settings > Account", "password"},
		{"settings/DeleteAccount", "Settings > Account > Delete my account", "confirm"},
		{"settings/Factors auth/AddFactor", "Settings > Account > Add a second factor", "code"},
		{"auth/withProof auth/Prove", "Settings > Account > old session > Add a second factor > prompt", "current_password"},
	},
	"administration": {
		{"admin/askRole", "#people > Manage Bob Kahn > Change role", "role"},
		{"admin/askEmail", "#people > Manage Bob Kahn > E-mail address", "email"},
		{"admin/banUser", "#people > Manage Bob Kahn > Ban", "reason"},
		{"admin/banNetwork", "#bans > Ban a network", "network"},
		{"admin/deleteAccount", "#people > Manage Bob Kahn > Delete account", "delete_messages"},
		{"admin/askRecovery", "#people > Manage Bob Kahn > Recover account", "email"},
		{"admin/askInvitation", "#people > Invite people", "note"},
		{"admin/askGroup", "#groups > Create group", "name"},
		{"admin/askClaim", "#groups > Manage @design > Provider’s claim", "claim"},
		{"admin/showRooms", "#groups > Manage @design > Attached rooms > Attach a room", "room"},
		{"admin/addTo", "#groups > Add people: @design", "users"},
		{"admin/showMembers", "#rooms > Manage coffee > Members", "room_role"},
		{"admin/askRules", "#rooms > Manage coffee > Posting rules", "announcement"},
		{"admin/askDefault", "#rooms > Manage coffee > Make default", "existing"},
		{"admin/roomRetention", "#rooms > Manage coffee > Retention", "keep_s"},
		{"admin/askHold", "#rooms > Manage coffee > Put on hold", "reason"},
		{"admin/publication", "#rooms > Manage coffee > Publishing", "earlier"},
		{"admin/askPersonHold", "#people > Manage Bob Kahn > Put on hold", "case"},
		{"admin/askTranscript", "#people > Manage Bob Kahn > Download transcript", "until"},
		{"admin/askWait", "#newcomers > Change wait", "wait_s"},
		{"admin/askBot", "#bots > Create a bot", "username"},
		{"admin/askToken", "#bots > Manage robot > Create token", "label"},
		{"admin/askIncoming", "#webhooks > Add incoming webhook", "label"},
		{"admin/askOutgoing", "#webhooks > Add outgoing webhook", "url"},
		{"admin/editOutgoing", "#webhooks > Manage WEBHOOK > Edit", "url"},
		{"admin/askName", "#emoji > upload", "name"},
		{"admin/Retention", "#retention", "keep_s"},
		{"admin/Permissions", "#permissions", "upload"},
		{"admin/Settings", "#settings", "contact"},
	},
}

// otherDialogs has the remaining declarations, by why the test does not open them.
var otherDialogs = map[string]string{
	"no fields": `admin/reveal admin/showPeople admin/showMenu admin/showPlaced admin/sessions auth/showRecoveryCodes calls/WhoIsIn files/Lightbox
		people/Person pins/PinsDialog pins/showPins polls/Voters references/GroupMembers rooms/ArchiveRoom settings/setUp settings/FactorsDialog timeline/Sheet
		asks/AskCard asks/AnswersDialog polls/VotersDialog polls/ReactorsDialog polls/showReactors`,
	"only a search":               `emoji/EmojiPicker people/Directory rooms/BrowseRooms rooms/Switcher`,
	"shared by the dialogs above": `admin/show admin/ask admin/edit later/TimeDialog moderation/Ask people/PeopleDialog people/RoleForm retention/RetentionForm`,
	"keeps a draft":               `composer/Composer composer/Editor`,
	"a step of signing in":        `auth/Step auth/secondStep auth/AcceptInvitation auth/SignIn auth/SignInAgain auth/Register auth/NewPassword oauth/Choices setup/Name setup/Invite`,
	"needs another permission":    `settings/OwnInvitations`,
	"needs newcomers":             `admin/askPurge admin/askTrust`,
	"needs an identity provider":  `settings/ProviderLink`,
	"needs a call in LiveKit":     `calls/CallDialog calls/DeviceSettings calls/Participants`,
}

// TestEveryDialogIsKnown fails when the sources have a dialog or a form that the lists above lack.
func TestEveryDialogIsKnown(t *testing.T) {
	var known []string
	for _, names := range otherDialogs {
		known = append(known, strings.Fields(names)...)
	}
	for _, dialogs := range editedDialogs {
		for _, d := range dialogs {
			known = append(known, strings.Fields(d.sources)...)
		}
	}
	found := dialogSources(t)
	for _, name := range found {
		if !slices.Contains(known, name) {
			t.Errorf("%s has a dialog or a form: add it to editedDialogs, or to otherDialogs if it has no input to lose", name)
		}
	}
	for _, name := range known {
		if !slices.Contains(found, name) {
			t.Errorf("%s has no dialog or form any more", name)
		}
	}
}

func dialogSources(t *testing.T) (names []string) {
	declaration := regexp.MustCompile(`^(?:export )?(?:async )?(?:function|const|class) (\w+)`)
	dialog := regexp.MustCompile(`<(\w*Dialog|dialog|Popover|Ask|\w*Form|form)\b|\bprompt[(<]`)
	adminDialog := regexp.MustCompile(`[ (](ask|edit|show)\(`)
	features := os.DirFS("../src/features")
	check(t, fs.WalkDir(features, ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.Contains(path, ".ts") {
			return err
		}
		source, err := fs.ReadFile(features, path)
		folder, name, _ := strings.Cut(path, "/")
		for line := range strings.Lines(string(source)) {
			if m := declaration.FindStringSubmatch(line); m != nil {
				name = m[1]
			}
			if dialog.MatchString(line) || folder == "admin" && adminDialog.MatchString(line) {
				names = append(names, folder+"/"+name)
			}
		}
		return err
	}))
	return slices.Compact(names)
}
