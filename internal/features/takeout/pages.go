package takeout

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/document"
	"github.com/klatch-chat/klatch/internal/features/polls"
)

func timeText(t engine.Time) string { return t.Std().UTC().Format("2006-01-02 15:04:05 UTC") }

// cells returns a row of a table without links.
func cells(texts ...string) []document.Link {
	row := make([]document.Link, len(texts))
	for i, text := range texts {
		row[i].Text = text
	}
	return row
}

func table(heading string, rows [][]document.Link, columns ...string) document.Section {
	if len(rows) == 0 {
		return document.Section{Heading: heading, Text: "None."}
	}
	return document.Section{Heading: heading, Columns: columns, Rows: rows}
}

// indexPage returns index.html.
func (e *export) indexPage(a *account) *document.Page {
	p := &document.Page{Record: true, Heading: "Data of @" + a.Profile.Username}
	p.Subheading = "Exported on " + timeText(e.contents.At) + ". Deleted messages, deleted rooms and what other people wrote are not included. " +
		"The files that end in .json have the same data for programs."
	if e.contents.Limited {
		p.Notices = append(p.Notices, "An administrator made this export. It lacks your settings, and the private rooms and direct messages that they may not read. "+
			"You can download a complete one yourself, or ask the server's operator.")
	} else {
		p.Facts = []document.Fact{{Name: "Your records as the server stores them", Value: "records.json", URL: "records.json"}}
	}
	if n := e.contents.MissingFiles; n > 0 {
		p.Notices = append(p.Notices, fmt.Sprintf("The server could not read %d of your files. They are marked where they belong. Export again later, or ask the server's operator.", n))
	}

	var pages, memberships, sessions [][]document.Link
	for _, link := range e.contents.Pages {
		row := cells(link.Room.Label, timeText(link.From), strconv.Itoa(link.Messages), strconv.Itoa(link.Reactions))
		row[0].URL = link.Path + ".html"
		pages = append(pages, row)
	}
	for _, m := range a.Memberships {
		memberships = append(memberships, cells(m.Room.Label, m.Role.String()))
	}
	for _, s := range a.Sessions {
		sessions = append(sessions, cells(timeText(s.At), timeText(s.Expires), s.Agent))
	}
	p.Sections = []document.Section{
		{Heading: "Profile", Facts: a.profileFacts()},
		table("Messages and reactions", pages, "Room", "From", "Messages", "Reactions"),
		table("Memberships", memberships, "Room", "Role"),
		table("Sessions", sessions, "Signed in", "Expires", "Browser or program"),
	}
	if votes := a.voteRows(); len(votes) > 0 {
		p.Sections = append(p.Sections, table("Votes", votes, "Room", "In a poll of", "Your choice"))
	}
	var settings [][]document.Link
	for _, row := range a.settingRows() {
		settings = append(settings, cells(row[:]...))
	}
	if len(settings) > 0 {
		p.Sections = append(p.Sections, table("Settings and devices", settings, "Setting", "Value"))
	}
	return p
}

// voteRows numbers the options from 1. It lacks their texts, which somebody else may have written.
func (a *account) voteRows() [][]document.Link {
	votes, _ := a.Settings[polls.Feature.Name].([]polls.OwnVote)
	rooms := a.roomLabels()
	var rows [][]document.Link
	for _, v := range votes {
		var choices []string
		for _, option := range v.Options {
			choices = append(choices, "option "+strconv.Itoa(option+1))
		}
		room := v.Room.String()
		rows = append(rows, cells(cmp.Or(rooms[room], room), timeText(v.Message.Time()), strings.Join(choices, ", ")))
	}
	return rows
}

func (a *account) profileFacts() []document.Fact {
	u := a.Profile
	role := u.Role
	if u.Bot {
		role += ", bot"
	}
	if u.Deleted {
		role += ", deleted"
	} else if u.Disabled {
		role += ", disabled"
	}
	facts := []document.Fact{
		{Name: "Username", Value: u.Username},
		{Name: "Display name", Value: u.DisplayName},
		{Name: "Role", Value: role},
		{Name: "Created", Value: timeText(u.CreatedAt)},
	}
	if u.LastSignIn != 0 {
		facts = append(facts, document.Fact{Name: "Last sign-in", Value: timeText(u.LastSignIn)})
	}
	facts = append(facts, document.Fact{Name: "Account ID", Value: u.ID.String()})
	if u.Subject != "" {
		facts = append(facts, document.Fact{Name: "ID in the app", Value: u.Subject})
	}
	if a.Provider.Issuer != "" {
		facts = append(facts, document.Fact{Name: "Identity provider", Value: a.Provider.Subject + " at " + a.Provider.Issuer})
	}
	switch f := a.AvatarFile; {
	case f == nil:
	case f.Missing:
		facts = append(facts, document.Fact{Name: "Avatar", Value: "could not be read"})
	default:
		facts = append(facts, document.Fact{Name: "Avatar", Value: f.Name, URL: f.Path})
	}
	return facts
}

// roomPage returns the HTML of a page. It does not convert whole messages, which would add what others have
// contributed: reactions, votes and quotations.
func (e *export) roomPage(content *page) (*document.Page, error) {
	p := &document.Page{
		Record: true, Heading: content.Room.Label, Subheading: "Your messages and reactions",
		Breadcrumbs: []document.Link{{Text: "All your data", URL: "../../index.html"}},
	}
	converter := document.Converter{Engine: e.engine}
	author := document.Author{ID: e.profile.ID, Name: cmp.Or(e.profile.DisplayName, e.profile.Username), Username: e.profile.Username, Bot: e.profile.Bot}
	for _, m := range content.Messages {
		if err := e.out.Pace(); err != nil {
			return nil, err
		}
		body, err := converter.Text(m.Body)
		if err != nil {
			return nil, err
		}
		shown := document.Message{ID: m.ID, Author: author, At: m.At.Std(), ReplyTo: m.ReplyTo, Body: body}
		if m.EditedAt != 0 {
			shown.EditedAt = m.EditedAt.Std()
		}
		for _, f := range m.Files {
			shown.Files = append(shown.Files, document.File{
				Name: f.Name, Description: f.Description, Type: f.Type, Size: f.Size,
				URL: "../../" + f.Path, SHA256: hex.EncodeToString(f.hash[:]), Missing: f.Missing,
			})
		}
		p.Messages = append(p.Messages, shown)
	}
	var reactions [][]document.Link
	for _, r := range content.Reactions {
		reactions = append(reactions, cells(r.Emoji, timeText(r.MessageAt)))
	}
	if len(reactions) > 0 {
		p.Sections = []document.Section{table("Your reactions", reactions, "Reaction", "To a message of")}
	}
	return p, nil
}
