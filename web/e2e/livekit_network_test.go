package e2e_test

import (
	"strings"
	"testing"

	cdpbrowser "github.com/chromedp/cdproto/browser"
	"github.com/chromedp/chromedp"

	"github.com/klatch-chat/klatch/internal/testenv/twohosts"
)

// TestLiveKitOnlyPort443 calls through the TURN server of the manual, from a network that allows only HTTPS.
func TestLiveKitOnlyPort443(t *testing.T) {
	lab, o := newCallLab(t), newOperator(t, "")
	lab.AddSecondIP()
	lab.DropFromClient("meta l4proto udp")
	lab.DropFromClient("tcp dport != 443")
	o.run("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=turn.example.org -keyout turn.key -out turn.crt")
	turn := strings.NewReplacer("/run/credentials/klatch-livekit.service", o.root, "203.0.113.8", twohosts.SecondIP).
		Replace(o.find("../../docs/run/calls.md", "(?s)```yaml\n(turn:.*?)```"))
	lab.startLiveKit(lab.config(twohosts.ServerIP, "--advertise-internal") + turn)
	_, ada, bob, _ := lab.meet(chromedp.Flag("ignore-certificate-errors", true),
		chromedp.Flag("host-resolver-rules", "MAP turn.example.org* "+twohosts.SecondIP+", MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE 198.51.100.*"))
	converse(ada, bob)
	showCameras(ada, bob)
	const server = "turns:turn.example.org:443?transport=tcp"
	for _, p := range []*talker{ada, bob} {
		p.Until("use no other server", `probe.connections.at(-1).getConfiguration().iceServers.flatMap((s) => s.urls).join() === %q`, server)
		p.ClickOn(visible("call-leave"))
	}

	ada.Click("Administration")
	ada.section("Calls")
	if text := ada.findsProblems("Start test call", "calls-test", "no_response"); !strings.Contains(text, server) {
		t.Errorf("the test call does not report the TURN server: %s", text)
	}
	lab.SetClosed("443/tcp")
	ada.findsProblems("Start test call", "calls-test", "no_response turn_failed")
}

// TestLiveKitOffice has browsers in LiveKit's own network, from which its public address does not respond.
func TestLiveKitOffice(t *testing.T) {
	lab := newCallLab(t)
	lab.DropFromClient("udp dport 5353") // so that hidden addresses stay hidden
	lab.startLiveKit(lab.config(twohosts.VacantIP))
	_, ada, _, _ := lab.meet(chromedp.Flag("use-fake-ui-for-media-stream", false))

	t.Log("a first call works once its prompt is answered, because LiveKit can then reach the browser")
	ada.Eval(`{ const open = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
		const answered = new Promise((resolve) => (window.allow = resolve));
		navigator.mediaDevices.getUserMedia = (options) => answered.then(() => open(options)) }; null`)
	ada.ClickOn(visible("call-button"))
	ada.dockHas("call-problem", "[data-cause=prompt]")
	ada.SetPermission("microphone", cdpbrowser.PermissionSettingGranted)
	ada.Eval("allow()")
	ada.callIs("connected")
}

// TestLiveKitOfficeInternalAddress calls in the same network from behind a computer's firewall, and without a microphone.
func TestLiveKitOfficeInternalAddress(t *testing.T) {
	lab := newCallLab(t)
	lab.needsLiveKit("1.13.6", "--advertise-internal")
	lab.DropFromClient("udp dport 5353") // so that hidden addresses stay hidden
	lab.HideClient()
	lab.startLiveKit(lab.config(twohosts.VacantIP, "--advertise-internal"))
	_, ada, bob, _ := lab.meet(chromedp.Flag("use-fake-ui-for-media-stream", false))
	ada.SetPermission("microphone", cdpbrowser.PermissionSettingGranted)
	bob.SetPermission("microphone", cdpbrowser.PermissionSettingDenied)
	ada.joinCall()
	bob.joinCall()
	bob.hears(ada)
}
