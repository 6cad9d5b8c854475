package polls

import (
	"cmp"
	"encoding/json/v2"
	"errors"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// Answer is one answer to an ask, as transcripts and webhooks show it.
type Answer struct {
	User        engine.ID
	Name        string // Acknowledged, Approved or Declined
	At          engine.Time
	WithdrawnAt engine.Time
	Void        bool // it was given to another text than the present one
}

func (t *terms) shown(key string, a answer, version string) Answer {
	return Answer{User: userOfAnswer(key), Name: t.answerName(a.Option), At: a.At, WithdrawnAt: a.WithdrawnAt, Void: a.Version != version}
}

// AskHistory is every answer that an ask has received.
type AskHistory struct {
	Kind    string
	Need    string
	Asked   int
	Answers []Answer // oldest first
}

func (t *terms) history(body string, all []engine.Record[answer]) *AskHistory {
	h := &AskHistory{Kind: t.Kind, Need: t.Need, Asked: t.Asked}
	version := AskVersion(body)
	for _, r := range all {
		h.Answers = append(h.Answers, t.shown(r.Key, r.Value, version))
	}
	slices.SortFunc(h.Answers, func(a, b Answer) int {
		return cmp.Or(cmp.Compare(a.At, b.At), a.User.Compare(b.User), cmp.Compare(a.Name, b.Name))
	})
	return h
}

// HistoryOf returns the history of a message; nil if it is no ask. It checks no rights.
func HistoryOf(e *engine.Engine, m engine.Message) (*AskHistory, error) {
	t, isAsk, err := termsOf(e.Store(), m)
	if err != nil || !isAsk {
		return nil, err
	}
	all, err := readAnswers(e.Store(), ownerOf(m), "")
	if err != nil {
		return nil, err
	}
	return t.history(m.Body, all), nil
}

// HistoryOfCopy is HistoryOf for a message that has expired, with the answers that a hold has kept.
func HistoryOfCopy(kept *engine.CopiedContent) (*AskHistory, error) {
	text, isAsk := kept.Records[askTerms.Name][""]
	if !isAsk {
		return nil, nil
	}
	var t terms
	if err := json.Unmarshal([]byte(text), &t); err != nil {
		return nil, err
	}
	var all []engine.Record[answer]
	for key, value := range kept.Records[answers.Name] {
		r := engine.Record[answer]{Key: key}
		if err := json.Unmarshal([]byte(value), &r.Value); err != nil {
			return nil, err
		}
		all = append(all, r)
	}
	return t.history(kept.Body, all), nil
}

// LooksLikeAsk reports whether a message's data asks for an answer.
func LooksLikeAsk(m engine.Message) bool { return askIn(string(m.Data)) != "" }

// Answerer returns the user whose answer an event stores or withdraws; zero for any other record.
func Answerer(p *engine.RecordSet) (user engine.ID, withdrawn bool) {
	if p.Type != answers.Name {
		return engine.ID{}, false
	}
	a, _, err := answers.Decode(nil, p)
	if err != nil {
		return engine.ID{}, false
	}
	return userOfAnswer(p.Key), a.WithdrawnAt != 0
}

var errTermsMissing = errors.New("the ask of an answer has not arrived from the node that stored it")

// AnswerIn returns the answer in a record of Answerer, and the present state of its ask.
func AnswerIn(e *engine.Engine, m engine.Message, p *engine.RecordSet) (Answer, Ask, error) {
	state, err := AskOf(e, m)
	if err != nil {
		return Answer{}, Ask{}, err
	}
	if state == nil {
		return Answer{}, Ask{}, errTermsMissing
	}
	a, _, err := answers.Decode(e.Store(), p)
	if err != nil {
		return Answer{}, Ask{}, err
	}
	return state.terms.shown(p.Key, a, AskVersion(m.Body)), state.Summary(), nil
}
