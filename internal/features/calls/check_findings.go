package calls

import (
	"errors"
	"slices"
	"strings"
)

// CallCheck is what one node has found out about its LiveKit. It omits the checks that a failure prevents.
type CallCheck struct {
	Findings []CallFinding `json:"findings"`
}

// CallFinding is the result of one check.
type CallFinding struct {
	Check   string `json:"check" schema:"enum=livekit|clock|secret|joining|address|tcp|https"`
	Status  string `json:"status" schema:"enum=ok|warning|failed"`
	Value   string `json:"value,omitempty"`   // what was checked or found, such as an address
	Problem string `json:"problem,omitempty"` // a code, such as off or wrong_secret
	Remedy  string `json:"remedy,omitempty"`  // the problem and its remedy, in English
}

// remedies has the text of each problem. The page translates them (web/src/i18n/admin).
var remedies = map[string]string{
	"off":             "Calls are off. Run klatch admin calls config once. Then restart every node with its two settings (klatch.env or .env), and without --outbound off.",
	"unreachable":     "LiveKit does not respond. Start it, read its log, and compare --livekit-url with its port and bind_addresses.",
	"not_livekit":     "This is not LiveKit's API. Point --livekit-url directly at LiveKit's port, usually 7880.",
	"clock":           "The clocks of LiveKit and this node differ. Run NTP on both machines.",
	"wrong_secret":    "LiveKit refuses the secret. Its key klatch (or --livekit-key) needs the value of --livekit-secret; restart both after a change.",
	"too_old":         "This LiveKit is too old: it lacks /rtc/v1. Install the version that the manual names.",
	"refused":         "LiveKit admits nobody. Read its log, and keep room.auto_create on.",
	"no_address":      "LiveKit has not named its address, so the node cannot check the TCP port. Check rtc.node_ip, and make a test call.",
	"private_address": "Only people in this private network can call. For others, run klatch admin calls config with the public --address, and restart LiveKit.",
	"no_tcp":          "LiveKit offers no TCP, which people need where UDP is blocked. Set rtc.tcp_port to 7881.",
	"tcp_closed":      "The TCP port is closed, or the address is wrong. Open the port, or correct --address and restart LiveKit. Behind NAT it may work from outside: a test call shows that.",
	"no_https":        "Browsers allow the microphone only with HTTPS. Set up TLS, and begin --public-url with https://.",
	"no_public_url":   "Without --public-url the node cannot tell whether people use HTTPS, which the microphone needs.",
}

func (c *CallCheck) pass(check, value string)          { c.add(check, "ok", value, "") }
func (c *CallCheck) warn(check, value, problem string) { c.add(check, "warning", value, problem) }
func (c *CallCheck) fail(check, value, problem string) { c.add(check, "failed", value, problem) }

func (c *CallCheck) add(check, status, value, problem string) {
	c.Findings = append(c.Findings, CallFinding{check, status, value, problem, remedies[problem]})
}

// Fields implements feature.Details.
func (c *CallCheck) Fields(server string) (fields []string) {
	for _, f := range c.Findings {
		if fields = append(fields, f.Check, strings.TrimSuffix(f.Status+": "+f.Value, ": ")); f.Remedy != "" {
			fields = append(fields, "", f.Remedy)
		}
	}
	return append(fields, "not checked", "UDP, outer firewalls, your proxy and other nodes. Make a test call from outside: "+server+"/#/admin/calls")
}

// Err implements feature.Outcome.
func (c *CallCheck) Err() error {
	if slices.ContainsFunc(c.Findings, func(f CallFinding) bool { return f.Status == "failed" }) {
		return errors.New("the check of calls has failed")
	}
	return nil
}
