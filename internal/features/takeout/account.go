package takeout

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/people"
	"github.com/klatch-chat/klatch/internal/features/polls"
	"github.com/klatch-chat/klatch/internal/features/providers"
)

// account is account.json.
type account struct {
	Profile     engine.Account        `json:"profile"`
	AvatarFile  *file                 `json:"avatar,omitempty"`
	Provider    accounts.ProviderLink `json:"identity_provider,omitzero"`
	Sessions    []session             `json:"sessions"`
	Memberships []membership          `json:"memberships"`
	Settings    map[string]any        `json:"settings,omitempty"` // by feature
}

type session struct {
	At      engine.Time `json:"at"`
	Expires engine.Time `json:"expires_at"`
	Agent   string      `json:"agent"`
}

type membership struct {
	Room room        `json:"room"`
	Role engine.Role `json:"role"`
}

func (e *export) account() (a *account, err error) {
	user := e.person.User
	a = &account{Sessions: []session{}}
	if a.Profile, err = accounts.Get(e.engine, engine.TheOperator, user); err != nil {
		return nil, err
	}
	a.Profile.Avatar = "" // a URL on the server
	if a.Provider, err = providers.ProviderLinkOf(e.engine, engine.TheOperator, user); err != nil {
		return nil, err
	}
	signIns, err := accounts.SessionsOf(e.engine, engine.TheOperator, user)
	if err != nil {
		return nil, err
	}
	for _, s := range signIns {
		a.Sessions = append(a.Sessions, session{s.At, s.Expires, s.Agent})
	}
	if a.Memberships, err = e.memberships(); err != nil {
		return nil, err
	}
	if !e.contents.Limited {
		a.Settings, err = e.settings()
	}
	return a, err
}

func (e *export) memberships() ([]membership, error) {
	list := []membership{}
	for after := (engine.ID{}); ; {
		if err := e.out.Pace(); err != nil {
			return nil, err
		}
		some, err := e.engine.Store().RoomsOf(e.person.User, after, engine.MaxPage)
		if err != nil {
			return nil, err
		}
		for _, m := range some {
			after = m.Room
			r, err := e.describe(m.Room)
			if err == nil {
				list = append(list, membership{r, m.Role})
			} else if !errors.Is(err, engine.ErrNotFound) {
				return nil, err
			}
		}
		if len(some) < engine.MaxPage {
			return list, nil
		}
	}
}

func (e *export) settings() (map[string]any, error) {
	users, rooms, err := people.BlockedBy(e.engine, e.person)
	if err != nil {
		return nil, err
	}
	names := []string{}
	for _, u := range users {
		names = append(names, u.Username)
	}
	all := map[string]any{"blocked": map[string]any{"users": names, "rooms": append([]engine.ID{}, rooms...)}}
	for _, f := range e.features {
		if f.PersonalData == nil {
			continue
		}
		data, err := f.PersonalData(e.ctx, e.engine, e.person.User)
		if err != nil {
			return nil, fmt.Errorf("export %s: %w", f.Summary, err)
		}
		all[f.Name] = data
	}
	return all, nil
}

// roomLabels returns the labels of the person's rooms by ID.
func (a *account) roomLabels() map[string]string {
	rooms := map[string]string{}
	for _, m := range a.Memberships {
		rooms[m.Room.ID.String()] = m.Room.Label
	}
	return rooms
}

// settingRows returns each value of the settings with the words that lead to it, except votes.
func (a *account) settingRows() (rows [][2]string) {
	rooms := a.roomLabels()
	var walk func(path string, v any)
	walk = func(path string, v any) {
		switch v := v.(type) {
		case nil:
		case map[string]any:
			for _, key := range slices.Sorted(maps.Keys(v)) {
				walk(path+" › "+strings.ReplaceAll(key, "_", " "), v[key])
			}
		case []any:
			for i, item := range v {
				walk(fmt.Sprintf("%s %d", path, i+1), item)
			}
		default:
			text := fmt.Sprint(v)
			rows = append(rows, [2]string{strings.TrimPrefix(path, " › "), cmp.Or(rooms[text], text)})
		}
	}
	var tree map[string]any
	text, _ := json.Marshal(a.Settings) // account.json has been written from it
	_ = json.Unmarshal(text, &tree)
	delete(tree, polls.Feature.Name)
	walk("", tree)
	return rows
}
