package realtime

import (
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// auth is what a client of Socket.IO sends with CONNECT. When it reconnects, its library
// adds pid and offset. Every field accepts a string, because the Java client can send no
// other type.
type auth struct {
	Token  string `json:"token"`
	PID    string `json:"pid"`    // from the answer to its first CONNECT
	Offset string `json:"offset"` // the last argument of the last event, if it is a string

	// The options. Apps put their own data into auth too, perhaps since before klatch
	// took a name, so no value of an option may refuse a client.
	Recovery json.RawMessage `json:"recovery"`
	Markers  json.RawMessage `json:"markers"`
	Archived json.RawMessage `json:"archived"`
	Watch    json.RawMessage `json:"watch"`
}

// authOptions are the valid options of an auth.
type authOptions struct {
	// oneArgument is for clients that cannot recover, and whose handlers take one argument:
	// libraries for Python and Dart pass on each argument of an event.
	oneArgument   bool
	directMarkers bool
	archived      []engine.ID // nil for all
	watch         *engine.Watch
}

// options returns the valid options, and a reason for each of the others. A reason never
// contains the value, which may be an app's secret.
func (a *auth) options() (o authOptions, ignored []string) {
	for _, option := range []struct {
		value json.RawMessage
		set   func(json.RawMessage) error
		rule  string
	}{
		{a.Recovery, o.setRecovery, "recovery must be true or false"},
		{a.Markers, o.setMarkers, "markers must be all or direct"},
		{a.Archived, o.setArchived, "archived must be a string of up to 200 room ids, separated by commas"},
		{a.Watch, o.setWatch, "watch must be an object with the ids of up to 8 rooms, 8 members and 200 users, not their names"},
	} {
		if option.value == nil || string(option.value) == "null" {
			continue
		}
		if err := option.set(option.value); err != nil {
			ignored = append(ignored, option.rule)
		}
	}
	return o, ignored
}

// setRecovery takes true or false, with or without quotes.
func (o *authOptions) setRecovery(value json.RawMessage) error {
	on, err := strconv.ParseBool(strings.Trim(string(value), `"`))
	if err != nil {
		return err
	}
	o.oneArgument = !on
	return nil
}

func (o *authOptions) setMarkers(value json.RawMessage) (err error) {
	var text string
	if err := json.Unmarshal(value, &text); err != nil {
		return err
	}
	o.directMarkers, err = parseMarkers(text)
	return err
}

// setArchived takes the list of hello, separated by commas.
func (o *authOptions) setArchived(value json.RawMessage) (err error) {
	var text string
	if err := json.Unmarshal(value, &text); err != nil {
		return err
	}
	o.archived, err = parseArchived(strings.FieldsFunc(text, func(r rune) bool { return r == ',' }))
	return err
}

var errForeignWatch = errors.New("watch has none of klatch's fields")

// setWatch takes an object, or a string with its JSON. The object is empty, or has a field of watchList.
func (o *authOptions) setWatch(value json.RawMessage) error {
	var text string
	if json.Unmarshal(value, &text) == nil {
		value = []byte(text)
	}
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(value, &fields); err != nil {
		return err
	}
	has := func(name string) bool { return fields[name] != nil }
	known := slices.ContainsFunc([]string{"rooms", "members", "users", "slow_counts", "details", "watched_signals"}, has)
	if fields == nil || (len(fields) > 0 && !known) {
		return errForeignWatch
	}
	var list watchList
	if err := json.Unmarshal(value, &list); err != nil {
		return err
	}
	watch, err := list.parse()
	if err != nil {
		return err
	}
	o.watch = watch
	return nil
}

// logIgnored reports the reasons of auth.options, for a developer who meant one of them for klatch.
func (x *SocketIO) logIgnored(user engine.ID, reasons []string) {
	if len(reasons) == 0 {
		return
	}
	x.ignoredAuth.Do(func() {
		x.handler.config.Logger.Warn("a Socket.IO client's auth has fields that klatch ignores", "user", user, "fields", strings.Join(reasons, "; "))
	})
}
