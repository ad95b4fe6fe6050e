package pawltest

import (
	"context"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The engines of tests have URLs with a scheme of their own: "pawltest:7/0" is the
// engine of world 7 for worker 0. So a test can use the program's own function
// that opens its app.

func init() { engine.Register("pawltest", openDoor) }

// doors holds the functions that open the engines of the running tests, by id.
type doors struct {
	sync.Mutex
	last int
	open map[string]func(part string) (engine.Engine, error)
}

var worlds doors

func (d *doors) add(open func(part string) (engine.Engine, error)) (id string) {
	d.Lock()
	defer d.Unlock()
	if d.open == nil {
		d.open = map[string]func(string) (engine.Engine, error){}
	}
	d.last++
	id = strconv.Itoa(d.last)
	d.open[id] = open
	return id
}

func (d *doors) remove(id string) {
	d.Lock()
	defer d.Unlock()
	delete(d.open, id)
}

func openDoor(_ context.Context, u *url.URL, _ engine.Options) (engine.Engine, error) {
	id, part, _ := strings.Cut(u.Opaque, "/")
	worlds.Lock()
	open := worlds.open[id]
	worlds.Unlock()
	if open == nil {
		return nil, fmt.Errorf("open engine %s: its test has ended, or does not exist", u)
	}
	return open(part)
}

// door returns the engine for the client or a worker of the world.
func (w *World) door(part string) (engine.Engine, error) {
	switch part {
	case "client":
		return w.client, nil
	case "check":
		return borrowed{w.eng}, nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range w.mu.workers {
		if strconv.Itoa(c.rank) == part {
			return &door{c}, nil
		}
	}
	return nil, fmt.Errorf("open engine: the world has no worker %q", part)
}
