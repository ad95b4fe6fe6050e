package servers

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
)

// Fleet is the running systems on which an engine stands.
type Fleet struct {
	// Flags are further flags of pawl serve.
	Flags []string
	// URL returns that of an application, with at least one parameter. It is nil if the servers
	// have the data themselves.
	URL   func(app string) string
	Parts []Part // that can be killed
	Close func() // ends all of them
}

// Part is a process of an Fleet.
type Part struct {
	Name  string // of its kind
	Vital bool   // calls may wait until it is back
	Kill  func()
	Start func(context.Context) error
}

var engines = map[string]func(ctx context.Context, dir string, small bool) (*Fleet, error){
	"hosts":    func(context.Context, string, bool) (*Fleet, error) { return &Fleet{Close: func() {}}, nil },
	"kafka":    startKafka,
	"postgres": startPostgres,
}

// FleetNames returns the kinds of engines, sorted.
func FleetNames() []string { return slices.Sorted(maps.Keys(engines)) }

// StartFleet starts the systems of an engine, with their data in an existing directory. If small is
// set, each system is one process.
func StartFleet(ctx context.Context, name, dir string, small bool) (*Fleet, error) {
	start := engines[name]
	if start == nil {
		return nil, fmt.Errorf("there is no engine %q: name one of %s", name, strings.Join(FleetNames(), ", "))
	}
	return start(ctx, dir, small)
}

func startKafka(ctx context.Context, dir string, small bool) (*Fleet, error) {
	brokers, single := 3, ""
	if small {
		brokers, single = 1, "&single=yes"
	}
	k, err := StartKafka(ctx, dir, brokers)
	if err != nil {
		return nil, err
	}
	r, err := StartRedis(ctx, dir)
	if err != nil {
		k.Close()
		return nil, err
	}
	e := &Fleet{
		URL:   func(string) string { return "kafka://" + k.Brokers() + "?redis=" + url.QueryEscape(r.URL()) + single },
		Close: func() { k.Close(); r.Kill() },
	}
	for i := range brokers {
		e.Parts = append(e.Parts,
			Part{Name: "broker", Vital: small, Kill: func() { k.Kill(i) }, Start: func(ctx context.Context) error { return k.Restart(ctx, i) }},
			Part{Name: "Redis", Vital: true, Kill: r.Kill, Start: r.Start})
	}
	return e, nil
}

func startPostgres(ctx context.Context, _ string, _ bool) (*Fleet, error) {
	db, err := StartPostgres(ctx, "") // its user may not be allowed into our directory
	if err != nil {
		return nil, err
	}
	return &Fleet{
		URL:   func(app string) string { return db.URL() + "?schema=" + app },
		Parts: []Part{{Name: "database", Vital: true, Kill: db.Kill, Start: db.Start}},
		Close: db.Close,
	}, nil
}
