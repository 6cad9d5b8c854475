package transcript

import (
	"fmt"
	"strings"

	"github.com/klatch-chat/klatch/internal/features/polls"
)

// namedAnswers is the most answers that a page lists under a message. The CSV has all.
const namedAnswers = 200

// readAnswers adds the answers of an entry that is an ask.
func (c *conversation) readAnswers(e *entry) (err error) {
	if e.expired != nil {
		e.ask, err = polls.HistoryOfCopy(e.expired)
		return err
	}
	e.ask, err = polls.HistoryOf(c.engine, e.Message)
	return err
}

// askNote returns what a page says about an entry's answers; "" if it is no ask.
func (c *conversation) askNote(e *entry) (string, error) {
	if e.ask == nil {
		if e.gone() && polls.LooksLikeAsk(e.Message) {
			return "This asked for answers, which were deleted with it. " + whereRemovedVotesAre, nil
		}
		return "", nil
	}
	note := fmt.Sprintf("It asks %s of %d to %s.", e.ask.Need, e.ask.Asked, e.ask.Kind)
	if len(e.ask.Answers) == 0 {
		return note + " Nobody has answered.", nil
	}
	var parts []string
	for _, a := range e.ask.Answers[:min(len(e.ask.Answers), namedAnswers)] {
		p, err := c.personOf(a.User)
		if err != nil {
			return "", err
		}
		parts = append(parts, fmt.Sprintf("%s, %s: %s", p.handle(), c.timeText(a.At), c.answerText(a)))
	}
	if more := len(e.ask.Answers) - len(parts); more > 0 {
		parts = append(parts, fmt.Sprintf("%d more in the CSV file", more))
	}
	return note + " Answers: " + strings.Join(parts, "; ") + ".", nil
}

func (c *conversation) answerText(a polls.Answer) string {
	text := a.Name
	if a.Void {
		text += " another version of the text (void)"
	}
	if a.WithdrawnAt != 0 {
		text += ", withdrawn " + c.timeText(a.WithdrawnAt)
	}
	return text
}

// addAnswers adds a row for each answer, in the name of the person who gave it.
func (c *conversation) addAnswers(e *entry) error {
	if e.ask == nil {
		return nil
	}
	for _, a := range e.ask.Answers {
		if err := c.out.Pace(); err != nil {
			return err
		}
		person, err := c.personOf(a.User)
		if err != nil {
			return err
		}
		theirs := &entry{Message: e.Message, author: person}
		theirs.User = a.User
		if err := c.addRow(theirs, row{at: a.At, kind: kindAnswer, text: c.answerText(a)}); err != nil {
			return err
		}
	}
	return nil
}
