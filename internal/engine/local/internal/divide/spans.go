package divide

import (
	"fmt"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// SpanError refuses a copy in which open trees of invocations span groups. Parked and failed invocations count as open, since an
// operator can resume them.
type SpanError struct {
	Count int
	// Trees describes the first 20 trees: the id and the name of the outermost invocation, and one link between two groups.
	Trees []string
}

const mostSpansNamed = 20

func (e *SpanError) Error() string {
	var b strings.Builder
	if e.Count == 1 {
		b.WriteString("an open tree of invocations spans groups")
	} else {
		fmt.Fprintf(&b, "%d open trees of invocations span groups", e.Count)
	}
	b.WriteString(", and with shards a tree must stay in its group:\n  " + strings.Join(e.Trees, "\n  "))
	if more := e.Count - len(e.Trees); more > 0 {
		fmt.Fprintf(&b, "\n  and %d more", more)
	}
	b.WriteString("\nLet these trees end, or cancel or skip them, and make a new backup. In the code, give the actors of a tree ids with a common prefix, " +
		"such as acme and acme:17, or reach the other group with a start, a tell or an event")
	return b.String()
}

// linkChecker is the ledger.Surveyor that finds the links between groups.
type linkChecker struct {
	*trees
	spans    *SpanError
	reported map[engine.ID]bool // has the roots of the trees in spans
}

func (c *linkChecker) Row(row []byte) error {
	p, err := flow.DecodeCopied(row)
	if err == nil {
		c.check(p.Request.ID, homeOf(p.Request), p.Links())
	}
	return err
}

// LastRow treats a failed delegate as open while its run may renew it. Any other row with a link to another group is left out.
func (c *linkChecker) LastRow(row []byte) error {
	p, err := flow.DecodeCopied(row)
	if err != nil {
		return err
	}
	r, from := p.Request, homeOf(p.Request)
	if g := r.Delegation; g != nil && c.homes[g.Join].open {
		c.check(g.Join, from, p.Links())
		return nil
	}
	r.Delegation = nil
	if _, _, crosses := c.crossing(from, p.Links()); crosses {
		if c.noLastRow[r.ID] = true; r.IsRun() {
			c.noRedo++
		}
	}
	return nil
}

func (c *linkChecker) EndedRun(x *ledger.EndedRun) {
	links := make([]flow.Link, len(c.aftermath[x.ID]))
	for i, id := range c.aftermath[x.ID] {
		links[i] = flow.Link{Kind: flow.AwaitsUndo, ID: id}
	}
	c.check(x.ID, c.homes[x.ID], links)
}

func (c *linkChecker) IfUnused(join engine.ID, r *engine.Request) {
	c.check(join, c.homeOfJoin(join, homeOf(r)), []flow.Link{{Kind: flow.HasResultFor, Actor: r.Actor}})
}

func (*linkChecker) Awaited(engine.ID, engine.Actor) {}

// homeOfJoin returns the home of a join. One for which no invocation waits any longer goes with the first part that refers to it.
func (c *linkChecker) homeOfJoin(join engine.ID, part home) home {
	if _, known := c.homes[join]; !known {
		c.homes[join] = home{actor: part.actor, method: part.method}
	}
	return c.homes[join]
}

// check reports the tree of an id if one of some links leads to another group.
func (c *linkChecker) check(id engine.ID, from home, links []flow.Link) {
	kind, to, crosses := c.crossing(from, links)
	if !crosses {
		return
	}
	root := c.rootOf(id)
	if c.reported[root] {
		return
	}
	c.reported[root] = true
	if c.spans.Count++; len(c.spans.Trees) < mostSpansNamed {
		c.spans.Trees = append(c.spans.Trees, fmt.Sprintf("%v %v: %v %s %v", root, c.homes[root], from, kind, to))
	}
}

func (h home) String() string {
	if h.method == (home{}).method || h.method.Value() == "" || h.method.Value() == engine.WorkflowMethod {
		return h.actor.String()
	}
	return h.actor.String() + "." + h.method.Value()
}

// crossing returns the first of some links that leads to another group.
func (c *linkChecker) crossing(from home, links []flow.Link) (_ flow.LinkKind, to home, crosses bool) {
	seen := map[engine.ID]bool{}
	for _, l := range links {
		to, counts := c.homes[l.ID], c.homes[l.ID].open
		switch {
		case l.ID.IsZero():
			to, counts = home{actor: l.Actor}, true
		case l.Kind == flow.DelegatedBy:
			to, counts = c.homeOfJoin(l.ID, from), true
		case l.Kind == flow.AwaitsUndo:
			to, counts = c.openOutside(from.actor.Group(), l.ID, seen)
		}
		if counts && to.actor.Group() != from.actor.Group() {
			return l.Kind, to, true
		}
	}
	return "", home{}, false
}

// openOutside looks for an open undo or delegate outside of a group, as the sweep would reach it from an id.
func (c *linkChecker) openOutside(group string, id engine.ID, seen map[engine.ID]bool) (home, bool) {
	if h := c.homes[id]; h.open || seen[id] {
		return h, h.serves && h.actor.Group() != group
	}
	if c.aftermath[id] != nil {
		seen[id] = true
	}
	for _, below := range c.aftermath[id] {
		if h, found := c.openOutside(group, below, seen); found {
			return h, true
		}
	}
	return home{}, false
}
