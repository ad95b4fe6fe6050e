//go:build packages

package console_test

import (
	"context"
	"log/slog"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/test/kit/browser"
	"github.com/pawl-go/pawl/internal/test/kit/login"
)

// Desk has large values.
type Desk struct{ draft pawl.Value[string] }

func (d *Desk) File(ctx context.Context, text string) (int, error) {
	d.draft.Set(ctx, text)
	return len(text), nil
}

func desks(t *testing.T) *shop {
	s := &shop{T: t}
	app, err := pawl.Open(t.Context(), "local:"+t.TempDir()+"?durability=process", pawl.Config{App: "desks", Logger: slog.New(slog.DiscardHandler)})
	s.must(err)
	t.Cleanup(func() { app.Close() })
	pawl.Register[Desk](app)
	pawl.RegisterWorkflow(app, "minutes", func(ctx context.Context, speech string) (string, error) {
		return pawl.ActOn(ctx, "transcribe", func(_ context.Context, s string) (string, error) { return strings.ToUpper(s), nil }, speech)
	})
	s.must(app.Start(t.Context()))
	server := httptest.NewServer(app.Console(login.Anyone))
	t.Cleanup(server.Close)
	s.url = server.URL
	return s
}

// speech is a JSON string of about 100 KiB, or more.
func speech(more int) string {
	return `"good morning` + strings.Repeat(", and so on", (100<<10+more)/11) + ` the end"`
}

func TestTheRestOfALargeValueIsFetched(t *testing.T) {
	s := desks(t)
	s.do("POST", "workflows/minutes/may", speech(0))
	s.until("invocations/minutes%2Fmay", `"status":"done"`)
	p := s.open("invocations/minutes%2Fmay")
	p.Shows(".remark", `100 KiB"GOOD MORNING`)
	p.Click(".moment-row", "transcribe")
	p.Shows(".opened .abridged", `"GOOD MORNING`)
	p.Click(".opened .abridged button", "Show all")
	p.Shows(".opened .abridged", `THE END"`)

	dir := t.TempDir()
	p.Do("Browser.setDownloadBehavior", browser.Params{"behavior": "allow", "downloadPath": dir}, nil)
	p.Click(".opened .abridged button", "Download")
	for late := time.After(5 * time.Minute); ; {
		if b, _ := os.ReadFile(filepath.Join(dir, "value.json")); string(b) == strings.ToUpper(speech(0)) {
			return
		}
		select {
		case <-late:
			t.Fatal("the browser has not saved the value")
		case <-time.After(30 * time.Millisecond):
		}
	}
}

func TestNoFormWritesAnAbbreviation(t *testing.T) {
	s := desks(t)
	s.do("PUT", "actors/Desk/ann/reminders/daily", `{"method": "File", "every": "24h", "input": `+speech(large.Inspected)+`}`)
	p := s.open("schedules")
	p.Shows("tbody", `4.1 MiB"good morning`)
	p.Click("tbody button", "Change")
	p.Fill("dialog [name=every]", "12h")
	p.Click("dialog button", "Set")
	s.until("actors/Desk/ann/reminders/daily", `"12h0m0s"`)
	if input := s.do("GET", "actors/Desk/ann/reminders/daily/input", ""); input != speech(large.Inspected) {
		t.Errorf("after an edit of its times, the reminder has the input %.200s", input)
	}

	resp, _ := s.send("POST", "/v1/actors/Desk/ann/call/File", speech(0))
	p.Go(s.url + "/ui/actors/Desk/ann")
	p.Shows(".state", `100 KiB"good morning`)
	p.Click(".state button", "good morning")
	p.Wait(`document.querySelector('.editor textarea')?.value.endsWith('the end"')`)

	s.do("DELETE", "actors/Desk/ann/state/draft", "")
	p.Go(s.url + "/ui/invocations/" + resp.Header.Get("Pawl-Invocation"))
	p.Shows(".side .abridged", `"good morning`)
	p.Click(".side button", "Call again")
	p.Shows("dialog", "Input")
	p.Wait(`document.querySelector('dialog select')`)
	p.Click("dialog button", "Call")
	s.until("actors/Desk/ann/state", "draft")
	if draft := s.do("GET", "actors/Desk/ann/state/draft", ""); draft != speech(0) {
		t.Errorf("the second call had the input %.200s", draft)
	}
}
