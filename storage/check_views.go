package storage

import (
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// fromPosts are the kinds that other passes check. All others, including kinds that are added
// later, are compared with the scratch store.
var fromPosts = map[byte]bool{
	kindLog: true, kindPosition: true, kindMessage: true, kindEarly: true,
	kindNonce: true, kindMention: true, kindReply: true, kindLocal: true,
}

// checkViews compares everything that the scratch store has derived with what the store holds.
func (c *checkRun) checkViews() error {
	if err := c.checkLocal(); err != nil {
		return err
	}
	for kind := range 256 {
		if fromPosts[byte(kind)] || kind == 0xFF {
			continue
		}
		if err := c.checkKind(byte(kind)); err != nil {
			return err
		}
	}
	return nil
}

func (c *checkRun) checkKind(kind byte) error {
	if !c.logRead {
		_, err := c.each("views", []byte{kind}, func([]byte, []byte) error { return nil })
		return err
	}
	f := c.found
	b := keyComparison{
		only: func(k, _ []byte) {
			if kind != kindRecord || !c.isExpiredThreadMarker(k) {
				f.view(k, isMissing, "the log requires it")
			}
		},
		other:   func(k, _ []byte) { f.view(k, isExtra, "no event requires it") },
		differs: func(k, v, expected []byte) { f.view(k, isWrong, describe(k, v, expected)) },
	}
	lower, upper := bounds([]byte{kind})
	if err := b.open(c.scratch.s.db, span{lower, upper}); err != nil {
		return err
	}
	whole, err := c.each("views", []byte{kind}, func(k, v []byte) error { b.match(k, v); return nil })
	if cerr := b.close(whole && err == nil); err == nil {
		err = cerr
	}
	return err
}

// isExpiredThreadMarker reports whether a record is one that an erasure may have removed before the
// last of its events.
func (c *checkRun) isExpiredThreadMarker(raw []byte) bool {
	p, _, err := parseRecordKey(raw)
	thread, ok := engine.ParseThreadKey(p.Key)
	if err != nil || !ok || p.Type != engine.RecordThreadRead {
		return false
	}
	before, err := parseExpiry(getOf(c.at, idKey(kindExpiry, thread.Room)))
	return err == nil && thread.Message.Compare(before) < 0
}

// checkLocal checks those of the node's own values that the store itself needs.
func (c *checkRun) checkLocal() error {
	var format, origin bool
	whole, err := c.each("views", []byte{kindLocal}, func(raw, v []byte) error {
		switch name := string(raw[1 : len(raw)-1]); {
		case name == localFormat:
			n, err := parseCount(v)
			format = err == nil && knownFormat(n)
		case name == localOrigin:
			origin = len(v) == 8 && binary.BigEndian.Uint64(v) != 0
		}
		return nil
	})
	if err != nil || !whole {
		return err
	}
	if !format {
		c.found.add(CodeLocal, localFormat, false, "the store's format is missing or different")
	}
	if !origin {
		c.found.add(CodeLocal, localOrigin, false, "the node's id is missing or malformed")
	}
	return nil
}

// describe explains how a value differs. It shows values only if they are counts: others may
// be secrets.
func describe(raw, value, expected []byte) string {
	k, err := parseKey(raw)
	if err != nil {
		return ""
	}
	switch {
	case k.kind == kindAdmins || k.kind == kindMembers:
		return fmt.Sprintf("it says %s, and the log implies %s", countText(value), countText(expected))
	case k.kind == kindMessage && k.sub == subReactions:
		return fmt.Sprintf("it says %s, and the log implies %s", reactionText(value), reactionText(expected))
	}
	return "it differs from what the log implies"
}

func countText(b []byte) string {
	n, err := parseCount(b)
	if err != nil {
		return "no number"
	}
	return fmt.Sprint(n)
}

func reactionText(b []byte) string {
	list, err := parseReactions(b)
	if err != nil {
		return "no counts"
	}
	var out []string
	for _, r := range list[:min(len(list), 8)] {
		out = append(out, fmt.Sprintf("%s %d", r.emoji, r.count))
	}
	return strings.Join(out, ", ")
}
