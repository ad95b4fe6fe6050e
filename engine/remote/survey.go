package remote

import (
	"context"
	"errors"
	"net"
	"net/url"
	"strings"
	"sync"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/remote/wire"
)

// Surveyed is the answer of a host to Survey.
type Surveyed struct {
	Address string
	Last    engine.Position // the last record on its disk; 0: it has none
	Err     error           // why it has not answered
}

// Survey asks each host of a URL, pawl://H1:PORT,H2:PORT,H3:PORT, for the end of its journal. It needs no
// keeper, and waits for no host that is down.
func Survey(ctx context.Context, u *url.URL, o engine.Options) []Surveyed {
	hosts := strings.Split(u.Host, ",")
	answers := make([]Surveyed, len(hosts))
	var asking sync.WaitGroup
	for i, host := range hosts {
		one, a := *u, &answers[i]
		one.Host, a.Address = host, host
		asking.Go(func() { a.Last, a.Err = surveyHost(ctx, &one, o) })
	}
	asking.Wait()
	return answers
}

func surveyHost(ctx context.Context, u *url.URL, o engine.Options) (engine.Position, error) {
	o.App = "" // a host of an earlier release refuses that at once
	c, err := newClient(u, o)
	if err != nil {
		return 0, err
	}
	conn, _, _, err := c.greet(ctx, wire.Hello{Probe: true, Survey: true})
	if err == nil {
		_ = conn.Close()
	}
	switch r, isRefusal := errors.AsType[*refused](err); {
	case isRefusal && r.last != nil:
		return *r.last, nil
	case isRefusal, err == nil:
		return 0, errors.New("it does not tell the end of its journal")
	}
	return 0, err
}

// answerSurvey sends the result of last, which may be nil.
func answerSurvey(c net.Conn, last func() (engine.Position, error)) {
	refusal := wire.Refusal{Error: *wire.ErrorOf(unavailable("a survey joins nothing"))}
	if last != nil {
		if at, err := last(); err == nil {
			refusal.Last = &at
		}
	}
	_ = answer(c, wire.KindRefusal, refusal) // the other side reports it
}
