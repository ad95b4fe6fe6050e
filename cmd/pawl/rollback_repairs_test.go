//go:build systems

package main

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/pawl-go/pawl/internal/testkit/rig"
)

// tollOffice is the provider of testdata/barges. It remembers the answer for each idempotency key.
type tollOffice struct {
	mu      sync.Mutex
	moods   map[string]string            // the answer by effect: down, silent, declined, or else granted
	answers map[string]map[string]string // by effect and key
	tries   map[string]int
}

func (o *tollOffice) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	effect, key := r.FormValue("effect"), r.FormValue("key")
	o.mu.Lock()
	if o.tries[effect]++; o.answers[effect] == nil {
		o.answers[effect] = map[string]string{}
	}
	answer := cmp.Or(o.answers[effect][key], o.moods[effect], "granted")
	if paid, isUndo := strings.CutSuffix(effect, " repaid"); isUndo {
		o.answers[paid][key] = "declined"
	} else if key != "" && answer != "down" {
		o.answers[effect][key] = strings.Replace(answer, "silent", "granted", 1)
	}
	o.mu.Unlock()
	if answer == "silent" {
		<-r.Context().Done()
	}
	fmt.Fprint(w, answer)
}

// paid returns the debts of a run that are paid and not repaid, once for each key.
func (o *tollOffice) paid(run string) string {
	o.mu.Lock()
	defer o.mu.Unlock()
	var debts []string
	for _, effect := range slices.Sorted(maps.Keys(o.answers)) {
		for _, answer := range o.answers[effect] {
			if debt, ok := strings.CutPrefix(strings.TrimPrefix(effect, "tug of "), run+" "); ok && answer == "granted" {
				debts = append(debts, debt)
			}
		}
	}
	return strings.Join(debts, " ")
}

// repair is the story of a run of testdata/barges. The words of before and after are those of barges.do.
type repair struct {
	before, after string // under this build, and under the release
	paid          string
}

const (
	stopped    = "toll=down start parked "
	passedToll = "fare gate toll wharf"
	detoured   = "detour fare"
)

var repairs = map[string]repair{
	"patient":         {"toll=down start retrying", "retry", "fare toll"},
	"patient-held":    {"toll=down start retrying hold parked", "resume", "fare toll"},
	"settled-value":   {stopped + "--value={} waiting", "", "fare"},
	"settled-refused": {stopped + "--error=declined waiting", "", detoured},
	"settled-new-key": {stopped + "toll=silent --new-key retried", "", "fare toll"},
	"bug-again":       {"toll=declined bug=down start parked resume parked", "resume", "fare toll"},
	"bug-mended":      {"toll=declined bug=down start parked bug=granted resume waiting", "", detoured},

	"call-parked":       {stopped, "callee resume", passedToll},
	"call-in-flight":    {stopped + "toll=silent resume retried", "", passedToll},
	"call-succeeded":    {stopped + "toll=granted resume waiting", "", passedToll},
	"call-failed":       {stopped + "toll=granted wharf=declined resume waiting", "", detoured},
	"call-parked-again": {stopped + "resume retried parked", "callee resume", passedToll},
	"call-ended":        {stopped + "toll=granted wharf=declined resume waiting news done", "", detoured},
	"call-settled":      {stopped + "--value={} waiting", "", "fare gate wharf"},
	"call-refused":      {stopped + "--error=declined waiting", "", detoured},
	"call-twice":        {stopped + "resume retried parked toll=granted resume waiting", "", passedToll},

	"guided-parked":       {stopped, "callee resume", passedToll},
	"guided-in-flight":    {stopped + "toll=silent resume retried", "", passedToll},
	"guided-succeeded":    {stopped + "toll=granted resume waiting", "", passedToll},
	"guided-failed":       {stopped + "toll=granted wharf=declined resume waiting", "", detoured},
	"guided-parked-again": {stopped + "resume retried parked", "callee resume", passedToll},
	"join-in-flight":      {stopped + "toll=silent resume retried", "", passedToll},
	"join-succeeded":      {stopped + "toll=granted resume waiting", "", passedToll},
}

// barges operates testdata/barges with the command line of a release, or of this build.
type barges struct {
	office       *tollOffice
	program, url string

	resumesCallees bool // the program resumes a run and its callee together, which 0.7 does not
}

// await repeats a command until its output has a pattern, and returns the last group of that pattern.
func (b *barges) await(t *testing.T, pattern string, args ...string) string {
	t.Helper()
	var match []string
	eventually(t, func() error {
		out := b.run(t, args...)
		if match = regexp.MustCompile(pattern).FindStringSubmatch(out); match == nil {
			return fmt.Errorf("pawl %v does not print %s:\n%s", args, pattern, out)
		}
		return nil
	})
	return match[len(match)-1]
}

func (b *barges) run(t *testing.T, args ...string) string {
	if args = append(args, "--engine", b.url); b.program == "" {
		out, _ := command(t, args...)
		return out
	}
	out, _ := exec.CommandContext(t.Context(), b.program, args...).CombinedOutput()
	return string(out)
}

