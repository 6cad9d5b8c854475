package document

import (
	"fmt"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/community"
	"github.com/klatch-chat/klatch/internal/features/polls"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func post(x *enginetest.Team, who *engine.Identity, n engine.NewMessage) engine.ID {
	x.T.Helper()
	n.Room = x.Tea
	m, _, err := x.Post(x.T.Context(), who, n)
	x.Must(err)
	return m.ID
}

// render returns the body of a page with one message of the team's room.
func render(x *enginetest.Team, c Converter, id engine.ID) string {
	x.T.Helper()
	stored, err := x.Engine.Store().Message(x.Tea, id, engine.ID{})
	x.Must(err)
	c.Engine = x.Engine
	m, err := c.Message(&stored)
	x.Must(err)
	return bodyOf(&Page{Messages: []Message{m}})
}

func TestQuotations(t *testing.T) {
	x := enginetest.NewTeam(t)
	elsewhere := x.AddPost(x.Cyd, x.AddRoom("other", x.Cyd), "of another room").ID
	root := post(x, x.Ann, engine.NewMessage{Body: "the root ||spoiler||"})
	first := post(x, x.Bob, engine.NewMessage{Body: "first reply", ReplyTo: root})
	quoting := func(id engine.ID) engine.ID {
		return post(x, x.Bob, engine.NewMessage{Body: "yes", ReplyTo: root, Data: fmt.Sprintf(`{"klatch":{"quote":"%s"}}`, id)})
	}
	all := Converter{Quote: func(*engine.Message) (string, bool) { return "there", true }}
	none := Converter{Quote: func(*engine.Message) (string, bool) { return "there", false }}

	wantIn(t, render(x, all, first), "the root", "ann", `href="there"`)
	wantNotIn(t, render(x, all, first), "spoiler")
	wantNotIn(t, render(x, none, first)+render(x, Converter{}, first), "the root", "ann", "there")
	wantIn(t, render(x, all, quoting(first)), "first reply")
	wantNotIn(t, render(x, all, quoting(elsewhere)), "another room", "cyd")

	all.Root = root
	wantNotIn(t, render(x, all, first), "quote")
	x.Succeeds(x.Delete(t.Context(), x.Bob, x.Tea, first))
	wantIn(t, render(x, all, quoting(first)), "not shown")
	wantIn(t, render(x, all, first), "was deleted")
}

func TestPollHasTotalsWithoutVoters(t *testing.T) {
	x := enginetest.NewTeam(t, polls.Feature)
	id := post(x, x.Ann, engine.NewMessage{Body: "Tea?\n- <green>\n- black", Data: `{"klatch":{"poll":"single"}}`})
	x.Do(feature.Call{Who: x.Bob, Message: id}, "voteInPoll", `{"options":[0]}`)
	x.Succeeds(x.React(t.Context(), x.Bob, x.Tea, id, "👍", false))
	page := render(x, Converter{}, id)
	wantIn(t, page, "Tea?", "&lt;green&gt;</bdi> <b>1</b>", "black</bdi> <b>0</b>", "1 voter", "👍")
	wantNotIn(t, page, "bob", x.Bob.User.String())

	malformed := post(x, x.Ann, engine.NewMessage{Body: "no options", Data: `{"klatch":{"poll":"single"}}`})
	wantIn(t, render(x, Converter{}, malformed), "no options")
}

func TestDataStaysHidden(t *testing.T) {
	x := enginetest.NewTeam(t)
	n := engine.NewMessage{Body: "hello", Data: `{"key":"secret","klatch":{"sender":"Deploys","quote":7,"buttons":[{"label":"secret","value":"secret"}]}}`}
	wantNotIn(t, render(x, Converter{}, post(x, x.Ann, n)), "secret", "Deploys")
	ofBot := render(x, Converter{}, post(x, x.AddBot("robot", x.Tea), n))
	wantIn(t, ofBot, "Deploys", "Bot", "robot")
	wantNotIn(t, ofBot, "secret")
}

func TestNames(t *testing.T) {
	x := enginetest.NewTeam(t)
	_, _, _, err := accounts.UpdateMe(t.Context(), x.Engine, x.Bob, accounts.ProfileChange{DisplayName: new("Bob Stone")})
	x.Must(err)
	mention := render(x, Converter{}, post(x, x.Ann, engine.NewMessage{Body: "ask @bob"}))
	wantIn(t, mention, `class="mention"`, "@bob")
	wantNotIn(t, mention, "Stone")

	id := post(x, x.Bob, engine.NewMessage{Body: "bye"})
	wantIn(t, render(x, Converter{}, id), "Bob Stone")
	x.Succeeds(accounts.DeleteAccount(t.Context(), x.Engine, x.Root, x.Bob.User))
	wantIn(t, render(x, Converter{}, id), "Deleted user")
	wantNotIn(t, render(x, Converter{}, id), "Stone", "deleted-")
}

func TestOnlyOwnLinksAreLabeled(t *testing.T) {
	x := enginetest.NewTeam(t)
	c := Converter{ClientURL: "https://chat.example.org/"}
	link := fmt.Sprintf("example.org/#/room/%s/%s", x.Tea, x.Tea)
	wantIn(t, render(x, c, post(x, x.Ann, engine.NewMessage{Body: "https://chat." + link})), "Linked message")
	foreign := render(x, c, post(x, x.Ann, engine.NewMessage{Body: "https://other." + link}))
	wantIn(t, foreign, "nofollow ugc")
	wantNotIn(t, foreign, "Linked message")
}

func TestCustomEmoji(t *testing.T) {
	x := enginetest.NewTeam(t)
	x.Succeeds(community.SetEmoji(t.Context(), x.Engine, x.Root, "teapot2", engine.StoredFile{Hash: engine.FileHash{1}, Size: 1}))
	id := post(x, x.Ann, engine.NewMessage{Body: ":teapot2: :absent:"})
	x.Succeeds(x.React(t.Context(), x.Bob, x.Tea, id, ":teapot2:", false))
	page := render(x, Converter{EmojiURL: func(name, _ string) string { return "emoji/" + name }}, id)
	if strings.Count(page, `src="emoji/teapot2"`) != 2 || strings.Contains(page, "emoji/absent") {
		t.Errorf("want the image in the text and as a reaction:\n%s", page)
	}
	wantNotIn(t, render(x, Converter{}, id), "<img")
}

func TestOnlyRasterImagesAreShown(t *testing.T) {
	c := Converter{FileURL: func(*engine.Message, int) (string, string) { return "file", "image" }}
	files := c.files(&engine.Message{Files: []engine.Attachment{{Type: "image/png"}, {Type: "image/svg+xml"}, {Type: "text/html"}}})
	if files[0].ImageURL != "image" || files[1].ImageURL != "" || files[2].ImageURL != "" {
		t.Errorf("%+v", files)
	}
}
