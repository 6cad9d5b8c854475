package userimport

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/klatch-chat/klatch/internal/features/importer/delimited"
)

// column is what the cells below a heading mean.
type column string

const (
	usernameColumn column = "username"
	nameColumn     column = "name"
	firstColumn    column = "first name"
	lastColumn     column = "last name"
	emailColumn    column = "e-mail address"
	roleColumn     column = "role"
	groupsColumn   column = "groups"

	// addressColumn has e-mail addresses unless another column has: then it is a postal one.
	addressColumn column = "address"
)

// spellings has the headings of each column, as headingName returns them.
var spellings = map[column][]string{
	usernameColumn: {"username", "usernames", "user", "login", "loginname", "handle", "account", "benutzername", "usuario", "identifiant"},
	nameColumn:     {"name", "names", "displayname", "fullname", "realname", "anzeigename", "nom", "nombre"},
	firstColumn:    {"firstname", "givenname", "forename", "vorname", "prénom"},
	lastColumn:     {"lastname", "surname", "familyname", "nachname", "apellido", "apellidos"},
	emailColumn:    {"email", "emails", "mail", "emailaddress", "emailaddresses", "mailaddress", "emailadresse", "correo", "courriel"},
	addressColumn:  {"address", "addresses"},
	roleColumn:     {"role", "roles", "rank", "rolle", "rol", "rôle"},
	groupsColumn:   {"groups", "group", "teams", "team", "gruppen", "gruppe", "grupos", "grupo", "groupes", "groupe"},
}

// roleSpellings has the other words for the roles, which the web client shows.
var roleSpellings = map[string]string{"administrator": "admin", "mod": "moderator", "member": "user"}

// headingName is delimited.Name without punctuation, as in "Group(s)" and "E-mail*".
func headingName(heading string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPunct(r) {
			return -1
		}
		return r
	}, delimited.Name(heading))
}

// columnOf returns "" for an unknown heading.
func columnOf(heading string) column {
	name := headingName(heading)
	for c, names := range spellings {
		if slices.Contains(names, name) {
			return c
		}
	}
	return ""
}

func isKnown(heading string) bool { return columnOf(heading) != "" }

// columns has the position of each column that a file has.
type columns map[column]int

// findColumns also returns the headings that it ignores.
func findColumns(headings []string) (columns, []string, error) {
	hasEmail := slices.ContainsFunc(headings, func(heading string) bool { return columnOf(heading) == emailColumn })
	found := columns{}
	var ignored []string
	for i, heading := range headings {
		if heading == "" {
			continue
		}
		c := columnOf(heading)
		if c == addressColumn && !hasEmail {
			c = emailColumn
		}
		if c == "" || c == addressColumn {
			ignored = append(ignored, heading)
			continue
		}
		if found.has(c) {
			return nil, nil, fmt.Errorf("the columns %q and %q both have the %s: delete or rename one", headings[found[c]], heading, c)
		}
		found[c] = i
	}
	if !found.has(usernameColumn) && !found.has(emailColumn) {
		return nil, nil, errors.New("the file needs a column username or email")
	}
	if found.has(nameColumn) && found.has(firstColumn) != found.has(lastColumn) {
		return nil, nil, fmt.Errorf("the column %q may have whole names or only a part: name the columns first name and last name, or keep only one with whole names", headings[found[nameColumn]])
	}
	return found, ignored, nil
}

func (c columns) has(name column) bool {
	_, found := c[name]
	return found
}

func (c columns) person(cells []string) ListedPerson {
	cell := func(name column) string {
		if !c.has(name) {
			return ""
		}
		return cells[c[name]]
	}
	role := strings.ToLower(cell(roleColumn))
	p := ListedPerson{
		Username:    strings.TrimPrefix(cell(usernameColumn), "@"),
		DisplayName: cmp.Or(cell(nameColumn), strings.TrimSpace(cell(firstColumn)+" "+cell(lastColumn))),
		Email:       cell(emailColumn),
		Role:        cmp.Or(roleSpellings[role], role),
	}
	for name := range strings.FieldsFuncSeq(cell(groupsColumn), func(r rune) bool { return strings.ContainsRune(",;|", r) }) {
		name = strings.TrimPrefix(strings.TrimSpace(name), "@")
		if name != "" {
			p.Groups = append(p.Groups, name)
		}
	}
	return p
}
