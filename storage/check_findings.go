package storage

import (
	"fmt"
	"sync"
)

// Code names a sort of damage. Codes are for scripts, and do not change. The code of a damaged
// view is the word for its key (kindNames) followed by one of
//
//	_missing   the log requires the entry, and it does not exist
//	_extra     the entry exists, and nothing in the log requires it
//	_wrong     its value is not the one derived from the log
type Code string

// The codes that are not about views.
const (
	CodeTableDamaged  Code = "table_damaged"       // a file of the store has a wrong checksum, or is cut off
	CodeTableMissing  Code = "table_missing"       // a file of the store does not exist
	CodeUnreadable    Code = "unreadable"          // reading stopped at a key: checks that need the keys after it did not run
	CodeKeyMalformed  Code = "key_malformed"       // a key that this version cannot parse
	CodeLogGap        Code = "log_gap"             // I2: events are missing
	CodeLogMalformed  Code = "log_entry_malformed" // a log entry cannot be read, or belongs to another event
	CodeLogOrder      Code = "log_order"           // I2: an event is not later than the one before it
	CodeLogDangling   Code = "log_dangling"        // the log points to a message that does not exist
	CodePostUnlogged  Code = "post_unlogged"       // no log entry points to the message
	CodePostMalformed Code = "post_malformed"      // a message that cannot be read
	CodeImportCut     Code = "import_cut"          // an import was interrupted, and the rest of its events is missing
	CodeSearch        Code = "search_index_wrong"  // the search index is malformed, or has other messages than the log
	CodeLocal         Code = "local_malformed"     // the node's identity or format cannot be read
)

// kindNames are the words for the kinds of keys, in codes and in reports. A test fails for a kind
// without one, so that every kind of key is checked.
var kindNames = map[byte]string{
	kindReaction:       "reaction",
	kindLatest:         "latest_sign_in",
	kindEarly:          "early",
	kindMemberReg:      "member",
	kindNonce:          "nonce",
	kindInvite:         "invite",
	kindSignIn:         "sign_in",
	kindName:           "name",
	kindLog:            "log",
	kindMessage:        "message",
	kindMention:        "mention",
	kindNodeKey:        "node_key",
	kindPosition:       "position",
	kindAdmins:         "admin_count",
	kindRoom:           "room",
	kindMembers:        "member_count",
	kindToken:          "revocation",
	kindUser:           "user",
	kindMarker:         "marker",
	kindPublic:         "public_room",
	kindLocal:          "local",
	kindUnknown:        "unknown_event",
	kindRoomMember:     "room_member",
	kindUserRoom:       "user_room",
	kindReply:          "reply",
	kindUserBan:        "user_ban",
	kindNetBan:         "network_ban",
	kindInvitation:     "invitation",
	kindBlock:          "block",
	kindDefault:        "default_room",
	kindExpiry:         "expiry",
	kindInviteUses:     "invite_uses",
	kindFiles:          "message_files",
	kindNameHistory:    "name_history",
	kindRecord:         "record",
	kindFileBytes:      "file_bytes",
	kindDisabledAdmins: "disabled_admin_count",
}

// partNames are the words for the parts of a message.
var partNames = [...]string{subPost: "post", subEdit: "edit", subDeleted: "deletion", subReactions: "reaction_count", subHidden: "hidden"}

const (
	isMissing = "_missing"
	isExtra   = "_extra"
	isWrong   = "_wrong"
)

func viewCode(k *key, how string) Code {
	if k.kind == kindMessage {
		return Code(partNames[k.sub] + how)
	}
	return Code(kindNames[k.kind] + how)
}

// Finding is one piece of damage.
type Finding struct {
	Code     Code   `json:"code"`
	Key      string `json:"key"` // as Dump writes it, or the name of a file
	What     string `json:"what"`
	Mendable bool   `json:"mendable"` // Rebuild repairs it without any loss
}

// findings collects what a check finds. It counts all findings, and lists the first ones.
type findings struct {
	limit int

	mu         sync.Mutex
	list       []Finding
	counts     map[Code]uint64
	unmendable uint64
}

func newFindings(limit int) *findings {
	return &findings{limit: limit, list: []Finding{}, counts: map[Code]uint64{}}
}

func (f *findings) add(code Code, key string, mendable bool, format string, args ...any) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.counts[code]++
	if !mendable {
		f.unmendable++
	}
	if len(f.list) < f.limit {
		f.list = append(f.list, Finding{code, key, fmt.Sprintf(format, args...), mendable})
	}
}

// view adds a finding about a view. A rebuild repairs all of them.
func (f *findings) view(raw []byte, how, what string) {
	k, err := parseKey(raw)
	if err != nil {
		f.malformed(raw)
		return
	}
	f.add(viewCode(&k, how), k.String(), true, "%s", what)
}

func (f *findings) malformed(raw []byte) {
	f.add(CodeKeyMalformed, fmt.Sprintf("%x", raw[:min(len(raw), 64)]), true, "no key of this version has this form")
}
