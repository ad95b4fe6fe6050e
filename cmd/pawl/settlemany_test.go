package main

import (
	"context"
	"encoding/csv"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

var expiredKeys = flag.Int("expired-keys", 115, "the number of runs that TestSettleFromAFile settles")

var errBounced = errors.New("bounced")

func init() { pawl.RegisterError("bounced", errBounced) }

// wages counts the actions that a payroll has side by side: its own, and those in callees.
type wages struct{ Wires, Calls int }

const payroll pawl.Workflow[wages, string] = "payroll"

// payrolls is an application whose bank answers only the second key of each wire.
type payrolls struct {
	*subscriptions
	policy    pawl.Backoff
	firstKeys sync.Map
	gate      sync.WaitGroup // holds the calls back
}

type Paymaster struct{ of *payrolls }

func (m *Paymaster) Pay(ctx context.Context, name string) (string, error) {
	m.of.gate.Wait()
	return pawl.ActOn(ctx, "post", m.of.wire, name, expiring)
}

var expiring = pawl.Backoff{First: 10 * time.Millisecond, KeyLife: time.Millisecond}

func openPayrolls(t *testing.T, url string, policy pawl.Backoff) *payrolls {
	t.Setenv("PAWL_APP", "orders")
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	t.Cleanup(func() { app.Close() })
	p := &payrolls{subscriptions: &subscriptions{T: t, app: app, url: url}, policy: policy}
	pawl.RegisterWorkflow(app, payroll, p.pay)
	pawl.RegisterFunc(app, func(string) *Paymaster { return &Paymaster{p} })
	succeeds(t, app.Start(t.Context()))
	return p
}

func (p *payrolls) pay(ctx context.Context, in wages) (string, error) {
	id := pawl.Self(ctx, payroll).ID
	g := pawl.Branches[string](ctx, 0)
	for i := range in.Calls {
		g.Go(func(ctx context.Context) (string, error) {
			return pawl.Call(ctx, pawl.Actor[*Paymaster](fmt.Sprint(id, i)), (*Paymaster).Pay, fmt.Sprint(id, i))
		})
	}
	for i := range in.Wires {
		g.Go(func(ctx context.Context) (string, error) {
			return pawl.ActOn(ctx, fmt.Sprint("wire/", i), p.wire, fmt.Sprint(id, "/", i), p.policy)
		})
	}
	receipts, err := g.Wait()
	if errors.Is(err, errBounced) {
		return "bounced", nil
	}
	return strings.Join(receipts, " "), err
}

func (p *payrolls) wire(ctx context.Context, name string) (string, error) {
	if first, _ := p.firstKeys.LoadOrStore(name, pawl.StepID(ctx)); first == pawl.StepID(ctx) {
		return "", errors.New("the bank answers 500")
	}
	return "wired", nil
}

// export returns the rows of the file for a filter, without the header.
func (p *payrolls) export(filter ...string) [][]string {
	out, _ := command(p.T, append([]string{"--engine", p.url, "runs", "settle", "-o", "csv"}, filter...)...)
	rows, err := csv.NewReader(strings.NewReader(out[:strings.LastIndex(out, "\r\n")+1])).ReadAll()
	if err != nil || len(rows) < 2 {
		p.Fatalf("the export is %s: %v", out, err)
	}
	return rows[1:]
}

// fromFile returns the command that reads some rows.
func (p *payrolls) fromFile(rows ...[]string) string {
	var text strings.Builder
	text.WriteString("key,finding,value,code,message,of,step,since,seen,invocation\n")
	succeeds(p.T, csv.NewWriter(&text).WriteAll(rows))
	file := filepath.Join(p.TempDir(), "doubts.csv")
	succeeds(p.T, os.WriteFile(file, []byte(text.String()), 0o600))
	return "runs settle --csv " + file
}

func (p *payrolls) start(id string, in wages) { payroll.Start(p.app.Context(p.Context()), id, in) }

func TestSettleFromAFile(t *testing.T) { testSettleFromAFile(t, freshEngine(t)) }

func testSettleFromAFile(t *testing.T, url string) {
	p, n := openPayrolls(t, url, expiring), *expiredKeys
	for i := range n {
		p.start(fmt.Sprint("O'Brien-", i), wages{Wires: 1})
	}
	p.reaches(fmt.Sprintf(`(?s)parked +%d +payroll.*\n  pawl runs settle --cause \w+\n`, n), "problems")
	rows := p.export("--workflow", "payroll")
	for i, row := range rows {
		copy(row[1:], [][]string{{"happened", fmt.Sprint("tr_", i)}, {"not happened"}, {"refused", "", "bounced"}}[i%3])
	}
	rows[0][2], rows[2][3], rows[4][1] = "null", "buonced", "no"
	p.says(`(?s)nothing is settled.*\nline 6: the finding is "no"`, p.fromFile(rows...)+" --yes")
	rows[4][1] = "not happened"
	p.says(fmt.Sprintf(`(?s)\n%d to settle.*add --yes`, n), p.fromFile(rows...))

	p.says("resumed", "runs resume "+rows[1][5])
	p.reaches(fmt.Sprintf(`parked +%d +payroll`, n), "problems")
	p.says(`\n10 settled\n`, p.fromFile(rows[5:15]...)+" --yes") // as after an interruption
	p.says(fmt.Sprintf(`(?s)attempted again since.*the result is null.*registered as buonced.*\n%d settled\n10 not in doubt.*\n1 left out\n2 rejected.*3 finding`, n-13), p.fromFile(rows...)+" --yes")

	rows[0][2], rows[2][3] = "tr_0", "bounced"
	p.says(`(?s)\n2 settled.*\n1 left out`, p.fromFile(rows...)+" --yes")
	rows[1][8] = p.export("--status", "parked")[0][8]
	p.says(`\n1 settled`, p.fromFile(rows...)+" --yes")
	for i, result := range []string{"tr_0", "wired", "bounced", "tr_3"} {
		p.reaches(`(?s)done.*"`+result+`"`, "runs show "+rows[i][5])
	}
}

func TestSettleSeveralActionsOfARun(t *testing.T) {
	p := openPayrolls(t, freshEngine(t), pawl.Backoff{First: time.Hour, Max: time.Hour})
	p.start("ann", wages{Wires: 3})
	p.reaches(`(?s)(wire/\d +action +retrying.*){3}`, "runs show payroll/ann")
	p.says("park 1 run.* add --yes", "runs settle --status retrying")
	rows := p.export("--status", "retrying", "--yes")
	for _, row := range rows {
		row[1], row[2] = "happened", row[6]
	}
	p.says("2 in doubt, without a finding", p.fromFile(rows[0])+" --yes")
	p.reaches(`parked +1 +payroll`, "problems")
	p.says(`\n[23] settled`, p.fromFile(rows...)+" --yes")
	p.reaches(`"wire/0 wire/1 wire/2"`, "runs show payroll/ann")
}

func TestSettleARunWithItsCalls(t *testing.T) {
	p := openPayrolls(t, freshEngine(t), pawl.Backoff{First: time.Hour, Max: time.Hour})
	p.gate.Add(1)
	p.start("ann", wages{Wires: 2, Calls: 8})
	p.reaches(`(?s)(wire/\d +action +retrying.*){2}`, "runs show payroll/ann")
	p.gate.Done()
	p.reaches("payroll/ann", "runs ls --status parked")
	rows := p.export("--workflow", "payroll")
	for i, row := range rows {
		copy(row[1:], [][]string{{"happened", "wired"}, {"not happened"}}[i%2])
	}
	p.says(`\n10 settled\n`, p.fromFile(rows...)+" --yes")
	p.reaches(`"(wired ?){10}"`, "runs show payroll/ann")
}

func TestSettleByAFilter(t *testing.T) {
	p := openPayrolls(t, freshEngine(t), pawl.Backoff{First: time.Hour, Max: time.Hour})
	for id, in := range map[string]wages{"ann": {Wires: 1}, "bob": {Wires: 1}, "cy": {Wires: 1}, "di": {Calls: 1}} {
		p.start(id, in)
	}
	p.reaches(`retrying +3 +payroll`, "problems")
	p.reaches("payroll/di", "runs ls --status parked")
	out, _ := command(t, "--engine", p.url, "runs", "settle", "--status", "parked,retrying", "--yes")
	asked, ofProvider := regexp.MustCompile(` --asked \S+`).FindString(out), p.fromFile([]string{p.export("--workflow", "payroll", "--prefix", "bob")[0][0], "not happened"})
	p.says("line 2 lacks the mark seen", ofProvider)
	p.says("1 to settle", ofProvider+asked+" --dry-run")
	p.says("in the future", ofProvider+" --asked 2999-01-01T00:00:00Z")

	p.says("resumed", "runs resume payroll/bob")
	p.reaches(`retrying +1 +payroll`, "problems")
	p.says("payroll/bob .*left out", ofProvider+asked+" --yes")
	p.says("stays parked", "runs settle payroll/bob")
	const all = "runs settle --workflow payroll --yes --step "
	p.says("give --step and --asked", all+"wire/* --new-key")
	p.says(`\n2 settled\n1 left out`, all+"wire/* --new-key"+asked)
	p.says(`\n1 rejected`, all+"post --value null"+asked)
	p.reaches("payroll/di", "runs ls --status parked")
	p.says(`\n1 settled`, all+`post --value "p_1"`+asked)
	p.reaches(`(?s)done.*"p_1"`, "runs show payroll/di")
	p.says(`settle +payroll/\w+ and 2 more +partial .* new_key=true step=wire/`, "audit payroll/ann")
}
