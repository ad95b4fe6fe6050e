package handshake

import (
	"crypto/tls"
	"fmt"
	"net"
)

const (
	exporterLabel = "EXPORTER-pawl-handshake"
	exportedBytes = 32
)

// exported returns key material that only the two ends of the connection's TLS session know, or zeros without TLS. It
// looks below connections that have a method NetConn.
func exported(conn net.Conn) ([]byte, error) {
	for {
		if c, ok := conn.(*tls.Conn); ok {
			state := c.ConnectionState()
			b, err := state.ExportKeyingMaterial(exporterLabel, nil, exportedBytes)
			if err != nil {
				return nil, fmt.Errorf("bind to TLS: %w", err)
			}
			return b, nil
		}
		outer, ok := conn.(interface{ NetConn() net.Conn })
		if !ok {
			return make([]byte, exportedBytes), nil
		}
		conn = outer.NetConn()
	}
}
