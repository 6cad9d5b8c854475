package userimport_test

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/klatch-chat/klatch/internal/features/userimport"
)

const clean = `username,name,email,role,groups
ada,Ada Müller,ada@example.org,admin,"board,design"
bob,Bob Kahn,,user,
`

var cleanPeople = []userimport.ListedPerson{
	{Username: "ada", DisplayName: "Ada Müller", Email: "ada@example.org", Role: "admin", Groups: []string{"board", "design"}},
	{Username: "bob", DisplayName: "Bob Kahn", Role: "user"},
}

func wantPeople(t *testing.T, text string, want []userimport.ListedPerson) {
	t.Helper()
	file, err := userimport.ReadFile(strings.NewReader(text))
	var got []userimport.ListedPerson
	for _, row := range file.Rows {
		got = append(got, row.ListedPerson)
	}
	if err != nil || len(file.Bad) > 0 || !reflect.DeepEqual(got, want) {
		t.Errorf("%q: got %+v, %v, %v", text, got, file.Bad, err)
	}
}

func TestFileAsPeopleSaveIt(t *testing.T) {
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(clean)
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{
		clean, utf16, "\uFEFF" + clean, strings.ReplaceAll(clean, "\n", "\r\n"),
		"Members, 2026\n\n" + clean + ",,,,\n\n",
		clean + clean,
		strings.ReplaceAll(clean, "ü", "u\u0308"),
		"User Name;Full Name;E-Mail;Role;Group(s)\n@ada;Ada  Müller;ada@example.org;Administrator;@board, design\nbob;Bob Kahn;;Member\n",
		"GROUPS\tLOGIN\tFirst name\tLast name\tAddress\tRank\nboard;design\tada\tAda\tMüller\t ada@example.org \tADMIN\n\tbob\tBob\tKahn\t\tuser\n",
	} {
		wantPeople(t, text, cleanPeople)
	}
}

func TestUnknownColumnsAreNamed(t *testing.T) {
	file, err := userimport.ReadFile(strings.NewReader("email,address,roel,,\nada@example.org,1 Main St,admin,design,\n"))
	if err != nil || !slices.Equal(file.Ignored, []string{"address", "roel", "number 4"}) {
		t.Errorf("%q, %v", file.Ignored, err)
	}
}

func TestFileErrorsNameLineAndCause(t *testing.T) {
	var long strings.Builder
	for i := range userimport.MaxPeople + 1 {
		fmt.Fprintf(&long, "u%d\n", i)
	}
	for _, c := range []struct{ text, want string }{
		{"", "no header row"},
		{"ada,ada@example.org\n", "no header row"},
		{"username,email\n", "no people"},
		{"name,role\nAda,admin\n", "line 1: the file needs a column username or email"},
		{"\nuser,login\n", `line 2: the columns "user" and "login" both have the username`},
		{"Vorname;Name;E-Mail\n", `line 1: the column "Name" may have whole names or only a part`},
		{"username,name\nada,M\xfcller\n", "line 2: the text is not UTF-8"},
		{"username,groups\nada,board,design\n", "line 2: the header has 2 columns, and this row has 3"},
		{"username,name\nada,\"Ada\nbob,Bob\"\n", "line 2: a quotation mark is not closed"},
		{"username,name\nada lovelace,Ada\n", `line 2: the username "ada lovelace"`},
		{"username,name\n,Ada\n", "line 2: a person needs a username or an e-mail address"},
		{"username,email\nada,ada(at)example.org\n", `line 2: the address "ada(at)example.org"`},
		{"username,role\nada,owner\n", `line 2: the role "owner": role must be admin, moderator, user or guest`},
		{"username,groups\nada,the board\n", `line 2: the group "the board"`},
		{"username,role\nada,user\nAda,admin\n", `line 3: line 2 has the username "ada" too`},
		{"email\nada@example.org\nada@example.com\n", `line 3: line 2 has the username "ada" too`},
		{"username,email\nada,we@example.org\nbob,WE@example.org\n", "line 3: line 2 has the address"},
		{"username,groups\nada,bob\nbob,\n", `line 3: the username "bob" is the name of a group in line 2`},
		{"username,groups\nbob,\nada,bob\n", `line 3: the group "bob" has the name of the person in line 2`},
		{"username\n" + long.String(), "line 10002: the file has more than the limit of 10000 people"},
	} {
		file, err := userimport.ReadFile(strings.NewReader(c.text))
		got := fmt.Sprint(err)
		for _, bad := range file.Bad {
			got += fmt.Sprintf("\nline %d: %s", bad.Line, bad.Reason)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%.60q: %s, want %s", c.text, got, c.want)
		}
	}
}

// Whatever separator and order of columns a program writes, names arrive as they are.
func TestRandomTables(t *testing.T) {
	const seed = 114
	random := rand.New(rand.NewPCG(seed, 0))
	parts := []string{"Ada", "'t", `"Al"`, "a,b", "x;y", "p|q", "=1+1", "李", "O'Neil", "007"}
	for range 200 {
		order := random.Perm(3)
		var text bytes.Buffer
		w := csv.NewWriter(&text)
		w.Comma = rune(",;\t|"[random.IntN(4)])
		w.UseCRLF = random.IntN(2) == 0
		arranged := func(cells ...string) []string { return []string{cells[order[0]], cells[order[1]], cells[order[2]]} }
		table := [][]string{arranged("username", "name", "groups")}
		var want []userimport.ListedPerson
		for i := range 1 + random.IntN(5) {
			name := parts[random.IntN(len(parts))] + " " + parts[random.IntN(len(parts))]
			want = append(want, userimport.ListedPerson{Username: fmt.Sprint("u", i), DisplayName: name, Groups: []string{"a", "b"}})
			table = append(table, arranged(want[i].Username, name, "a,b"))
		}
		if err := w.WriteAll(table); err != nil {
			t.Fatal(err)
		}
		wantPeople(t, text.String(), want)
	}
}

func FuzzReadFile(f *testing.F) {
	f.Add(clean)
	f.Add("title\n\nemail;Vorname;Nachname;;\na@b.c;\"x\ny\";z;1\n")
	f.Fuzz(func(t *testing.T, text string) {
		file, err := userimport.ReadFile(strings.NewReader(text))
		if err == nil && len(file.Rows)+len(file.Bad) == 0 {
			t.Error("no rows, and no error")
		}
		seen := map[string]bool{}
		for _, row := range file.Rows {
			key := strings.ToLower(row.Username + " " + row.Email)
			if key == " " || seen[key] || row.Line < 2 {
				t.Errorf("accepted %+v", row)
			}
			seen[key] = true
		}
	})
}
