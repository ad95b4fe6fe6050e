package local

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

// If other hosts have the data, a host with a damaged file of the store gives way to them. Any other engine has the only copy, and a
// restart would meet the same file. So only the reads of the damaged part fail, and this file tells the operator which data those are.

// VerifyState checks that the state in a data directory has all its tables and blob files, and every block of them, also while its engine
// runs. It returns the number of bytes that it has checked.
func VerifyState(ctx context.Context, dir string) (int64, error) {
	return store.VerifyDirectory(ctx, filepath.Join(dir, "state"))
}

// VerifyShelf is VerifyState for the files on a shelf. If ctx ends, the error is its cause.
func VerifyShelf(ctx context.Context, s shelf.Shelf) error { return store.VerifyShelf(ctx, s) }

// damagedFiles lists the files in which a read has met damage, until they lose nothing any more.
type damagedFiles struct {
	found chan struct{} // one slot: the faults have to be renewed

	mu     sync.Mutex
	byPath map[string]*damagedFile
}

type damagedFile struct {
	*storefs.Damage
	actors []engine.Actor // the first whose state could not be read
}

// add lists a file, and an actor unless that is the zero actor.
func (x *damagedFiles) add(d *storefs.Damage, a engine.Actor) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.byPath[d.Path] == nil {
		x.byPath[d.Path] = &damagedFile{Damage: d}
		signal(x.found)
	}
	if f := x.byPath[d.Path]; a != (engine.Actor{}) && len(f.actors) < namedInFault && !slices.Contains(f.actors, a) {
		f.actors = append(f.actors, a)
		signal(x.found)
	}
}

func (x *damagedFiles) list() (files []damagedFile) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, path := range slices.Sorted(maps.Keys(x.byPath)) {
		files = append(files, *x.byPath[path])
	}
	return files
}

func (x *damagedFiles) remove(path string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	delete(x.byPath, path)
}

// noteUnreadable follows each read of an actor's state. After damage it lets the fault name the actor. mu is not held.
func (e *Engine) noteUnreadable(a engine.Actor, err error) {
	if err == nil {
		return
	}
	switch d := storefs.DamageIn(err); {
	case d == nil:
	case e.copied != nil:
		e.awaitGivingWay()
	case a != ledger.Actor:
		e.damage.add(d, a)
	}
}

// awaitGivingWay waits for the end of an engine that has met damage, so that the request goes to the next leader in place of failing.
func (e *Engine) awaitGivingWay() {
	select {
	case <-e.over:
	case <-time.After(time.Second): // an opening has no such end
	}
}

// noteJournalDamage ends a host that has read a damaged record, since the other hosts have that record.
func (e *Engine) noteJournalDamage(err error) {
	err = fmt.Errorf("%w. The other hosts have the record: %s", err, e.set.replaceAdvice())
	if e.set.interrupt != nil {
		e.set.interrupt(err)
	} else {
		go e.failLater(err)
	}
	e.awaitGivingWay()
}

// noteDamage is called by a read that has met damage, with any lock held.
func (e *Engine) noteDamage(g *storefs.Guard, d *storefs.Damage) {
	switch s := e.set; {
	case s.interrupt != nil:
		g.Poison()
		s.interrupt(s.needState(d))
	case e.copied != nil:
		storeLogger{e, g}.Fatalf("%v: %s", d, s.replaceAdvice())
	default:
		e.damage.add(d, engine.Actor{})
		e.again.Warn(d.Error() + "; pawl problems names the data that is lost")
	}
}

// The causes of the faults, and how many runs each names.
const (
	causeDamaged   = "state_damaged"
	causePostponed = "work_postponed"
	namedInFault   = 20
)

// keepSurveying keeps the two faults current, until the engine is closed. It sets no timer while there is no damage.
func (e *Engine) keepSurveying() {
	var again <-chan time.Time
	for {
		select {
		case <-e.quit:
			return
		case <-e.damage.found:
		case <-again:
		}
		began := e.set.Now()
		e.reportPostponed()
		if again = nil; e.reportDamage() {
			again = time.After(max(postponeFor, 20*e.set.Now().Sub(began))) // a survey reads all keys of the value log
		}
	}
}

// reportDamage raises or clears the fault for damaged files, and reports whether any is left.
func (e *Engine) reportDamage() bool {
	var texts []string
	for _, damage := range e.damage.list() {
		switch loss, err := e.lossIn(damage.Path); {
		case err != nil:
			texts = append(texts, fmt.Sprintf("%v. Its data could not be listed: %v", damage, err))
		case loss == nil:
			e.damage.remove(damage.Path)
		case loss.IsTable:
			texts = append(texts, fmt.Sprintf("%v. Unreadable: %s", damage, describeTable(loss, damage.actors)))
		default:
			texts = append(texts, fmt.Sprintf("%v. Unreadable: %s", damage, e.describeEntries(loss.Entries)))
		}
	}
	if texts == nil {
		e.ClearFault(causeDamaged)
		return false
	}
	e.RaiseFault(report.Fault{Cause: causeDamaged, Count: len(texts), Error: strings.Join(texts, "; "), Remedy: "Other work continues. If the data belongs to an ended " +
		"run, this fault ends when the run's retention (Keep) ends. To recover lost data, " + e.repairAdvice()})
	return true
}

