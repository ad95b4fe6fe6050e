package bench

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/pawl-go/pawl/internal/devtools/counter"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

// ordersOnPostgres measures JobOrder from Python, on Pawl and on DBOS Transact, which share a private PostgreSQL.
// The style of the code is "async" or "plain".
func (o *LanguagesOptions) ordersOnPostgres(ctx context.Context, root, style string) (*rounds.Report, error) {
	server, err := servers.StartPostgres(ctx, o.Dir)
	if err != nil {
		return nil, err
	}
	defer server.Close()
	programs := filepath.Join(root, "internal", "bench", "languages")
	contenders := []contender{{
		name:    "pawl",
		env:     []string{"PAWL_BIN=" + o.Pawl, "PAWL_ENGINE=" + server.URL(), spawn.PythonPath(root)},
		command: []string{"python3", filepath.Join(programs, "order_with_pawl.py"), style},
	}}
	if !o.Alone {
		packages, err := spawn.PIP(ctx, programs)
		if err != nil {
			return nil, err
		}
		contenders = append(contenders, contender{
			name:    "DBOS",
			env:     []string{"PYTHONPATH=" + packages},
			command: []string{"python3", filepath.Join(programs, "order_with_dbos.py"), style, "postgresql://postgres@" + server.Addr() + "/postgres"},
		})
	}
	jobs := make([]rounds.Job, len(languageClients))
	for _, c := range contenders {
		p, err := o.start(ctx, c, "python", counter.JobOrder)
		if err != nil {
			return nil, err
		}
		defer p.KillGroup()
		for i, n := range languageClients {
			jobs[i].Name = fmt.Sprintf("python %s, postgres, clients %d, order", style, n)
			jobs[i].Sides = append(jobs[i].Sides, o.side(c.name, p, n, counter.JobOrder))
		}
	}
	return rounds.Run(ctx, "an order of three actions from Python, on PostgreSQL", jobs, o.Rounds, o.Progress)
}
