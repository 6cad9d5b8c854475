package engine

import (
	"context"
	"encoding/hex"
	"fmt"
	"strings"
)

// The community is the server as its people know it: a name, a logo and a few rules. Each setting is a
// record of the server, so that two administrators can change different ones at once.
//
// The logo and custom emoji are images without a user or room. Each is stored as the avatar of an ID
// that is derived from its name, so that files, replication, backups and exports need to know nothing
// new, and released versions keep them too. A record beside it lists the image and notifies sessions.

// RecordSetting is the type of the records of the community's settings.
const RecordSetting = "server.setting"

var settings = RecordType[string]{Name: RecordSetting}

// The keys of the settings. One that has its default has no record.
const (
	settingName            = "name"
	settingContact         = "contact"
	settingLogo            = "logo" // the version of the image
	settingCreateRooms     = "create_rooms"
	settingMentionEveryone = "mention_everyone"
)

const (
	maxCommunityName = 60  // characters
	maxContact       = 200 // characters
	allowEveryone    = "everyone"
)

// CommunityProfile is what everybody may know about the community, also before signing in.
type CommunityProfile struct {
	Name    string `json:"name,omitempty" schema:"minLength=1,maxLength=60"`
	Logo    string `json:"logo,omitempty"`                                       // the URL of a square PNG, relative to the server's; it changes with the image
	Contact string `json:"contact,omitempty" schema:"minLength=1,maxLength=200"` // plain text on how to reach an administrator
	// Registration says who may create an account: everybody, people with an invitation, or nobody.
	Registration string `json:"registration" schema:"enum=open|invite|closed"`
}

// CommunitySettings is the community as administrators see it.
type CommunitySettings struct {
	CommunityProfile
	CreateRooms string `json:"create_rooms" schema:"enum=everyone|admins"` // who may create rooms that are not direct
	// MentionEveryone says whose @room notifies a room that is not direct. Administrators and bots count as moderators.
	MentionEveryone string `json:"mention_everyone" schema:"enum=everyone|moderators"`
}

// CommunityChange lists the settings to change. An empty name or contact removes it.
type CommunityChange struct {
	Name            *string `json:"name,omitempty" schema:"maxLength=60"`
	Contact         *string `json:"contact,omitempty" schema:"maxLength=200"`
	CreateRooms     *string `json:"create_rooms,omitempty" schema:"enum=everyone|admins"`
	MentionEveryone *string `json:"mention_everyone,omitempty" schema:"enum=everyone|moderators"`
}

func (e *Engine) setting(key string) (string, error) {
	value, _, err := settings.get(e.store, ID{}, key)
	return value, err
}

// Community returns the community's settings. It checks no rights: all but CommunityProfile is for
// administrators.
func (e *Engine) Community() (c CommunitySettings, err error) {
	c.Registration, c.CreateRooms, c.MentionEveryone = string(e.Registration()), allowEveryone, allowEveryone
	for key, field := range map[string]*string{
		settingName: &c.Name, settingContact: &c.Contact, settingLogo: &c.Logo,
		settingCreateRooms: &c.CreateRooms, settingMentionEveryone: &c.MentionEveryone,
	} {
		value, err := e.setting(key)
		if err != nil {
			return c, err
		}
		if value != "" {
			*field = value
		}
	}
	if c.Logo != "" {
		c.Logo = "api/v1/community/logo?v=" + c.Logo
	}
	return c, nil
}

