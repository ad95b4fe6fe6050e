//go:build packages

package console_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

func payout(ctx context.Context, _ int) (string, error) {
	return pawl.Act(ctx, "wire", func(context.Context) (string, error) {
		return "", pawl.RetryAfter(errors.New("the bank answers 500"), time.Hour)
	})
}

func TestAStepIsSettled(t *testing.T) {
	s := billing(t)
	s.do("POST", "workflows/payout/ann", "100")
	s.until("invocations/payout%2Fann", `"retrying"`)
	p := s.open("invocations/payout%2Fann")
	p.Click(".top button", "Settle")
	p.Click("dialog button", "Park")
	p.Shows("dialog", "Ask its provider about the idempotency key")
	p.Click("dialog label", "It has happened")
	p.Wait(`document.querySelector('dialog textarea')?.value === ''`)
	p.Fill("dialog textarea", "null")
	p.Click("dialog button", "Settle")
	p.Shows("dialog", "the result is null, and the code needs a string")
	p.Fill("dialog textarea", `"tr_4821"`)
	picture(p, "settle")
	p.Click("dialog button", "Settle")
	p.Shows(".say", "is done")
	p.Shows(".side", "tr_4821")
	p.Click(".run-steps button", "wire")
	p.Shows(".run-steps .opened", "has settled")
}

func announce(ctx context.Context, _ int) (string, error) {
	return pawl.Act(ctx, "post", func(context.Context) (string, error) { return "", errors.New("the network answers 500") }, pawl.AtMostOnce, pawl.Backoff{Timeout: time.Minute})
}

func TestNoDialogPromisesToRepeatAnUnconfirmedAction(t *testing.T) {
	s := impatientShop(t)
	s.do("POST", "workflows/announce/ann", "1")
	s.until("problems", `"parked":1`)
	p := s.open("invocations/announce%2Fann")
	p.Click(".top button", "Resume")
	p.Shows("dialog .plan", "may have happened, and is not tried again")
	p.Click("dialog button", "Close")
	p.Click(".top button", "Settle")
	p.Shows("dialog", "Look for its effect at the provider")
}

func TestABandIsSettledFromAFile(t *testing.T) {
	s := impatientShop(t)
	for i := range 12 {
		s.do("POST", fmt.Sprint("workflows/announce/post-", i), "1")
	}
	s.until("problems", `"parked":12`)
	p := s.open("problems")
	p.Shows(".cause button", "Settle")
	picture(p, "settle-band")
	p.Click(".cause button", "Settle")
	var form string
	p.Eval(`void (URL.createObjectURL = blob => void blob.text().then(text => window.form = text), HTMLAnchorElement.prototype.click = () => {})`, nil)
	p.Click("dialog button", "Download the keys")
	p.Wait("window.form")
	p.Eval("window.form", &form)
	choose := func(firstFinding string) {
		file := strings.ReplaceAll(strings.Replace(form, ",,,,,", ","+firstFinding+",,,", 1), ",,,,,", ",happened,p_1,,,")
		p.Eval(fmt.Sprintf(`(() => {
			const input = document.querySelector('dialog input'), chosen = new DataTransfer()
			chosen.items.add(new File([%q], 'doubts.csv'))
			input.files = chosen.files
			input.dispatchEvent(new Event('change'))
		})()`, file), nil)
	}
	choose(strings.Repeat("x", 4<<20))
	p.Shows("dialog", "divide it")
	choose("yes,p_1")
	p.Shows("dialog", `line 2: the finding is "yes"`)
	choose("happened,null")
	p.Click("dialog button", "Settle 12 actions")
	p.Shows("dialog", "1 rejected by the code")
	picture(p, "settle-file")
	choose("happened,p_1")
	p.Click("dialog button", "Settle 1 action")
	p.Shows("dialog", "1 settled")
}
