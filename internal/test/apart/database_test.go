//go:build linux && (systems || packages)

package apart

import (
	"context"
	"fmt"
	"maps"
	"net"
	"os"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

// The roles in the database. As on a managed service, the shop's role has no privilege beyond its own database.
const (
	owner     = "shop"
	superuser = "postgres"
)

// serverSettings let the containers reach a server.
func (p *platform) serverSettings() []string {
	return []string{"listen_addresses=127.0.0.1," + databaseAddress, "unix_socket_directories=" + p.path("sockets"), "hba_file=" + p.path("pg_hba.conf")}
}

func (p *platform) startDatabase() {
	const access = "local all all trust\nhost all all all trust\nhost replication all all trust\n"
	must(p.t, os.WriteFile(p.path("pg_hba.conf"), []byte(access), 0o644))
	must(p.t, os.Mkdir(p.path("sockets"), 0o700))
	must(p.t, os.Chmod(p.path("sockets"), 0o777|os.ModeSticky))
	p.primary = rig.Postgres(p.t, "", p.serverSettings()...)
	p.addServer(p.primary)
	conn := p.connect("postgres")
	defer conn.Close(p.t.Context())
	for _, statement := range []string{"CREATE ROLE " + owner + " LOGIN", "CREATE DATABASE shop OWNER " + owner} {
		_, err := conn.Exec(p.t.Context(), statement)
		must(p.t, err)
	}
}

func (p *platform) addServer(s *servers.Postgres) {
	p.servers = append(p.servers, s)
	log := p.path(fmt.Sprintf("postgres%d.log", len(p.servers)))
	p.t.Cleanup(func() { must(p.t, os.WriteFile(log, []byte(s.Log()), 0o600)) })
}

// startReplica adds a synchronous replica, as the second host of the URL.
func (p *platform) startReplica() *servers.Postgres {
	replica, err := servers.StartReplica(p.t.Context(), p.primary.Addr(), p.serverSettings()...)
	must(p.t, err)
	p.t.Cleanup(replica.Close)
	p.addServer(replica)
	p.sql("ALTER SYSTEM SET synchronous_standby_names = '*'", "SELECT pg_reload_conf()")
	p.await("the replica to be synchronous", func() bool {
		return p.count("SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'sync'") == 1
	})
	return replica
}

// url returns the URL by which a container reaches the database. It is all that a process is told.
func (p *platform) url(user string) string {
	parameters := maps.Clone(p.parameters)
	var hosts []string
	for _, s := range p.servers {
		switch _, port, _ := net.SplitHostPort(s.Addr()); p.network {
		case open:
			hosts = append(hosts, s.Addr())
		case walled:
			hosts = append(hosts, net.JoinHostPort(databaseAddress, port))
		case socket:
			parameters.Set("host", p.path("sockets"))
			parameters.Set("port", port)
		}
	}
	return fmt.Sprintf("postgres://%s@%s/shop?%s", user, strings.Join(hosts, ","), parameters.Encode())
}

// connect opens a session of the superuser on the primary. The caller closes it.
func (p *platform) connect(database string) *pgx.Conn {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), patience)
	defer cancel()
	conn, err := pgx.Connect(ctx, fmt.Sprintf("postgres://%s@%s/%s?sslmode=disable", superuser, p.primary.Addr(), database))
	must(p.t, err)
	return conn
}

// sql runs statements in the shop's database.
func (p *platform) sql(statements ...string) {
	p.t.Helper()
	conn := p.connect("shop")
	defer conn.Close(p.t.Context())
	for _, statement := range statements {
		_, err := conn.Exec(p.t.Context(), statement)
		must(p.t, err)
	}
}

// count returns the result of a query for one number.
func (p *platform) count(query string, args ...any) (n int) {
	p.t.Helper()
	conn := p.connect("postgres")
	defer conn.Close(p.t.Context())
	must(p.t, conn.QueryRow(p.t.Context(), query, args...).Scan(&n))
	return n
}

// sessions counts the connections of all processes.
func (p *platform) sessions() int {
	return p.count("SELECT count(*) FROM pg_stat_activity WHERE usename = $1", owner)
}

// sessionsOf counts the connections of one process on the walled network.
func (p *platform) sessionsOf(c *process) int {
	return p.count("SELECT count(*) FROM pg_stat_activity WHERE host(client_addr) = $1", c.address)
}

// endSessionsOf ends the connections of one process on the walled network, as an operator or a proxy's restart does.
func (p *platform) endSessionsOf(c *process) {
	p.t.Helper()
	var ended int
	p.await("a session of "+c.name, func() bool {
		ended = p.count("SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE host(client_addr) = $1", c.address)
		return ended > 0 || *routed // a worker that reaches the leader has no session
	})
	p.note("%d sessions of %s are ended", ended, c.name)
}
