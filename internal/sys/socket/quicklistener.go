package socket

import "net"

// QuickListener returns a listener whose connections are [Quick]. Below TLS it is the only way to get such connections.
func QuickListener(l net.Listener) net.Listener { return quickListener{l} }

type quickListener struct{ net.Listener }

// Accept implements net.Listener.
func (l quickListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return Quick(c), nil
}
