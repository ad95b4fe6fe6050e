package pawl

import (
	"fmt"
	"net/http"
	"reflect"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/access"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/web"
	"github.com/pawl-go/pawl/internal/sys/secret"
)

// ConsoleOption says how people log in to [App.Console]: it is [WithLogin] or [WithPeople].
type ConsoleOption func(*consoleConfig)

// WithPeople admits only the people listed in a file to the console. Each
// line has a name, a role (operator, viewer or monitor) and a token; see docs/operate/console.md. While the file cannot
// be read, the console rejects every login, and logs the reason.
func WithPeople(file string) ConsoleOption {
	return func(c *consoleConfig) { c.people = file }
}

// WithLogin puts the console behind your application's own login, in place of [WithPeople]. For each request, identify
// returns the user's name and a role: operator, viewer or monitor. An empty role gets status 403.
//
// While a request stays open, Pawl calls identify again each second, and ends the request if the result changes.
func WithLogin(identify func(*http.Request) (name, role string)) ConsoleOption {
	return func(c *consoleConfig) { c.identify = identify }
}

// Console returns a handler that serves the web console under /ui/, with the API /v1 that it uses,
// and /metrics. It shows the whole application, not only this worker.
//
//	mux.Handle("/pawl/", http.StripPrefix("/pawl", app.Console(pawl.WithPeople("people"))))
//
// The login is required, since behind a proxy every request seems to come from this machine. Before [App.Start] and after
// [App.Close] its API answers with status 503.
func (a *App) Console(login ConsoleOption) http.Handler {
	var cfg consoleConfig
	login(&cfg)
	if cfg.identify != nil {
		return v1.Behind(&a.api, func(r *http.Request) access.Person {
			name, role := cfg.identify(r)
			return access.Person{Name: name, Role: access.Role(role)}
		})
	}
	door, err := access.NewDoor("", cfg.people, a.cfg.Logger)
	if err != nil {
		a.cfg.Logger.Error("the console admits nobody", "error", err)
	}
	if err := secret.Exposed(cfg.people); err != nil {
		a.cfg.Logger.Warn("others could use the console", "error", err)
	}
	return web.Gate(v1.Guard(&a.api, door), web.Config{AnyHost: true})
}

type consoleConfig struct {
	people   string
	identify func(*http.Request) (name, role string)
}

// checkWrite returns an error if the durable field of an actor type that a write names cannot
// decode its value. Of a key without a field nothing is known. The registry does not change
// any more.
func (g *registry) checkWrite(typ string, w *engine.Write) error {
	t := g.byName[typ]
	if t == nil {
		return nil
	}
	for i := range t.state.Fields {
		c := &t.state.Fields[i]
		if c.Name != w.Key.Field {
			continue
		}
		if c.InMap != w.Key.InMap {
			if c.InMap {
				return fmt.Errorf("%s is a map: name an entry of it", c.Path)
			}
			return fmt.Errorf("%s is no map: it has no entries", c.Path)
		}
		for _, in := range fieldTypeOf(c.Type).Contents {
			if err := valuecodec.Decode(t.state.Codec, w.Value, reflect.New(in).Interface()); err != nil {
				return fmt.Errorf("%s cannot hold this value: %w", c.Path, err)
			}
		}
	}
	return nil
}

// schema returns the JSON Schemas of a method's argument and result, or nil if the codec is not
// JSON.
func (a *App) schema(typ, name string) (in, out map[string]any) {
	t := a.reg.byName[typ]
	if _, isJSON := a.cfg.Codec.(exactjson.Codec); t == nil || !isJSON || t.rt.Methods[name] == nil {
		return nil, nil
	}
	m, ok := t.rt.Methods[name].Code.(*method)
	if !ok {
		return nil, nil
	}
	of := func(t reflect.Type) map[string]any {
		if t == reflect.TypeFor[None]() {
			return nil
		}
		return v1.SchemaOf(t)
	}
	return of(m.in), of(m.out)
}
