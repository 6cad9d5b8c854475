package publish_test

import (
	"bytes"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/klatch-chat/klatch/engine"
)

func TestLinksLeadToPublicPages(t *testing.T) {
	x := newTeam(t)
	x.publish()
	other := x.admin
	other.Room = x.AddRoom("other", x.Ann)
	x.Do(other, "adminPublishRoom", `{}`)
	target := x.AddPost(x.Ann, other.Room, "the target")
	root := x.say(x.Ann, "a question")
	reply := x.reply(x.Bob, root, "an answer")
	hidden := x.say(x.newcomer("stranger"), "spam")

	for route, want := range map[string]string{
		fmt.Sprint(other.Room, "/", target.ID):                permalink(target),
		fmt.Sprint(other.Room):                                roomURL(other.Room),
		fmt.Sprint(x.Tea, "/thread/", root.ID):                roomURL(x.Tea) + "threads/" + root.ID.String(),
		fmt.Sprint(x.Tea, "/thread/", root.ID, "/", reply.ID): permalink(reply),
		fmt.Sprint(other.Room, "/thread/", target.ID):         permalink(target),
		fmt.Sprint(x.Tea, "/", hidden.ID):                     "",
		fmt.Sprint(x.Tea, "/", target.ID):                     "",
		fmt.Sprint(x.AddRoom("third", x.Ann)):                 "",
	} {
		x.wait(2 * time.Hour) // in all less than the wait of the newcomer, whose message must stay hidden
		link := siteURL + "/#/room/" + route
		page := x.pageOf(x.say(x.Ann, link))
		x.wantText(page, `href="`+link+`"`, want == "")
		if want != "" {
			x.wantText(page, want+`">Linked message`, true)
			x.wantText(roomURL(x.Tea)+"feed.atom", siteURL+want, true)
		}
	}

	page := x.pageOf(x.say(x.Ann, fmt.Sprint(siteURL, "/#/room/", other.Room, "/", target.ID)))
	x.wantText(page, permalink(target), true)
	x.Do(other, "adminUnpublishRoom", "")
	x.wantText(page, permalink(target), false)
	x.wantMarkers("with no broken link")
	x.Do(other, "adminPublishRoom", `{"earlier":true}`)
	x.wantText(page, permalink(target), true)
}

func attribute(n *html.Node, name string) (string, bool) {
	for _, a := range n.Attr {
		if a.Key == name {
			return a.Val, true
		}
	}
	return "", false
}

// microdata returns the items below a node, as Type{property ...}.
func microdata(n *html.Node) string {
	var parts []string
	for child := range n.ChildNodes() {
		property, _ := attribute(child, "itemprop")
		itemType, isItem := attribute(child, "itemtype")
		inner := microdata(child)
		if isItem {
			inner = strings.TrimPrefix(itemType, "https://schema.org/") + "{" + inner + "}"
		}
		parts = append(parts, property, inner)
	}
	return strings.Join(strings.Fields(strings.Join(parts, " ")), " ")
}

func TestPagesDescribeTheirPostings(t *testing.T) {
	x := newTeam(t)
	x.publish()
	root := x.say(x.Ann, "a question")
	reply := x.reply(x.Bob, root, "an answer")
	const message = "author Person{name} url datePublished text"
	for page, want := range map[string]string{
		x.pageOf(root):  "DiscussionForumPosting{" + message + "}",
		x.pageOf(reply): "DiscussionForumPosting{headline url author Person{name} datePublished text comment Comment{" + message + "}}",
	} {
		parsed, err := html.Parse(bytes.NewReader(x.get(page).Body))
		x.Must(err)
		if got := microdata(parsed); got != want {
			t.Errorf("%s has %s, want %s", page, got, want)
		}
	}
}

func TestSitemapsHaveTheTimeOfTheNewestPublicMessage(t *testing.T) {
	x := newTeam(t)
	x.publish()
	root := x.say(x.Ann, "a question")
	x.wait(time.Minute)
	reply := x.reply(x.Bob, root, "an answer")
	x.wait(time.Minute)
	stranger := x.newcomer("stranger")
	x.say(stranger, "spam")
	x.reply(stranger, root, "spam")
	for sitemap, newest := range map[string]engine.Message{
		"/sitemap.xml": root, "/public/sitemap.xml": root, roomURL(x.Tea) + "sitemap-threads-0.xml": reply,
		fmt.Sprint(roomURL(x.Tea), "sitemap-days-", root.At.Std().Year(), ".xml"): root,
	} {
		at, err := newest.At.MarshalText()
		x.Must(err)
		x.wantText(sitemap, "<lastmod>"+string(at)+"</lastmod>", true)
	}
}

func TestPagesHaveTheLanguageOfTheCommunity(t *testing.T) {
	x := newTeam(t)
	x.publish()
	page := x.pageOf(x.say(x.Ann, "Hallo"))
	x.wantText(page, `<html lang="en"`, true)

	x.Do(x.admin, "adminChangeCommunity", `{"language":"de-ch"}`)
	x.wantText(page, `<html lang="de-CH"`, true)
	x.wantText(page, "Räume", true)
	x.wantText(roomURL(x.Tea)+"feed.atom", `xml:lang="de-CH"`, true)
	x.wantStatus("/public/nothing", http.StatusNotFound)
	x.wantText("/public/nothing", "Seite nicht gefunden", true)

	x.Do(x.admin, "adminChangeCommunity", `{"language":"ja"}`)
	x.wantText(page, `<html lang="ja"`, true)
	x.wantText(page, `<header class="banner" lang="en">`, true)

	x.Refused(x.admin, "adminChangeCommunity", `{"language":"German!"}`, engine.CodeInvalidField)
	x.Do(x.admin, "adminChangeCommunity", `{"language":""}`)
	x.wantText(page, `<html lang="en"`, true)
}