// ChangeCommunity changes settings of the community.
func (e *Engine) ChangeCommunity(ctx context.Context, who *Identity, c CommunityChange) (Receipt, error) {
	if err := e.administers(who); err != nil {
		return Receipt{}, err
	}
	var changes [][2]string
	for _, s := range []struct {
		key   string
		value *string
		limit int    // of a text
		only  string // of a rule: its value other than the default
	}{
		{settingName, c.Name, maxCommunityName, ""}, {settingContact, c.Contact, maxContact, ""},
		{settingCreateRooms, c.CreateRooms, 0, "admins"}, {settingMentionEveryone, c.MentionEveryone, 0, "moderators"},
	} {
		if s.value == nil {
			continue
		}
		value := strings.Join(strings.Fields(*s.value), " ")
		switch {
		case s.only != "" && value == allowEveryone:
			value = ""
		case s.only != "" && value != s.only:
			return Receipt{}, invalidField(s.key, "unknown", fmt.Sprintf("%s must be %s or %s", s.key, allowEveryone, s.only))
		}
		if err := checkText(s.key, value, 0, max(s.limit, len(s.only))); err != nil {
			return Receipt{}, err
		}
		changes = append(changes, [2]string{s.key, value})
	}
	return e.manage(ctx, who, writeOverhead+maxRecordValue, func(b *batch) error {
		for _, c := range changes {
			if err := b.setText(settings, c[0], c[1]); err != nil {
				return err
			}
		}
		return nil
	})
}

// setText sets a record of the server, or removes it if value is empty. It writes nothing if the record
// has that value.
func (b *batch) setText(t RecordType[string], key, value string) error {
	old, _, err := t.get(b.tx, ID{}, key)
	switch {
	case err != nil || old == value:
		return err
	case value == "":
		return t.remove(b, ofServer, key)
	}
	return t.set(b, ofServer, key, value)
}

// SetLogo sets the community's logo, or removes it if its hash is zero.
func (e *Engine) SetLogo(ctx context.Context, who *Identity, image StoredFile) (Receipt, error) {
	return e.setImage(ctx, who, settings, settingLogo, image, func(*batch) error { return nil })
}

// Logo returns the community's logo. Without one the error matches ErrNotFound.
func (e *Engine) Logo() (FileHash, error) { return e.AvatarOf(imageOwner(settings, settingLogo)) }

func imageOwner(t RecordType[string], key string) ID { return DerivedID("image", t.Name+"/"+key) }

// setImage sets or removes an image of the server, and the record with its version.
func (e *Engine) setImage(ctx context.Context, who *Identity, t RecordType[string], key string, image StoredFile, check func(*batch) error) (Receipt, error) {
	err := e.administers(who)
	level, version := DurableMajority, ""
	if err == nil && !image.Hash.IsZero() {
		level, err = e.secure([]StoredFile{image})
		version = hex.EncodeToString(image.Hash[:6])
	}
	if err != nil {
		return Receipt{}, err
	}
	receipt, err := e.manage(ctx, who, writeOverhead, func(b *batch) error {
		old, _, err := t.get(b.tx, ID{}, key)
		if err = firstError(err, check(b)); err != nil || old == version {
			return err
		}
		if err := b.append(&Event{Kind: KindAvatarSet, User: imageOwner(t, key), Payload: &AvatarSet{image.Hash, image.Size, who.User}}); err != nil {
			return err
		}
		return b.setText(t, key, version)
	})
	return receipt.atMost(level), err
}

// ServerNotice says that something has changed which all users may read, without its new value.
type ServerNotice struct {
	Type string `json:"type"` // community_changed or emoji_changed
}

// LastBackup is the newest backup that any node has reported.
type LastBackup struct {
	At   Time   `json:"at"`
	Node string `json:"node"`
}

var lastBackup = RecordType[LastBackup]{Name: "server.backup"}

// NoteBackup records that a backup of this node is complete.
func (e *Engine) NoteBackup(ctx context.Context) (Receipt, error) {
	return e.write(ctx, func(b *batch) error {
		return lastBackup.set(b, ofServer, "", LastBackup{Time(e.now().UnixMilli()), e.store.Origin().String()})
	})
}

// LastBackup returns what NoteBackup has recorded last; nil if nothing.
func (e *Engine) LastBackup() (*LastBackup, error) {
	last, found, err := lastBackup.get(e.store, ID{}, "")
	if !found {
		return nil, err
	}
	return &last, nil
}
