package config

import (
	"cmp"
	"fmt"
	"strconv"
)

// addrFromPort is the variable by which the container image enables PORT. Elsewhere PORT often
// belongs to another program, and must not move a node or open it to the network.
const addrFromPort = "KLATCH_ADDR_FROM_PORT"

// withPort returns the environment with KLATCH_ADDR derived from PORT, if addrFromPort is on and
// no address is given, and the defaults that change with it. As a variable the address overrides
// the file, whose address is usually one on loopback that nobody could reach in a container.
func withPort(flags, environment lookup) (_ lookup, defaults map[string]string, err error) {
	variable := func(name string) string { text, _ := environment(name); return text }
	var on bool
	if err := setSwitch(&on, cmp.Or(variable(addrFromPort), "off")); err != nil {
		return nil, nil, fmt.Errorf("%s: %w", addrFromPort, err)
	}
	if _, given := flags("addr"); !on || given || variable(EnvName("addr")) != "" {
		return environment, nil, nil
	}
	text := cmp.Or(variable("PORT"), "8080")
	port, err := strconv.ParseUint(text, 10, 16)
	if err != nil || port == 0 {
		return nil, nil, fmt.Errorf("PORT: %q is not a valid port: write a number from 1 to 65535, or set %s", text, EnvName("addr"))
	}
	if port == 8081 { // the default of --ops-addr
		defaults = map[string]string{"ops-addr": "127.0.0.1:8082"}
	}
	return func(name string) (string, bool) {
		if name == EnvName("addr") {
			return fmt.Sprintf(":%d", port), true
		}
		return environment(name)
	}, defaults, nil
}
