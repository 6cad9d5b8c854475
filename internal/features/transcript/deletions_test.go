package transcript

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/messageadmin"
	"github.com/klatch-chat/klatch/internal/features/moderation"
)

func TestDeletionNamesItsActorOrNobody(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		ctx := t.Context()
		hall := w.AddRoom("hall", w.ann, w.bob, w.cleo)
		purge := func(who *engine.Identity) {
			_, _, err := messageadmin.Purge(ctx, w.Engine, who, messageadmin.PurgeFilter{Room: hall}, "", false)
			w.Must(err)
		}
		w.remove(w.bob, w.post(w.bob, hall, "own"))
		w.remove(w.ann, w.post(w.bob, hall, "owner"))
		w.Succeeds(messageadmin.AdminDeleteMessage(ctx, w.Engine, w.admin, w.post(w.bob, hall, "staff").ID))
		w.post(w.bob, hall, "purge")
		purge(w.admin)
		w.post(w.bob, hall, "job") // of a ban, or the operator's purge
		purge(operator)
		undone := w.post(w.bob, hall, "import")
		w.appendMany(1, func(int) *engine.Event {
			return &engine.Event{Kind: engine.KindDeleted, Room: hall, Payload: &engine.Deleted{Message: undone.ID}}
		})
		w.post(w.cleo, hall, "account")
		w.Succeeds(accounts.DeleteOwnAccount(ctx, w.Engine, w.cleo, true, func(*engine.Batch) error { return nil }))
		stop := moderation.StartPurger(w.Engine, w.Logger())
		time.Sleep(time.Minute)
		w.Must(stop())

		u := w.export(operator, "room=hall&everything=true")
		u.wantTexts("own owner staff purge job import account")
		want := map[string]string{"own": "@bob", "owner": "@ann", "staff": "@admin", "purge": "@admin"}
		for _, row := range u.rows("messages") {
			name := ""
			if by := want[row["text"]]; by != "" {
				name = "'" + by // as the CSV has it
			}
			if row["kind"] != kindDeleted || row["deleted_by"] != name {
				t.Errorf("the row is %v, want it deleted by %q", row, name)
			}
		}
		u.wantIn(firstPage(hall), "does not record who caused it", "Deleted by @ann.")
		u.wantNowhere("Deleted by the server")
	})
}

func TestRepliesToADeletedMessage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	hall := w.AddRoom("hall", w.ann, w.bob, w.cleo)
	offer := w.post(w.cleo, hall, "offer")
	w.reply(w.bob, offer, "refusal")
	threat := w.reply(w.cleo, offer, "threat")
	w.send(w.bob, engine.NewMessage{Room: hall, Body: "protest", ReplyTo: offer.ID, Data: fmt.Sprintf(`{"klatch":{"quote":%q}}`, threat.ID)})
	w.remove(w.cleo, offer)
	w.remove(w.cleo, threat)
	w.Succeeds(accounts.DeleteAccount(t.Context(), w.Engine, operator, w.cleo.User))

	const hidden = "Reply to a message that is not shown"
	person := "user=" + w.cleo.User.String()
	for _, who := range []*engine.Identity{operator, w.admin} {
		u := w.export(who, person)
		u.wantTexts("refusal protest")
		u.wantIn(firstPage(hall), hidden)
		u.wantNowhere("offer", "threat")
	}
	u := w.export(operator, person+"&everything=true")
	u.wantNowhere(hidden)
	u.wantIn(firstPage(hall), "cleo</bdi></strong> <span><bdi>[deleted message] offer", "[deleted message] threat")
}

func TestPollsSayWhatTheirTotalsLack(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	hall := w.AddRoom("hall", w.ann)
	poll := w.send(w.ann, engine.NewMessage{Room: hall, Body: "Tea?\n- yes\n- no", Data: `{"klatch":{"poll":"single"}}`})
	u := w.export(operator, "room=hall")
	for _, page := range []string{"index.html", firstPage(hall)} {
		u.wantIn(page, removedVotes, "klatch admin export --everything")
	}
	w.remove(w.ann, poll)
	u = w.export(operator, "room=hall&everything=true")
	u.wantIn(firstPage(hall), "Tea?\n- yes\n- no", "its votes were deleted with it")
	u.wantNowhere(`<div class="poll">`)
}
