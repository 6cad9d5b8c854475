package node

import (
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/features"
)

// historyStep is something that users do. It gives each text a marker, and writes with [history.write], so that
// every checker sees it. The crawler visits after some steps of each kind, and whenever a step asks for it.
type historyStep struct {
	run   func(*history)
	times int // in each history
	pace  stepPace
}

type stepPace int

const (
	quick stepPace = iota
	slow           // it takes longer than a sender waits for the response to a webhook
)

var historySteps = []historyStep{
	// history_messages_test.go
	{(*history).post, 12, quick},
	{(*history).editAny, 4, quick},
	{(*history).editAnyData, 2, quick},
	{(*history).deleteAny, 5, quick},
	{(*history).repeatPost, 2, quick},
	{(*history).stream, 1, quick},
	{(*history).disturbStream, 3, quick},
	{(*history).forward, 3, quick},
	{(*history).reactToAny, 4, quick},
	{(*history).changePoll, 1, quick},
	{(*history).markAny, 5, quick},
	{(*history).readAny, 3, quick},
	{(*history).mentionGroup, 1, quick},
	{(*history).postHiddenRun, 1, quick},
	{(*history).postLongMessages, 1, quick},
	{(*history).signalAny, 2, quick},

	// history_asks_test.go
	{(*history).askAndEdit, 1, quick},

	// history_bots_test.go
	{(*history).askBot, 1, quick},
	{(*history).postEventLine, 1, quick},
	{(*history).postPrivateEvent, 1, quick},
	{(*history).postAsServer, 1, quick},

	// history_rooms_test.go
	{(*history).changeMembers, 6, quick},
	{(*history).changeRoomText, 2, quick},
	{(*history).changeRoomAsAdmin, 1, quick},
	{(*history).visitNewRoom, 3, quick},
	{(*history).talkDirectly, 3, quick},
	{(*history).writeNote, 1, quick},
	{(*history).publishAny, 3, quick},
	{(*history).unpublishAny, 1, quick},
	{(*history).republish, 1, quick},
	{(*history).togglePrivacy, 2, quick},
	{(*history).publishBriefly, 1, quick},
	{(*history).hideBriefly, 1, quick},
	{(*history).archive, 1, quick},
	{(*history).setLanguage, 1, quick},
	{(*history).expireSome, 3, quick},
	{(*history).deleteAnyRoom, 1, quick},
	{(*history).holdRoomBriefly, 1, quick},
	{(*history).deleteHeldRoom, 1, quick},
	{(*history).expireAny, 1, slow},
	{(*history).expireHeldRoom, 1, slow},
	{(*history).openPrivateRoom, 1, slow},
	{(*history).loseOwnPost, 2, slow},
	{(*history).loseOriginal, 2, slow},
	{(*history).erase, 2, slow},

	// history_people_test.go
	{(*history).rename, 2, quick},
	{(*history).takeAddressAsName, 1, quick},
	{(*history).writePersonally, 2, quick},
	{(*history).blockAny, 4, quick},
	{(*history).nameCredentials, 1, quick},
	{(*history).trustNewcomer, 1, quick},
	{(*history).purgeNewcomer, 1, quick},
	{(*history).ban, 1, quick},
	{(*history).banFromRoom, 1, quick},
	{(*history).banAndPurge, 1, quick},
	{(*history).deleteAnyAccount, 3, quick},
	{(*history).endWait, 1, slow},
	{(*history).objectToNewcomer, 2, slow},
	{(*history).objectToMember, 1, slow},
}

// longDay is more messages than a published page has.
const longDay = 105

// begin creates the people, and rooms of each kind with messages. It then publishes the first, and posts everything
// that a page can show.
func (h *history) begin() {
	h.mustWrite(h.admin, "PUT", "/admin/newcomers/wait", object{"wait_s": newcomerWait.Seconds()}, nil)
	h.author = h.addMember("author")
	h.held = h.addMember("held")
	h.lurker = h.addMember("lurker")
	h.readers = []*historyUser{h.addMember("ann"), h.addMember("bob")}
	h.people = append([]*historyUser{h.owner, h.author, h.held}, h.readers...)
	h.mustWrite(h.admin, "PATCH", "/admin/users/"+h.held.id, object{"role": "admin"}, func(object) { h.held.admin = true })
	for _, private := range []bool{false, true, false, true} {
		r := h.addRoom(private)
		h.postIn(r, h.owner, h.withFile)
		h.postIn(r, h.author, h.asReply)
	}
	h.openDirect(h.held, h.owner)
	h.addStranger()
	h.crawlAny()

	r := h.rooms[0]
	h.addToRoom(r, h.author)
	h.publish(r, false)
	h.postIn(r, h.owner, h.asReply) // to a root that is not public
	root := h.postIn(r, h.owner, h.withImage)
	h.postIn(r, h.author, h.withFile, h.replyingTo(root))
	h.postIn(r, h.owner, h.asPoll)
	h.postIn(r, h.owner, linkingTo(root))
	h.postIn(r, h.owner, linkingTo(r.messages[0]))
	h.reactRudely(r, h.addNewcomer())
	h.reactRudely(r, h.author)
	for range longDay {
		h.postIn(r, h.author, asFiller)
	}
	h.crawl(0)
	h.crawl(0)
	if h.chance(70) { // most histories continue with short days, which are quicker to crawl
		h.expireBefore(r, time.Now().Add(time.Hour))
	}
	h.addReaders()
}

