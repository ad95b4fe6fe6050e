package servers

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// Postgres is a PostgreSQL server. It trusts every user of the loopback.
type Postgres struct {
	dir, addr string
	settings  []string
	running   *spawn.Process
	earlier   string // the output of the lives that have ended
}

// StartPostgres creates a cluster in a new directory under parent ("": that for temporary files), and starts it.
// Settings are such as "max_connections=20". Under root the server runs as the user postgres, who must be able to
// enter parent.
func StartPostgres(ctx context.Context, parent string, settings ...string) (*Postgres, error) {
	return newPostgres(ctx, parent, settings, "initdb", "--username=postgres", "--auth=trust", "--encoding=UTF8", "--no-locale", "--no-sync")
}

// StartReplica starts a server that copies the one at an address. Settings are as for StartPostgres.
func StartReplica(ctx context.Context, primary string, settings ...string) (*Postgres, error) {
	return newPostgres(ctx, "", settings, "pg_basebackup", "--dbname=postgres://postgres@"+primary, "--write-recovery-conf", "--checkpoint=fast", "--no-sync")
}

func newPostgres(ctx context.Context, parent string, settings []string, create ...string) (*Postgres, error) {
	addrs, err := ports.Addresses(1)
	if err != nil {
		return nil, err
	}
	p := &Postgres{addr: addrs[0], settings: settings}
	if p.dir, err = os.MkdirTemp(parent, "pawl-postgres-"); err != nil {
		return nil, err
	}
	if os.Getuid() == 0 {
		err = exec.CommandContext(ctx, "chown", "postgres", p.dir).Run()
	}
	if err == nil {
		err = p.run(ctx, create...)
	}
	if err == nil {
		err = p.Start(ctx)
	}
	if err != nil {
		p.Close()
		return nil, fmt.Errorf("start PostgreSQL: %w", err)
	}
	return p, nil
}

// AsPostgres returns the command line for a program of PostgreSQL, none of which runs as root.
func AsPostgres(program string, args ...string) []string {
	for _, dir := range []string{"/usr/sbin/", "/usr/lib/postgresql/*/bin/"} { // Debian does not put them on the path
		if found, _ := filepath.Glob(dir + program); found != nil {
			program = found[len(found)-1]
		}
	}
	line := append([]string{program}, args...)
	if os.Getuid() == 0 {
		line = append([]string{"setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups"}, line...)
	}
	return line
}

// run runs a program on the directory of the server.
func (p *Postgres) run(ctx context.Context, command ...string) error {
	line := AsPostgres(command[0], append(command[1:], "--pgdata="+p.dir)...)
	if out, err := exec.CommandContext(ctx, line[0], line[1:]...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", command[0], err, out)
	}
	return nil
}

// Addr returns HOST:PORT.
func (p *Postgres) Addr() string { return p.addr }

// URL is that of the database postgres, for the superuser. It has no parameters.
func (p *Postgres) URL() string { return "postgres://postgres@" + p.addr + "/postgres" }

// PID is that of the server's first process. The module internal/bench/dbos uses it.
func (p *Postgres) PID() int { return p.running.PID() }

// Start starts a server that does not run, and waits until it accepts connections.
func (p *Postgres) Start(ctx context.Context) error {
	host, port, err := net.SplitHostPort(p.addr)
	if err != nil {
		return err
	}
	line := AsPostgres("postgres", "-D", p.dir, "-h", host, "-p", port, "-k", "")
	for _, s := range p.settings {
		line = append(line, "-c", s)
	}
	p.earlier = p.Log()
	if p.running, err = spawn.Start("PostgreSQL", nil, line[0], line[1:]...); err != nil {
		return err
	}
	_, err = p.running.Line(ctx, "ready to accept")
	return err
}

// Log returns the output of the server, through all its starts.
func (p *Postgres) Log() string {
	if p.running == nil {
		return p.earlier
	}
	return p.earlier + p.running.Output() + "\n"
}

// Stop ends the sessions and then the server, with a checkpoint, as a planned restart does.
func (p *Postgres) Stop(ctx context.Context) error {
	if err := p.run(ctx, "pg_ctl", "stop", "--mode=fast"); err != nil {
		return err
	}
	<-p.running.Silent()
	return nil
}

// Promote makes a replica a primary.
func (p *Postgres) Promote(ctx context.Context) error { return p.run(ctx, "pg_ctl", "promote") }

// Kill ends all processes of the server at once, without a checkpoint: the next start recovers as after a crash.
func (p *Postgres) Kill() {
	_ = p.run(context.Background(), "pg_ctl", "stop", "--mode=immediate") // it may have ended by itself
	p.running.Kill()
	<-p.running.Silent()
}

// Close ends the server and removes its data.
func (p *Postgres) Close() {
	if p.running != nil {
		p.Kill()
	}
	_ = os.RemoveAll(p.dir) // it is temporary
}
