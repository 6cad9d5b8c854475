package engine

// With Config.ShowSubjects, an app's interface finds its own id of a user wherever it meets one.
//
// The store adds the subject to each User and Message that it reads, so that every list, page and cache has
// it. The engine adds it to the other notices when it makes them, before they are encoded for all receivers.
// Events and relayed notices do not carry it: each node follows its own setting, and a subject ends with
// its account. Accounts with a password or an identity provider have no such subject.
//
// Rejected: a subject only in User. A client would need a table from IDs to subjects, and a request for
// each typist whom it has not met.

// shownSubject returns a user's subject, or "" if it is not shown or cannot be read. It may read the disk.
func (e *Engine) shownSubject(user ID) string {
	if !e.cfg.ShowSubjects {
		return ""
	}
	u, err := e.store.User(user)
	if err != nil {
		return ""
	}
	return u.Subject
}

// shownMessage is messageOf with the author's subject.
func (e *Engine) shownMessage(ev *Event, p *Posted) Message {
	m := messageOf(ev, p)
	m.Subject = e.shownSubject(ev.User)
	return m
}

// lacksSubject reports whether the account of a token is from a release that did not store subjects.
func (e *Engine) lacksSubject(u User) bool { return e.cfg.ShowSubjects && u.Subject == "" }

// userWithSubject returns the user whose subject a notice of the ring shows without their name; zero if
// there is none.
func userWithSubject(notice any) ID {
	var user ID
	var subject string
	switch n := notice.(type) {
	case *MessageEdited:
		user, subject = n.User, n.Subject
	case *MessageDeleted:
		user, subject = n.User, n.Subject
	case *ReactionNotice:
		user, subject = n.User, n.Subject
	case *ReadNotice:
		user, subject = n.User, n.Subject
	}
	if subject == "" {
		return ID{}
	}
	return user
}

// IsAddress reports whether a subject contains an e-mail address or a telephone number.
func IsAddress(subject string) bool { return addressSubject.MatchString(subject) }