// greet begins a round with something for every way out: the readers are in the crowded rooms, and messages
// there mention them, and get previews, votes and reactions. The round's steps may outdate all of it.
func (h *history) greet() {
	for _, r := range h.crowdedRooms() {
		for _, u := range h.people {
			if !r.members[u] && u != h.held {
				h.addToRoom(r, u)
			}
		}
		h.react(h.postIn(r, h.owner, h.asPoll, h.withPreview, mentioning("room")), h.lurker, "👍", true)
		h.postIn(r, h.author, mentioning("room"), h.asReply)
	}
	h.setStatus(h.author)
	h.actAsStranger()
}

// operationRoute matches the requests of a route.
type operationRoute struct {
	operation, id string
	pattern       *regexp.Regexp
}

// operationRoutes has those with fewer parameters first.
var operationRoutes = sync.OnceValue(func() (routes []operationRoute) {
	parameter := regexp.MustCompile(`\{\w+\}`)
	for _, op := range features.Operations() {
		for id, path := range declaredRoutes(op) {
			pattern := "^" + op.Method + " " + parameter.ReplaceAllString(path, `[^/]+`) + `(\?|$)`
			routes = append(routes, operationRoute{op.ID, id, regexp.MustCompile(pattern)})
		}
	}
	slices.SortStableFunc(routes, func(a, b operationRoute) int {
		return strings.Count(a.pattern.String(), "+") - strings.Count(b.pattern.String(), "+")
	})
	return routes
})

// operationAt returns the IDs of a request's operation and of its route. They differ for a second route below /admin.
func operationAt(method, path string) (operation, route string) {
	request := method + " " + path
	for _, r := range operationRoutes() {
		if r.pattern.MatchString(request) {
			return r.operation, r.id
		}
	}
	return request, request
}

// storedBy is the kind of sighting of an operation that has accepted a marker.
func storedBy(operation string) string { return "text of " + operation }

// Every string in an operation's input counts as users' text, unless its schema restricts it or it is listed here.
const (
	// These fields name something, or are credentials or settings.
	fieldsWithoutText = `user users person room rooms guest_rooms members owner add remove bot username sub subject issuer claim from to
		category emoji event events keep cursor version previous nonce writer language time_zone quiet_hours color network mail_domains
		password current_password token ticket code secret passkey invite email url urls page_url endpoint keys public_key`
	// These operations store nothing of their input, or only settings.
	operationsWithoutText = `checkGrant testPush runCommand pressButton adminChangeCommunity changeRoomPreferences subscribePush`
	// These lack a step, so no checker sees their text. Add none.
	operationsWithoutStep = `finishSecondStep continueUpload adminImportUsers`
)

// operationsWithText returns the operations that need a step.
func operationsWithText(t *testing.T) (ids []string) {
	text, err := os.ReadFile("../../docs/openapi.json") // another test fails if it is stale
	succeed(t, err)
	var api object
	succeed(t, json.Unmarshal(text, &api))
	exempt := strings.Fields(operationsWithoutText + " " + operationsWithoutStep)
	for _, op := range features.Operations() {
		content := api.child("paths").child(op.Path).child(strings.ToLower(op.Method)).child("requestBody").child("content")
		for media := range content {
			if !strings.HasPrefix(media, "image/") && hasText(api.child("components").child("schemas"), content.child(media).child("schema")) && !slices.Contains(exempt, op.ID) {
				ids = append(ids, op.ID)
			}
		}
	}
	return ids
}

// hasText reports whether a JSON schema admits free text.
func hasText(schemas, schema object) bool {
	if name, ok := strings.CutPrefix(schema.text("$ref"), "#/components/schemas/"); ok {
		return hasText(schemas, schemas.child(name))
	}
	for field := range schema.child("properties") {
		if !slices.Contains(strings.Fields(fieldsWithoutText), field) && hasText(schemas, schema.child("properties").child(field)) {
			return true
		}
	}
	if items := schema.child("items"); items != nil {
		return hasText(schemas, items)
	}
	if schema["enum"] != nil || schema["pattern"] != nil || schema["format"] == "date-time" {
		return false
	}
	types, _ := schema["type"].([]any)
	return schema["type"] == nil || schema["type"] == "string" || slices.Contains(types, "string")
}
