package e2e_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/nodetest"
	"github.com/klatch-chat/klatch/internal/testenv/residue"
)

// wantOnDisk checks that a node's directory has each of the words, or none of them.
func (n *groupNode) wantOnDisk(present bool, words ...string) {
	n.t.Helper()
	var found []string
	look := func() bool {
		var err error
		found, err = residue.Find(vfs.Default, n.data, words...)
		mustSucceed(n.t, err)
		return !slices.ContainsFunc(words, func(word string) bool {
			return !slices.ContainsFunc(found, func(f string) bool { return strings.HasSuffix(f, ": "+word) })
		})
	}
	if present {
		await(n.t, "the disk having "+strings.Join(words, ", "), look)
	} else if look(); len(found) > 0 {
		n.t.Errorf("left on the disk:\n%s", strings.Join(found, "\n"))
	}
}

// requester makes requests that must succeed.
type requester struct {
	node  *groupNode
	token string
}

// do returns the fields of the response that are text.
func (p requester) do(method, path, body string, header ...string) map[string]string {
	t := p.node.t
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, p.node.url()+"/api/v1"+path, strings.NewReader(body))
	mustSucceed(t, err)
	r.Header.Set("Content-Type", "application/json")
	if p.token != "" {
		r.Header.Set("Authorization", "Bearer "+p.token)
	}
	for pair := range slices.Chunk(header, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	response, err := oneShot.Do(r)
	mustSucceed(t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if mustSucceed(t, err); response.StatusCode >= 300 {
		t.Fatalf("%s %s: %s %s", method, path, response.Status, text)
	}
	fields := map[string]string{}
	if path == "/files" { // the first upload of a list
		_, text, _ = bytes.Cut(text, []byte("["))
	}
	_ = json.NewDecoder(bytes.NewReader(text)).Decode(&fields) // it skips the fields of other types
	return fields
}

func (p requester) upload(name, content string) string {
	p.node.t.Helper()
	form := "--x\r\nContent-Disposition: form-data; name=file; filename=" + name + "\r\n\r\n" + content + "\r\n--x--\r\n"
	return p.do("POST", "/files", form, "Content-Type", "multipart/form-data; boundary=x")["id"]
}

// An account, a room and a message use every feature that stores something, and are then deleted. Each
// word that begins with zq stands for one piece of their data.
func TestErasureLeavesNothing(t *testing.T) {
	t.Parallel()
	testenv.Long(t, "decodes a node's whole directory")
	n := newGroup(t, buildKlatch(t), 1).nodes[0]
	nobody := requester{node: n}
	register := func(name, invite string) requester {
		body := `{"username":"` + name + `","password":"correct horse","invite":"` + invite + `"}`
		return requester{n, nobody.do("POST", "/register", body)["token"]}
	}
	admin := register("ada", n.setupInvite())
	bob := register("bob", "")
	user := register("zqfirstname", admin.do("POST", "/admin/invites", `{"uses":5}`)["code"])
	id := user.do("GET", "/me", "")["id"]
	admin.do("PATCH", "/admin/users/"+id, `{"username":"zqusername","display_name":"zqgivenname"}`)
	admin.do("PUT", "/admin/users/"+id+"/provider", `{"issuer":"https://id.example","subject":"zqoldmail@example.org"}`)
	admin.do("PUT", "/admin/users/"+id+"/provider", `{"issuer":"https://id.example","subject":"zqmail@example.org"}`)
	user.token = nobody.do("POST", "/login", `{"username":"zqusername","password":"correct horse"}`, "User-Agent", "zqagent")["token"]
	user.do("PATCH", "/me", `{"display_name":"zqdisplay"}`)
	user.do("PUT", "/me/avatar", string(nodetest.Picture(t, 64, 64)), "Content-Type", "image/png")
	user.do("POST", "/push/key", "")
	user.do("PUT", "/me/push", `{"endpoint":"https://push.invalid/zqdevice","page_url":"https://chat.example.org/","keys":{"auth":"AAAAAAAAAAAAAAAAAAAAAA",
		"p256dh":"BGsX0fLhLEJH-Lzm5WOkQPJ3A32BLeszoPShOUXYmMKWT-NC4v4af5uO5-tKfA-eFivOM1drMV7Oy7ZAaDe_UfU"}}`)
	user.do("PUT", "/me/preferences/notifications", `{"level":"mentions","quiet_hours":{"from":"22:00","to":"07:00","time_zone":"Pacific/Galapagos"}}`)
	user.do("POST", "/me/push/remove", `{"endpoint":"https://push.invalid/zqdevice"}`) // so that nothing is sent
	user.do("POST", "/rooms/direct", `{"users":["bob"]}`)
	user.do("PUT", "/me/blocks/bob", "")
	bob.do("PUT", "/me/blocks/zqusername", "")
	user.do("POST", "/rooms/general/messages", `{"body":"zqownpost","attachments":[{"id":"`+user.upload("zqfilename", "zqcontent")+`"}]}`)
	spam := bob.do("POST", "/rooms/general/messages", `{"body":"stays"}`)["id"]
	user.do("PUT", "/rooms/general/messages/"+spam+"/reactions/%F0%9F%91%8D", "")
	user.do("POST", "/rooms/general/messages/"+spam+"/report", `{"reason":"spam"}`)
	admin.do("POST", "/rooms/general/bans", `{"user":"zqusername","reason":"zqbanreason"}`)
	admin.do("POST", "/admin/bans", `{"user":"zqusername","reason":"zqserverban"}`)
	admin.do("GET", "/admin/users/zqusername/export", "")

	room := "/rooms/" + admin.do("POST", "/rooms", `{"name":"zqoldroom","topic":"zqoldtopic","private":true}`)["id"]
	admin.do("PATCH", "/admin"+room, `{"name":"zqroom","title":"zqtitle","topic":"zqtopic"}`)
	admin.do("PUT", "/admin"+room+"/members/bob", `{"role":"member"}`)
	admin.do("POST", room+"/bans", `{"user":"bob"}`)
	admin.do("POST", "/admin"+room+"/messages", `{"body":"zqsystem"}`)
	admin.do("POST", "/admin/incoming-webhooks", `{"room":"zqroom"}`)
	admin.do("POST", "/admin/outgoing-webhooks", `{"url":"https://bot.invalid/klatch","rooms":["general"],"paused":true}`)
	keyed := "/admin/rooms/" + admin.do("POST", "/admin/rooms", `{"key":"zqkey","title":"zqderived"}`)["id"]

	message := "/rooms/general/messages/" + bob.do("POST", "/rooms/general/messages", `{"body":"zqmessage","data":{"a":"zqdata"}}`)["id"]
	admin.do("PUT", message+"/pin", "")
	admin.do("POST", message+"/report", `{"reason":"zqreport"}`)
	bob.do("PATCH", message, `{"body":"zqedited"}`)
	admin.do("GET", "/search?q=zqedited", "")

	words := strings.Fields(`zqfirstname zqusername zqgivenname zqdisplay zqoldmail zqmail zqagent Galapagos zqownpost zqfilename zqcontent zqbanreason zqserverban
		zqoldroom zqoldtopic zqroom zqtitle zqtopic zqsystem zqkey zqderived zqmessage zqdata zqreport zqedited`)
	export := n.mustKlatch("admin", "export", "--everything", "--secrets")
	words = append(words, regexp.MustCompile(`zqfirstname.*\$argon2id\$[^"]*\$([^"$]+)"`).FindStringSubmatch(export)[1])
	n.wantOnDisk(true, words...)

	admin.do("DELETE", message, "")
	admin.do("DELETE", message+"/report", "") // it stays until it is closed
	admin.do("DELETE", "/admin"+room, "")
	admin.do("DELETE", keyed, "")
	n.mustKlatch("admin", "user", "delete", "zqusername", "--content", "--yes")
	n.mustKlatch("admin", "erase")
	n.wantOnDisk(false, words...)
	n.wantOnDisk(true, "stays")
	n.mustKlatch("admin", "check")
	if log := n.mustKlatch("admin", "audit"); !strings.Contains(log, "delete_room") || !strings.Contains(log, "add_ban") || strings.ContainsAny(log, "~") || strings.Contains(log, "zq") {
		t.Errorf("the audit log has lost entries, or kept names:\n%s", log)
	}
}
