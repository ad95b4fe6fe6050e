//go:build packages

package sdk

import (
	"context"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// wallets operates the program of testdata/wallet.py, or its like in another language. Each wallet begins with 100.
type wallets struct {
	*testing.T
	engine string
	bank   *ledger
	id     string // of the case's wallet, and of its shop
}

// pawl returns all that a command prints, whether or not it succeeds.
func (w wallets) pawl(args ...string) string {
	ctx, cancel := context.WithTimeout(w.Context(), rig.Patience)
	defer cancel()
	out, _ := exec.CommandContext(ctx, rig.Pawl(w), append([]string{"--engine", w.engine}, args...)...).CombinedOutput()
	if ctx.Err() != nil {
		w.Fatalf("pawl %s does not end: %s", args, out)
	}
	return strings.TrimSpace(string(out))
}

func (w wallets) call(args ...string) string {
	return w.pawl(append([]string{"call", "Wallet/" + w.id}, args...)...)
}

func (w wallets) start(args ...string) string { return w.call(append(args, "--id-only")...) }
func (w wallets) wait(inv string) string      { return w.pawl("invocations", "wait", inv) }
func (w wallets) cancel(inv string)           { w.pawl("invocations", "cancel", inv, "--soft", "--yes") }

func (w wallets) shop(args ...string) string {
	return w.pawl(append([]string{"call", "Shop/" + w.id}, args...)...)
}

func (w wallets) payee() wallets {
	w.id += "-payee"
	return w
}

// startUntil starts a method, and returns when its request for a path has come. The bank leaves that open until the worker is killed.
func (w wallets) startUntil(path string, args ...string) string {
	defer w.bank.lose(w.id + "/" + path)()
	inv := w.start(args...)
	w.bank.await(w.id + "/" + path)
	return inv
}

func (w wallets) is(got, want string) {
	w.Helper()
	if got != want {
		w.Errorf("%s: got %q, want %q", w.id, got, want)
	}
}

func (w wallets) says(got, part string) {
	w.Helper()
	if !strings.Contains(got, part) {
		w.Errorf("%s: %q lacks %q", w.id, got, part)
	}
}

// has requires a balance, and that the bank has made exactly these wires.
func (w wallets) has(balance string, wires ...string) {
	w.Helper()
	w.is(w.call("peek"), balance)
	var paid []string
	for _, path := range w.bank.list() {
		if cents, found := strings.CutPrefix(path, w.id+"/wire/"); found {
			paid = append(paid, cents)
		}
	}
	w.is(strings.Join(paid, " "), strings.Join(wires, " "))
}

// ends requires the value of an invocation, and then the balance and the wires.
func ends(inv, value, balance string, wires ...string) func(wallets) {
	return func(w wallets) {
		w.is(w.wait(inv), value)
		w.has(balance, wires...)
	}
}

const (
	noValue = ""
	holds   = "holds its actor"
)

// A moneyCase begins on the first release. Its result, which may be nil, runs after that is killed, and the fixed release has started.
type moneyCase func(wallets) func(wallets)

func refusedMail(w wallets) func(wallets) {
	w.bank.answer(w.id+"/mail", http.StatusBadRequest)
	first, second, third := w.start("give", "100"), w.start("give", "100"), w.start("give", "100")
	w.says(w.wait(first), holds)
	w.says(w.pawl("problems"), "give")
	w.payee().has("200")
	w.has("100")
	w.pawl("invocations", "resume", first, "--accept", "writes", "--yes")
	w.says(w.wait(second), "no funds")
	w.says(w.wait(third), "no funds")
	w.payee().has("200")
	w.has("0")
	return nil
}

func killedGift(w wallets) func(wallets) {
	inv := w.startUntil("mail", "give", "30")
	return func(w wallets) {
		ends(inv, noValue, "70")(w)
		w.payee().has("130")
	}
}

func refusalAfterStart(w wallets) func(wallets) {
	inv := w.start("donate", "30")
	w.says(w.wait(inv), holds)
	return func(w wallets) {
		w.is(w.call("address"), "70")
		w.is(w.payee().call("address"), "130")
	}
}

func deadlineOfPayOut(w wallets) func(wallets) {
	recovers := w.bank.answer(w.id+"/wire/100", http.StatusServiceUnavailable)
	inv, queued := w.start("payOut", "--within", "3s"), w.start("payOut", "--within", "3s")
	w.bank.await(w.id + "/wire/100")
	w.says(w.wait(queued), "deadline") // so that of the first has passed too
	recovers()
	w.is(w.call("address"), "0")
	ends(inv, noValue, "0", "100")(w)
	return nil
}

func faultAfterWire(fault string) moneyCase {
	return func(w wallets) func(wallets) {
		w.says(w.call("withdraw", `"`+fault+`"`), holds)
		behind := w.start("address")
		w.has("100", "30")
		return ends(behind, "70", "70", "30")
	}
}

func changedPrice(w wallets) func(wallets) {
	w.shop("add", "90")
	inv := w.startUntil("pause", "pay")
	w.is(w.shop("add", "--", "-30"), "60")
	return ends(inv, noValue, "10", "90")
}

func changedReservation(w wallets) func(wallets) {
	inv := w.startUntil("pause", "reserve")
	return func(w wallets) {
		ends(inv, noValue, "10")(w)
		w.is(w.shop("price"), "90")
	}
}

func callBacks(w wallets) func(wallets) {
	w.says(w.call("buy", `"refuses"`), "sold out")
	w.is(w.call("address"), "100")
	w.says(w.call("buy", `"writes"`), "Let buy write after its call")
	w.is(w.call("address"), "100")
	w.is(w.call("buy", `"fails"`), noValue)
	w.is(w.call("add", "30"), "100")
	return ends(w.startUntil("pause", "buy", `"reads"`), noValue, "70")
}

func canceledTransfer(w wallets) func(wallets) {
	w.payee().startUntil("pause", "busy")
	inv := w.start("transfer")
	w.is(w.call("address"), "70") // its turn comes after the tail call
	w.cancel(inv)
	return func(w wallets) {
		ends(inv, "130", "70")(w)
		w.payee().has("130")
	}
}

// steadyInputs has the first attempt on a warm object, and the retry behind a hook that draws and calls.
func steadyInputs(w wallets) func(wallets) {
	w.call("address")
	inv := w.startUntil("pause", "stamp")
	return func(w wallets) {
		ends(inv, "true", "100")(w)
		w.is(w.shop("price"), "2")
	}
}

func callsInAnotherOrder(w wallets) func(wallets) {
	inv := w.startUntil("pause", "spread")
	return func(w wallets) {
		ends(inv, noValue, "100")(w)
		w.is(w.shop("price"), "6")
	}
}

// countedLogin is refused by a new object, whose hook has written.
func countedLogin(w wallets) func(wallets) {
	if answer := w.call("logIn"); strings.Contains(answer, holds) || !strings.Contains(answer, "wrong password") {
		w.Errorf("the login ends with %q", answer)
	}
	w.is(w.shop("price"), "1")
	return nil
}

func polling(w wallets) func(wallets) {
	inv := w.start("poll")
	w.bank.await(w.id + "/polled")
	w.shop("add", "5")
	w.is(w.wait(inv), "5")
	return nil
}

func stopButton(w wallets) func(wallets) {
	inv := w.start("talk")
	w.bank.await(w.id + "/think")
	w.cancel(inv)
	ends(inv, `"canceled"`, "70", "30")(w)
	return nil
}

// TestMethodsCannotCreateMoney runs the same cases in each language, with default settings. They share one kill, since a JVM is slow to start.
func TestMethodsCannotCreateMoney(t *testing.T) {
	t.Parallel()
	cases := []struct {
		id    string // a wallet has a hook if this begins with "hook"
		begin moneyCase
	}{
		{"mail", refusedMail},
		{"gift", killedGift},
		{"deadline", deadlineOfPayOut},
		{"bug", faultAfterWire("bug")},
		{"refusal", faultAfterWire("refusal")},
		{"price", changedPrice},
		{"reservation", changedReservation},
		{"callback", callBacks},
		{"hook-callback", callBacks},
		{"transfer", canceledTransfer},
		{"hook-inputs", steadyInputs},
		{"order", callsInAnotherOrder},
		{"hook-login", countedLogin},
		{"poll", polling},
		{"button", stopButton},
		{"start", refusalAfterStart},
	}
	for language, program := range map[string]func(*testing.T) []string{
		"typescript": func(*testing.T) []string { return []string{"node", "testdata/wallet.mjs"} },
		"python":     func(t *testing.T) []string { return []string{rig.Python(t), "testdata/wallet.py"} },
		"java":       func(t *testing.T) []string { return append(rig.Java(t, "testdata"), "Wallet") },
	} {
		inParallel(t, language, func(t *testing.T) {
			server := rig.Start(t, "serve", nil, rig.Pawl(t), "serve", "--data", t.TempDir(), "--listen", "127.0.0.1:0", "--durability", "process")
			engine, bank, command := "http://"+strings.Fields(server.Line(" tcp="))[0], newLedger(t), program(t)
			deploy := func(version string) *rig.Process {
				env := slices.Concat(sources(t), []string{"PAWL_ENGINE=" + engine, "LEDGER=" + bank.url, "PAWL_APP_VERSION=" + version})
				worker := rig.Start(t, version, env, command[0], command[1:]...)
				worker.Line("hosting")
				return worker
			}
			first, rests := deploy("first"), make([]func(wallets), len(cases))
			for i, c := range cases {
				rests[i] = c.begin(wallets{t, engine, bank, c.id})
			}
			first.Kill()
			deploy("fixed")
			for i, rest := range rests {
				if rest != nil {
					rest(wallets{t, engine, bank, cases[i].id})
				}
			}
		})
	}
}