// lossIn is Store.LossIn without the entries that have changed since the last checkpoint.
func (e *Engine) lossIn(path string) (*store.Loss, error) {
	loss, err := e.st.LossIn(e.lease.patience, path)
	if loss == nil || loss.IsTable {
		return loss, err
	}
	loss.Entries = slices.DeleteFunc(loss.Entries, func(entry engine.Key) bool {
		_, _, err := e.lookup(ledger.Actor, entry)
		return err == nil
	})
	if len(loss.Entries) == 0 {
		return nil, nil
	}
	return loss, nil
}

// adviceForBlobFile says how a directory opens without a blob file. It returns "" unless the error is about the size of such a file.
func adviceForBlobFile(err error) string {
	d := storefs.DamageIn(err)
	if d == nil || d.Size == 0 {
		return ""
	}
	return fmt.Sprintf(". To give up only the large values in that file, which pawl problems then names, run: truncate -s %d %s", d.Size, shell.Word(d.Path))
}

func (e *Engine) repairAdvice() string {
	if e.set.shared != nil {
		return store.DamageAdvice
	}
	return "stop the engine and put back the file from a copy of the directory, or restore a backup with pawl restore"
}

// describeTable names the data of a table, and the actors whose reads have failed.
func describeTable(loss *store.Loss, actors []engine.Actor) string {
	text := "a part of the data between " + describeKey(loss.First) + " and " + describeKey(loss.Last)
	if actors != nil {
		text += ", such as the state of " + nameFirst(actors, engine.Actor.String)
	}
	return text
}

// describeEntries names the data in some entries of the value log, the gravest loss first.
func (e *Engine) describeEntries(entries []engine.Key) string {
	type lostData struct {
		ledger.Lost
		run engine.ID
	}
	var all []lostData
	for _, entry := range entries {
		run, lost := ledger.LostWith(entry)
		all = append(all, lostData{lost, run})
	}
	slices.SortFunc(all, func(x, y lostData) int { return cmp.Or(cmp.Compare(x.Lost, y.Lost), x.run.Compare(y.run)) })
	return nameFirst(slices.Compact(all), func(x lostData) string { return x.Of(e.nameOf(x.run)) })
}

// describeKey names the data at a key of the store.
func describeKey(key []byte) string {
	if len(key) > 0 && key[0] == keys.State {
		if a, _, whole := keys.CutState(key); whole && a != ledger.Actor {
			return "the state of " + a.String()
		}
	}
	return "the engine's records of runs, timers and events"
}

// nameFirst lists the first items, and counts the others.
func nameFirst[T any](items []T, name func(T) string) string {
	var names []string
	for _, x := range items[:min(len(items), namedInFault)] {
		names = append(names, name(x))
	}
	if len(items) > len(names) {
		names = append(names, fmt.Sprintf("and %d more", len(items)-len(names)))
	}
	return strings.Join(names, ", ")
}

// reportPostponed raises or clears the fault for the postponed work of the sweep.
func (e *Engine) reportPostponed() {
	reasons := e.postponed.reasons()
	if len(reasons) == 0 {
		e.ClearFault(causePostponed)
		return
	}
	ids := slices.SortedFunc(maps.Keys(reasons), engine.ID.Compare)
	e.RaiseFault(report.Fault{
		Cause: causePostponed, Count: len(ids),
		Error:  fmt.Sprintf("the timers, events or expiry of %s wait: %v", nameFirst(ids, e.nameOf), reasons[ids[0]]),
		Remedy: "Other work continues, and the engine tries again each minute. If the run has ended, pawl purge deletes it. Otherwise " + e.repairAdvice(),
	})
}

// nameOf returns the actor of a run or a question if any readable entry has it, and else the id. mu is not held.
func (e *Engine) nameOf(id engine.ID) string {
	if ended, _ := e.ledger.EndedRunHead(id); ended != nil && ended.Request.Actor.Type != "" {
		return ended.Request.Actor.String()
	}
	for _, read := range []func(engine.ID) ([]byte, error){e.ledger.RowToView, e.ledger.EndedRow} {
		row, _ := read(id)
		if p, _ := flow.DecodeStored(row); p != nil {
			return p.Request.Actor.String()
		}
	}
	if question, _ := e.ledger.Question(id); question != nil {
		return question.Actor.String()
	}
	return id.String()
}
