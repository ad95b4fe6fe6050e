package bankrun

import (
	"math/rand/v2"
	"os"
	"testing"

	"github.com/pawl-go/pawl/examples/bank"
	"github.com/pawl-go/pawl/internal/test/crash"
)

func TestMain(m *testing.M) {
	crash.Main(map[string]crash.App{"bank": Child})
	os.Exit(m.Run())
}

func TestTheTotalNeverChanges(t *testing.T) {
	const transfers, kills = 2000, 5
	for _, durability := range []string{"process", "disk"} {
		t.Run(durability, func(t *testing.T) {
			run := crash.Run{
				Job:   crash.Job{Dir: t.TempDir(), Durability: durability, Rate: 4000},
				Kills: kills, Seed: rand.Uint64(), Early: 0.2,
			}
			t.Logf("seed %d", run.Seed)
			result, err := Run(t.Context(), run, transfers)
			if err != nil {
				t.Fatal(err)
			}
			if len(result.Kills) == 0 {
				t.Error("no process was killed")
			}
			v, err := Audit(t.Context(), run.Job.Engine(), transfers)
			if err != nil {
				t.Fatal(err)
			}
			if v.Made == 0 || v.Refused == 0 {
				t.Errorf("%d transfers made, %d refused: want some of both", v.Made, v.Refused)
			}
			for _, d := range v.Differences {
				t.Error(d)
			}
		})
	}
}

// books returns the correct accounts and ledger after the given number of transfers.
func books(transfers int) ([]bank.Statement, bank.Totals) {
	all, totals := make([]bank.Statement, accounts), bank.Totals{}
	for n := range all {
		all[n] = bank.Statement{Balance: first, Moves: map[string]int64{}}
	}
	for unit := range transfers {
		m, id := moveOf(unit), transfer(unit).ID
		if all[m.from].Balance < m.amount {
			continue
		}
		all[m.from].Balance -= m.amount
		all[m.to].Balance += m.amount
		all[m.from].Moves[id], all[m.to].Moves[id] = -m.amount, m.amount
		totals.Deposits++
		totals.Volume += m.amount
	}
	return all, totals
}

func TestJudge(t *testing.T) {
	all, totals := books(300)
	if v := judge(all, totals, 300); !v.OK() || v.Made == 0 || v.Refused == 0 {
		t.Errorf("verdict on a correct state: %+v", v)
	}
	m, id := moveOf(0), transfer(0).ID
	for name, doctor := range map[string]func([]bank.Statement, *bank.Totals){
		"lost money":        func(all []bank.Statement, _ *bank.Totals) { all[3].Balance-- },
		"money from money":  func(all []bank.Statement, _ *bank.Totals) { all[3].Balance++ },
		"a withdrawal only": func(all []bank.Statement, _ *bank.Totals) { all[m.to].Balance -= m.amount; delete(all[m.to].Moves, id) },
		"a deposit only": func(all []bank.Statement, _ *bank.Totals) {
			all[m.from].Balance += m.amount
			delete(all[m.from].Moves, id)
		},
		"deposited twice":      func(all []bank.Statement, _ *bank.Totals) { all[m.to].Balance += m.amount },
		"a deposit not told":   func(_ []bank.Statement, t *bank.Totals) { t.Deposits--; t.Volume -= m.amount },
		"a deposit told twice": func(_ []bank.Statement, t *bank.Totals) { t.Deposits++; t.Volume += m.amount },
		"nobody's transfer": func(all []bank.Statement, _ *bank.Totals) {
			all[1].Moves["x"], all[2].Moves["x"] = -1, 1
			all[1].Balance--
			all[2].Balance++
		},
	} {
		all, totals := books(300)
		doctor(all, &totals)
		if judge(all, totals, 300).OK() {
			t.Errorf("%s: the verdict accepts it", name)
		}
	}
}
