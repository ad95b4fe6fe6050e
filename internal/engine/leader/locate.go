package leader

import (
	"cmp"
	"fmt"
	"net"
	"strings"
)

// locate fills in the addresses of a leader on this machine, whose own address is host.
func (c *Config) locate(host string) error {
	if c.Listen == "" {
		advertised, port, err := net.SplitHostPort(c.Advertise)
		if err != nil {
			advertised = c.Advertise
		}
		c.Listen = net.JoinHostPort(host, cmp.Or(port, "0"))
		// Behind a local proxy the route to the servers says nothing. The advertised address may be that of a
		// NAT, so the leader listens on all interfaces.
		if advertised != "" && loopback(host) && !loopback(advertised) {
			c.Listen = net.JoinHostPort("", cmp.Or(port, "0"))
		}
	}
	listens, _, err := net.SplitHostPort(c.Listen)
	if err != nil {
		return fmt.Errorf("parameter listen: %w", err)
	}
	if c.Advertise == "" && (listens == "" || net.ParseIP(listens).IsUnspecified()) {
		c.Advertise = host
	}
	return nil
}

func loopback(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }

// reaching returns the address of this machine from which the first reachable one of the servers is reached.
func reaching(servers string) string {
	for server := range strings.SplitSeq(servers, ",") {
		if c, err := net.Dial("udp", server); err == nil { //nolint:noctx // it sends nothing
			_ = c.Close()
			return c.LocalAddr().(*net.UDPAddr).IP.String()
		}
	}
	return "127.0.0.1"
}
