package program

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/pawl-go/pawl/queue"
)

// String gives the program as text for people.
func (p *Program) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "durability %v, schedule %d\n", cmp.Or(p.Durability, queue.Process), p.Seed)
	for i, hosts := range p.Workers {
		fmt.Fprintf(&b, "component c%d hosts", i+1)
		for _, t := range hosts {
			fmt.Fprintf(&b, " %s", p.Types[t].text())
		}
		b.WriteString("\n")
	}
	for i, calls := range p.Clients {
		fmt.Fprintf(&b, "client %d\n", i+1)
		for _, c := range calls {
			if c.Verb == FileClaims || c.Verb == FillPlaces || c.Verb == Browse || c.Verb == ChargeFees || c.Verb == TendMeters || c.Verb == WriteLots || c.Verb == SearchLots || c.Verb == EraseCustomer || c.Verb == FillInbox {
				fmt.Fprintf(&b, "  %s\n", c.Verb)
				continue
			}
			if c.Verb == Shop {
				b.WriteString("  starts, cancels and repairs orders\n")
				continue
			}
			if c.Verb == Visit {
				b.WriteString("  visits the desks\n")
				continue
			}
			if c.Verb == SendNotes || c.Verb == Subscribe || c.Verb == Follow || c.Verb == Attend {
				fmt.Fprintf(&b, "  for the digests: %s%s\n", c.Verb, when(p.BriefKeep, ", with a brief Keep"))
				continue
			}
			key := ""
			if c.Key != "" {
				key = " with key " + c.Key + when(c.Again > 0, " and again after %v", c.Again)
			}
			fmt.Fprintf(&b, "  %s%s ", c.Verb, key+when(c.Offers, " by an offer")+when(c.Within > 0, " within %v", c.Within)+when(c.After > 0, " after %v", c.After))
			p.write(&b, c.Script, "  ")
		}
	}
	for _, f := range p.Failures {
		fmt.Fprintf(&b, "at step %d: %s\n", f.Step, f)
	}
	for _, m := range p.Moments {
		fmt.Fprintf(&b, "after %v: %s%s\n", m.At, m.Trouble, when(m.Down > 0, " for %v", m.Down))
	}
	b.WriteString(when(p.Rests, "attempts rest\n") + when(p.Pages, "tells go to disk\n") + when(p.Ahead, "the sweep reads ahead\n"))
	b.WriteString(when(p.Linger > 0, "runs are suspended after %v\n", p.Linger))
	b.WriteString(when(p.Walk != nil, "the releases have the builds %v, and the versions %q\n", p.Walk, p.Versions))
	b.WriteString(when(p.RollsBack, "an operator makes each release current that comes back\n"))
	b.WriteString(when(p.SideBySide, "the last component keeps the first release beside the second\n"))
	b.WriteString(when(p.Lapses, "it runs again after the end of Keep, and after a restore\n"))
	b.WriteString(when(p.Replies, "runs reply to their events\n") + when(p.LateSweeps, "the sweep lags\n"))
	b.WriteString(when(p.DeskRepairs, "an operator resumes and redoes desks\n") + when(p.Forgets, "the journal keeps no outcomes\n"))
	b.WriteString(when(p.Apart != "", "%s components store each value apart\n", p.Apart))
	b.WriteString(p.turnsText())
	if p.LastCrash {
		b.WriteString("at the end: crash\n")
	}
	return b.String()
}

// when formats a text if a condition holds.
func when(holds bool, format string, args ...any) string {
	if !holds {
		return ""
	}
	return fmt.Sprintf(format, args...)
}

func (t Type) text() string {
	return t.Name + when(t.Early, " (begins early)") + when(t.Pass, " (passes while retrying)") + when(t.Limit, " (limited)") +
		when(t.Opaque, " (opaque)") + when(t.Impatient, " (impatient)") + when(t.Timeout > 0, " (times out after %v)", t.Timeout)
}

func (a Act) text() string {
	return string(a.Verb) + when(a.Lines != nil, " %v", a.Lines) + when(a.Beside, " beside") + when(a.CleanUp, " to clean up") + when(a.Declared != 0, " to be kept") +
		when(a.Undo, " with undo") + when(a.Function, " function") + when(a.Limit, " under the limit") + when(a.Attempts > 0, " in %d tries", a.Attempts) +
		when(a.Saves, " that saves progress") +
		when(a.After > 0, " after %v", a.After) + when(a.Within > 0, " within %v", a.Within) + when(a.Offered, " offered") +
		when(a.Batch.Most > 0, " a batch %v", a.Batch) + when(a.Shared, " shared") + when(a.Late, " with late answers") + when(a.Closes, " and close") +
		when(a.UntilPaid > 0, " up to %d times", a.UntilPaid) + when(a.Pass, " or fail") + when(a.Unchanged, " (with its error)") + when(a.Catch != "", " or %s", a.Catch)
}

func (p *Program) write(b *strings.Builder, script int, indent string) {
	s := &p.Scripts[script]
	fmt.Fprintf(b, "%v [%d]\n", p.Actors[s.Actor], script)
	if s.Again > 0 {
		fmt.Fprintf(b, "%s  %d times again after %v, at the end\n", indent, s.Again, s.After)
	}
	b.WriteString(when(s.Locks, "%s  under a lock\n", indent) + when(s.Loops > 0, "%s  in %d rounds\n", indent, s.Loops+1))
	for _, a := range s.Acts {
		fmt.Fprintf(b, "%s  %s", indent, a.text())
		if a.has() {
			b.WriteString(" ")
			p.write(b, a.Script, indent+"  ")
		} else {
			b.WriteString("\n")
		}
	}
	fmt.Fprintf(b, "%s  %s", indent, s.End)
	if s.tails() {
		b.WriteString(" ")
		p.write(b, s.Next, indent+"  ")
	} else {
		b.WriteString("\n")
	}
}

// String describes the failure.
func (f Failure) String() string {
	switch f.Trouble {
	case Death:
		return fmt.Sprintf("death of the component whose turn it is, noticed %d steps later, back %d after that", f.Notice, f.Back)
	case Suspicion:
		return fmt.Sprintf("the component whose turn it is is declared failed and goes on as a zombie; another one in its place %d steps later", f.Back)
	case Crash:
		return "the process dies"
	}
	return string(f.Trouble)
}
