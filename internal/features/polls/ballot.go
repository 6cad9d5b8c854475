package polls

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

const (
	maxOptions   = 10
	optionPrefix = "\n- "
)

// ballot is the question of a poll. web/src/features/polls/ballot.ts reads it alike.
type ballot struct {
	question string
	options  []string
	multiple bool
	version  string // differs if any of these does
	ask      *terms // nil for an ordinary poll
}

func (b ballot) lines() []string { return append([]string{b.question}, b.options...) }

var errNoPoll = &engine.Error{Code: engine.CodeNotFound, Message: "the message is neither a poll nor an ask"}

func ballotOf(m engine.Message) (ballot, error) {
	var data struct{ Klatch struct{ Poll string } }
	_ = json.Unmarshal(m.Data, &data) // any other data is no poll
	kind, lines := data.Klatch.Poll, strings.Split(m.Body, optionPrefix)
	if kind != "single" && kind != "multiple" || len(lines) < 3 || len(lines) > 1+maxOptions {
		return ballot{}, errNoPoll
	}
	return ballot{question: lines[0], options: lines[1:], multiple: kind == "multiple", version: versionOf(kind + m.Body)}, nil
}

// ballotIn is ballotOf for a message that may also be an ask.
func ballotIn(from engine.Reader, m engine.Message) (ballot, error) {
	t, isAsk, err := termsOf(from, m)
	if err != nil {
		return ballot{}, err
	}
	if isAsk {
		return t.ballot(m.Body), nil
	}
	return ballotOf(m)
}

func versionOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:8])
}

func ownerOf(m engine.Message) engine.RecordOwner {
	return engine.RecordOwner{Room: m.Room, Message: m.ID}
}