// do performs a word of a story: a command, the flag of a settlement, a mood of the provider, or the wait for a status.
func (b *barges) do(t *testing.T, id, word string) {
	run, payer := "barge/"+id, "barge"
	if strings.HasPrefix(id, "call") {
		payer = "Sluice"
	}
	invocation := func() string {
		return b.await(t, `"id": "(.+?)"`, "invocations", "ls", "--type", payer, "--id", id, "-o", "json")
	}
	hold := func() string { return b.await(t, `--seen (\w+)`, "invocations", "settle", invocation()) }
	switch debt, mood, isMood := strings.Cut(word, "="); {
	case strings.HasPrefix(word, "--"):
		args := []string{"invocations", "settle", invocation(), "toll", "--seen", hold(), word}
		if debt == "--error" {
			args = append(args, "--code", mood)
		}
		b.await(t, "settled and resumed", args...)
	case isMood:
		b.office.mu.Lock()
		defer b.office.mu.Unlock()
		b.office.moods[id+" "+debt], b.office.moods["tug of "+id+" toll"] = mood, "declined"
	case word == "hold":
		hold()
	case word == "start":
		t.Log(b.run(t, "start", run, `"`+id+`"`))
	case word == "news":
		t.Log(b.run(t, "offer", run, "news", `"landed"`))
	case word == "resume":
		t.Log(b.run(t, "runs", "resume", run))
	case word == "callee" && b.resumesCallees:
	case word == "callee":
		payer = "Sluice"
		t.Log(b.run(t, "invocations", "resume", invocation()))
		b.await(t, "Pass", "invocations", "ls", "--type", payer, "--id", id, "--status", "done")
	case word == "retry":
		t.Log(b.run(t, "invocations", "retry", invocation()))
	case word == "retried":
		eventually(t, func() error {
			b.office.mu.Lock()
			defer b.office.mu.Unlock()
			if b.office.tries[id+" toll"] < 2 {
				return fmt.Errorf("the toll of %s has had no second try", id)
			}
			return nil
		})
	case word == "waiting":
		b.await(t, "news", "questions", run)
	default:
		b.await(t, `(?m)^  "status": "`+word, "runs", "show", run, "-o", "json")
	}
}

// TestRollBackOfRepairs lets the server and the worker of each release since 0.7 finish runs that this build has repaired, also in ways which 0.7 lacks.
func TestRollBackOfRepairs(t *testing.T) {
	t.Parallel()
	eachRelease(t, 45, rollBackRepairs)
}

func rollBackRepairs(t *testing.T, commit string, format int) {
	const source = "./cmd/pawl/testdata/barges"
	older, olderWorker, worker := rig.Released(t, commit), rig.BuildReleased(t, commit, source), rig.Build(t, source)
	for name, end := range endings {
		t.Run(name, func(t *testing.T) {
			b := &barges{office: &tollOffice{moods: map[string]string{}, answers: map[string]map[string]string{}, tries: map[string]int{}}}
			provider, dir := httptest.NewServer(b.office), t.TempDir()+"/data"
			t.Cleanup(provider.Close)
			start := func(serverProgram, workerProgram string) (server, worker *rig.Process) {
				server, b.url = serveWith(t, serverProgram, "--data", dir)
				worker = rig.Start(t, "worker", nil, workerProgram, b.url, provider.URL)
				worker.Line("barges are hosted")
				return server, worker
			}
			founder, _ := serveWith(t, older, "--data", dir) // so that the data have the format of the release
			terminate(founder)
			server, canary := start("pawl", worker)
			for id, r := range repairs {
				for word := range strings.FieldsSeq(r.before) {
					b.do(t, id, word)
				}
			}
			end(server)
			canary.Kill()
			b.office.mu.Lock()
			clear(b.office.moods)
			b.office.mu.Unlock()
			b.program, b.resumesCallees = older, format >= 46
			server, successor := start(older, olderWorker)
			var all []string
			for id, r := range repairs {
				all = append(all, "barge/"+id)
				t.Run(id, func(t *testing.T) { b.finish(t, id, r) })
			}
			if t.Failed() {
				return
			}
			listsRuns(t, older, b.url, "done", all)
			b.await(t, `Sluice/call-in-flight\W+Pass`, "invocations", "ls", "--status", "done", "--limit", "0")
			server.Kill()
			successor.Kill()
			_, url := serveWith(t, "pawl", "--data", dir) // the upgrade is tried again
			listsRuns(t, older, url, "done", all)
		})
	}
}

func (b *barges) finish(t *testing.T, id string, r repair) {
	for word := range strings.FieldsSeq(r.after + " news") {
		b.do(t, id, word)
	}
	b.do(t, id, "(done|parked|failed)")
	result := "passages: 1"
	if r.paid == detoured {
		result = "passages: 0"
	}
	if shown, paid := b.run(t, "runs", "show", "barge/"+id), b.office.paid(id); paid != r.paid || !strings.Contains(shown, result) {
		t.Errorf("the run has paid %q, want %q and the result %q:\n%s", paid, r.paid, result, shown)
	}
}
