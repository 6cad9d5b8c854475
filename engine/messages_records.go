package engine

// A feature can store records in the commit of a message that has data. They then exist wherever the message
// does, also after a crash. An engine uses the MessageRecorders in its Slot.

// MessageRecorder is the part of a feature that does so.
type MessageRecorder interface {
	// PreparePost runs before the committer, and may refuse the post. A nil result stores nothing.
	PreparePost(e *Engine, author *Identity, room ID, p *Posted) (PostRecords, error)
	// RecordEdit runs in the committer, before the event that gives a message a new body. It must not refuse.
	RecordEdit(b *Batch, before Message, body string) error
}

// PostRecords appends the records of a post that has just been appended. It must not refuse.
type PostRecords func(b *Batch, post *Event) error

func (e *Engine) messageRecorders() []MessageRecorder {
	if list := Slot[[]MessageRecorder](e).Load(); list != nil {
		return *list
	}
	return nil
}

// addPostRecords gives a post what the features store with it. They cannot refuse the repeat of a stored post.
func (e *Engine) addPostRecords(author *Identity, n NewMessage, p *post) error {
	payload := p.event.Payload.(*Posted)
	if payload.Data == "" || p.repeats {
		return nil
	}
	for _, recorder := range e.messageRecorders() {
		records, refusal := recorder.PreparePost(e, author, n.Room, payload)
		if refusal != nil {
			repeats, err := e.nonceUsed(author.User, n)
			if err != nil || !repeats {
				return FirstError(err, refusal)
			}
			p.repeats = true
			return nil
		}
		if records != nil {
			p.records = append(p.records, records)
		}
	}
	return nil
}

// recordEdit appends what the features store with an edit.
func (e *Engine) recordEdit(b *Batch, m Message, body string) error {
	if len(m.Data) == 0 {
		return nil
	}
	before, err := b.Tx.Message(m.Room, m.ID, ID{})
	if err != nil {
		return err
	}
	for _, recorder := range e.messageRecorders() {
		if err := recorder.RecordEdit(b, before, body); err != nil {
			return err
		}
	}
	return nil
}
