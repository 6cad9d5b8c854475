package admin

import (
	"cmp"
	"encoding/json"
	"errors"
	"net"
	"net/netip"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

const livekitTemplate = `port: 7880 # keep it private
bind_addresses: [127.0.0.1]
keys: {klatch: }
logging: {level: warn}
rtc:
  node_ip: 0.0.0.0
  use_external_ip: false
  udp_port: 7882
  tcp_port: 7881
  stun_servers: ["0.0.0.0:7882"] # empty means Google's and Twilio's
`

// livekitConfig is a configuration of LiveKit. Changes keep the operator's other settings and comments.
type livekitConfig struct {
	document yaml.Node
	key      string // the name of klatch's API key
}

// parseLiveKit returns a new configuration if text is empty.
func parseLiveKit(text, key string) (*livekitConfig, error) {
	l := livekitConfig{key: key}
	if err := yaml.Unmarshal([]byte(cmp.Or(text, livekitTemplate)), &l.document); err != nil {
		return nil, err
	}
	if text == "" {
		l.at("keys").Content[0].SetString(key)
	}
	if len(l.document.Content) == 0 || l.at("keys", l.key).IsZero() || l.at("rtc", "node_ip").IsZero() {
		return nil, errors.New("it lacks keys." + key + " or rtc.node_ip, so it may serve another program: add them, or remove it")
	}
	return &l, nil
}

// at returns a setting, or the first item if it is a list. For a missing one it returns a new, zero node.
func (l *livekitConfig) at(path ...string) *yaml.Node {
	n := l.document.Content[0]
	for _, key := range path {
		pairs := n.Content
		for n = new(yaml.Node); len(pairs) >= 2; pairs = pairs[2:] {
			if pairs[0].Value == key {
				n = pairs[1]
			}
		}
	}
	if n.Kind == yaml.SequenceNode && len(n.Content) > 0 {
		return n.Content[0]
	}
	return n
}

func (l *livekitConfig) secret() string { return l.at("keys", l.key).Value }

func (l *livekitConfig) update(address, bind netip.Addr, secret string) {
	advertised, stun := l.at("rtc", "node_ip"), l.at("rtc", "stun_servers")
	if host, port, err := net.SplitHostPort(stun.Value); err == nil && host == advertised.Value {
		stun.SetString(net.JoinHostPort(address.String(), port))
	}
	advertised.SetString(address.String())
	l.at("keys", l.key).SetString(secret)
	if !bind.IsValid() {
		return
	}
	root, item := l.document.Content[0], &yaml.Node{Kind: yaml.ScalarNode, Value: bind.String()}
	if l.at("bind_addresses").IsZero() {
		root.Content = append(root.Content, &yaml.Node{Kind: yaml.ScalarNode, Value: "bind_addresses"}, new(yaml.Node))
	}
	if first := l.at("bind_addresses"); first.Tag == "!!str" {
		*first = *item
	} else {
		*first = yaml.Node{Kind: yaml.SequenceNode, Content: []*yaml.Node{item}}
	}
}

func (l *livekitConfig) advertiseInternal(on bool) {
	const name = "advertise_internal_ip"
	if rtc := l.at("rtc"); l.at("rtc", name).IsZero() {
		rtc.Content = append(rtc.Content, &yaml.Node{Kind: yaml.ScalarNode, Value: name}, new(yaml.Node))
	}
	n := l.at("rtc", name)
	n.Kind, n.Tag, n.Value = yaml.ScalarNode, "!!bool", strconv.FormatBool(on)
}

// url returns the URL of the API, by default at the address on which LiveKit listens.
func (l *livekitConfig) url(host string) string {
	if bind, err := netip.ParseAddr(l.at("bind_addresses").Value); err == nil && !bind.IsUnspecified() {
		host = cmp.Or(host, bind.String())
	}
	return "http://" + net.JoinHostPort(cmp.Or(host, "127.0.0.1"), cmp.Or(l.at("port").Value, "7880"))
}

func (l *livekitConfig) mediaPorts() string {
	return cmp.Or(l.at("rtc", "udp_port").Value, "7882") + "/udp and " + cmp.Or(l.at("rtc", "tcp_port").Value, "7881") + "/tcp"
}

func (l *livekitConfig) yaml() (string, error) {
	var text strings.Builder
	e := yaml.NewEncoder(&text)
	e.SetIndent(2)
	err := errors.Join(e.Encode(&l.document), e.Close())
	return text.String(), err
}

// json returns the configuration in one line, which is YAML too.
func (l *livekitConfig) json() (string, error) {
	var settings map[string]any
	err1 := l.document.Decode(&settings)
	text, err2 := json.Marshal(settings)
	return string(text), cmp.Or(err1, err2)
}
