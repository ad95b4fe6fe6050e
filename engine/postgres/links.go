package postgres

import (
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/pawl-go/pawl/internal/sys/socket"
)

// links knows the open connections of a process, to leave a host that has fallen silent. A machine that dies sends
// no reset, and pgx would wait for it when it cancels a statement, when it closes, and at each new connection.
type links struct {
	mu           sync.Mutex
	open         []link
	good, silent string  // the addresses that have answered last, and that have not
	abandoned    []int64 // the marks of dropped connections, whose sessions the server may still have
}

type link struct {
	socket  net.Conn
	address string
	mark    int64 // see markKey
	since   time.Time
	closed  <-chan struct{}
}

var errNoCancel = errors.New("statements are not cancelled")

// configure fills in the configuration of one new connection. It reads passwords and certificates again.
func (d *database) configure(ctx context.Context, c *pgx.ConnConfig) error {
	fresh, err := d.readConfig()
	if err != nil {
		return err
	}
	*c = *fresh.ConnConfig
	d.links.order(ctx, &c.Config)
	var last link
	var connected atomic.Bool
	dial := c.DialFunc
	c.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		if connected.Load() { // pgx dials again only to cancel, and holds a place of the pool meanwhile
			return nil, errNoCancel
		}
		conn, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		last = link{socket: socket.Quick(conn), address: address}
		return last.socket, nil
	}
	c.OnNotice = noteWarning
	c.AfterConnect = func(ctx context.Context, conn *pgconn.PgConn) error {
		connected.Store(true)
		last.since, last.closed, last.mark = time.Now(), conn.CleanupDone(), rand.Int64()
		conn.CustomData()[markKey] = last.mark
		d.links.add(last)
		return watchSocket(ctx, conn)
	}
	return nil
}

// order resolves the hosts, and puts the address that has answered last first, and a silent one last.
func (l *links) order(ctx context.Context, c *pgconn.Config) {
	var all []*pgconn.FallbackConfig
	for _, h := range hostsOf(c) {
		names := []string{h.Host}
		if network, _ := pgconn.NetworkAddress(h.Host, h.Port); network == "tcp" {
			if found, err := c.LookupFunc(ctx, h.Host); err == nil && len(found) > 0 { // else pgx reports the error
				names = found
			}
		}
		for _, name := range names {
			all = append(all, &pgconn.FallbackConfig{Host: name, Port: h.Port, TLSConfig: h.TLSConfig}) // which has the name to verify
		}
	}
	l.mu.Lock()
	rank := map[string]int{l.silent: 1}
	rank[l.good] = -1
	l.mu.Unlock()
	slices.SortStableFunc(all, func(a, b *pgconn.FallbackConfig) int { return rank[addressOf(a)] - rank[addressOf(b)] })
	c.Host, c.Port, c.TLSConfig, c.Fallbacks = all[0].Host, all[0].Port, all[0].TLSConfig, all[1:]
}

func hostsOf(c *pgconn.Config) []*pgconn.FallbackConfig {
	return append([]*pgconn.FallbackConfig{{Host: c.Host, Port: c.Port, TLSConfig: c.TLSConfig}}, c.Fallbacks...)
}

func addressOf(h *pgconn.FallbackConfig) string {
	_, address := pgconn.NetworkAddress(h.Host, h.Port)
	return address
}

func (l *links) add(opened link) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.good = opened.address
	l.open = append(slices.DeleteFunc(l.open, func(k link) bool {
		select {
		case <-k.closed:
			return true
		default:
			return false
		}
	}), opened)
}

// drop closes the connections that were open before a statement that got no answer.
func (l *links) drop(before time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.open = slices.DeleteFunc(l.open, func(k link) bool {
		if k.since.After(before) {
			return false
		}
		_ = k.socket.Close() // pgx may have closed it
		l.abandoned = append(l.abandoned, k.mark)
		if k.address == l.good {
			l.good, l.silent = "", k.address
		}
		return true
	})
}

// within bounds the time of a statement. If stop is called after that time, it drops the connections.
func (d *database) within(ctx context.Context, wait time.Duration) (_ context.Context, stop func()) {
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, wait)
	return ctx, func() {
		if cancel(); time.Since(began) >= wait {
			d.links.drop(began)
		}
	}
}
