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
}

func (b ballot) lines() []string { return append([]string{b.question}, b.options...) }

var errNoPoll = &engine.Error{Code: engine.CodeNotFound, Message: "the message is not a poll"}

func ballotOf(m engine.Message) (ballot, error) {
	var data struct{ Klatch struct{ Poll string } }
	_ = json.Unmarshal(m.Data, &data) // any other data is no poll
	kind, lines := data.Klatch.Poll, strings.Split(m.Body, optionPrefix)
	if kind != "single" && kind != "multiple" || len(lines) < 3 || len(lines) > 1+maxOptions {
		return ballot{}, errNoPoll
	}
	sum := sha256.Sum256([]byte(kind + m.Body))
	return ballot{lines[0], lines[1:], kind == "multiple", hex.EncodeToString(sum[:8])}, nil
}
