package httpapi_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/contract/large"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// The sizes of a value that is stored apart, and of one that is never in the server's memory.
const apart, streamed = large.From + 100, large.Inspected + 100

// paper returns a JSON string with some bytes, which begins with a word.
func paper(word string, size int) string {
	return `"` + word + strings.Repeat(".", size-len(word)-2) + `"`
}

// Desk is an actor with large values.
type Desk struct {
	draft pawl.Value[string]
	pages pawl.Map[string, string]
}

func (*Desk) Echo(_ context.Context, s string) (string, error) { return s, nil }

func (d *Desk) Sizes(ctx context.Context, _ pawl.None) ([2]int, error) {
	page, _, err := d.pages.Get(ctx, "1")
	return [2]int{len(d.draft.Get(ctx)), len(page)}, err
}

func (*Desk) Copy(ctx context.Context, s string) (pawl.None, error) {
	_, err := pawl.ActOn(ctx, "copy", shout, s)
	return pawl.None{}, err
}

func shout(_ context.Context, s string) (string, error) { return strings.ToUpper(s), nil }

// review has its input in an action and as the subject of a wait, and returns the event.
func review(ctx context.Context, draft string) (string, error) {
	if _, err := pawl.ActOn(ctx, "copy", shout, draft); err != nil {
		return "", err
	}
	q := pawl.Ask[string](ctx, "verdict", draft)
	verdict, err := q.Wait(ctx)
	if err != nil {
		return "", err
	}
	return verdict, q.Reply(ctx, verdict)
}

// desks starts an application with large values. No response may have the text of a reference.
func desks(t *testing.T) (do asker, console http.Handler) {
	people := filepath.Join(t.TempDir(), "people")
	if err := os.WriteFile(people, []byte("bo viewer token-of-bo-0000\ncy monitor token-of-cy-0000\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	ask, _ := boxesIn(t, shortDir(t), func(app *pawl.App) {
		pawl.Register[Desk](app)
		pawl.RegisterWorkflow(app, "review", review)
		console = app.Console(pawl.WithPeople(people))
	})
	return func(status int, method, path, body string, headers ...string) (string, http.Header) {
		t.Helper()
		text, h := ask(status, method, path, body, headers...)
		if large.MayBeIn([]byte(text)) {
			t.Errorf("%s %s shows a reference: %.300s", method, path, text)
		}
		return text, h
	}, console
}

// gives wants a whole value as the answer to a request.
func gives(t *testing.T, do asker, want, method, path, body string) {
	t.Helper()
	if got, h := do(200, method, path, body); got != want || h.Get("Content-Type") != "application/json" {
		t.Errorf("%s %s: %s of %d bytes, %.40s; want %d bytes, %.40s", method, path, h.Get("Content-Type"), len(got), got, len(want), want)
	}
}

// abbreviates wants a short document with the size and the beginning of a value, behind some text.
func abbreviates(t *testing.T, do asker, path, behind, value string) {
	t.Helper()
	head, _ := json.Marshal(value[:120])
	if got, _ := do(200, "GET", path, ""); len(got) > large.From || !strings.Contains(got, fmt.Sprintf(`%s"size":%d,"head":%s`, behind, len(value), head)) {
		t.Errorf("%s has no %s of %d bytes, %.20s: %.1500s", path, behind, len(value), value, got)
	}
}

func bothSizes(t *testing.T, test func(t *testing.T, do asker, size int)) {
	for _, size := range []int{apart, streamed} {
		t.Run(fmt.Sprint(size), func(t *testing.T) {
			do, _ := desks(t)
			test(t, do, size)
		})
	}
}

func TestALargeCall(t *testing.T) {
	bothSizes(t, func(t *testing.T, do asker, size int) {
		text := paper("hello", size)
		gives(t, do, text, "POST", "/v1/actors/Desk/a/call/Echo", text)
		_, h := do(202, "POST", "/v1/actors/Desk/a/tell/Echo?delay=1h", text)
		inv := "/v1/invocations/" + h.Get(v1.HeaderInvocation)
		for _, path := range []string{inv, inv + "/tree", inv + "/history", inv + "/story", "/v1/invocations?values=true", "/v1/schedules"} {
			abbreviates(t, do, path, `"input_large":{`, text)
		}
		abbreviates(t, do, "/v1/invocations?status=done", `"value_large":{`, text)
		gives(t, do, text, "GET", inv+"/input", "")

		answer := paper("instead", size)
		do(200, "POST", inv+"/answer", `{"value": `+answer+`}`, "Pawl-Via: command line")
		gives(t, do, answer, "GET", inv+"/outcome", "")

		_, h = do(204, "POST", "/v1/actors/Desk/a/call/Copy", text)
		inv = "/v1/invocations/" + h.Get(v1.HeaderInvocation)
		abbreviates(t, do, inv+"/story", "", strings.ToUpper(text))
		gives(t, do, strings.ToUpper(text), "GET", inv+"/steps/copy", "")
		do(404, "GET", inv+"/steps/other", "")
	})
}

func TestALargeRun(t *testing.T) {
	bothSizes(t, func(t *testing.T, do asker, size int) {
		const inv, run = "/v1/invocations/review%2Fa", "/v1/actors/review/a"
		draft, verdict, early := paper("draft", size), paper("verdict", size), paper("early", size)
		do(202, "POST", "/v1/workflows/review/a", draft)
		awaitQuestion(t, do)
		abbreviates(t, do, inv+"/steps", "", strings.ToUpper(draft))
		gives(t, do, strings.ToUpper(draft), "GET", inv+"/steps/copy", "")
		abbreviates(t, do, "/v1/questions", `"subject_large":{`, draft)
		gives(t, do, draft, "GET", run+"/questions/verdict/subject", "")

		do(204, "POST", run+"/offers/other", " "+early+"\n")
		abbreviates(t, do, "/v1/offers", `"value_large":{`, early)
		gives(t, do, early, "GET", run+"/offers/other/value", "")

		do(204, "POST", run+"/answers/verdict", verdict)
		gives(t, do, verdict, "GET", inv+"/outcome?wait=1m", "")
		gives(t, do, verdict, "GET", inv+"/steps/verdict", "")
		gives(t, do, draft, "GET", inv+"/input", "")
		abbreviates(t, do, inv+"/story", "", verdict)
		do(200, "GET", "/v1/problems", "")
		do(200, "GET", "/v1/invocations?values=true", "")

		if size == streamed {
			gives(t, do, verdict, "POST", "/v1/workflows/review/b/requests/verdict", `{"input": `+draft+`, "value": `+verdict+`}`)
		}
	})
}

// awaitQuestion returns when a run waits for an event.
func awaitQuestion(t *testing.T, do asker) {
	t.Helper()
	ctx, stop := context.WithTimeout(t.Context(), longestAnswer)
	defer stop()
	for text := ""; !strings.Contains(text, `"name"`); text, _ = do(200, "GET", "/v1/questions", "") {
		if ctx.Err() != nil || t.Failed() {
			t.Fatal("no run waits for an event")
		}
	}
}

func TestLargeState(t *testing.T) {
	bothSizes(t, func(t *testing.T, do asker, size int) {
		const state = "/v1/actors/Desk/a/state"
		draft, page := paper("draft", size), paper("page", size)
		_, h := do(204, "PUT", state+"/draft", draft)
		do(204, "PUT", state+"/pages/1", page)
		do(400, "PUT", state+"/draft", "["+draft+"]")
		gives(t, do, fmt.Sprintf("[%d,%d]", size-2, size-2), "POST", "/v1/actors/Desk/a/call/Sizes", "")
		gives(t, do, draft, "GET", state+"/draft", "")
		gives(t, do, page, "GET", state+"/pages/1", "")
		for _, path := range []string{state, state + "/pages", "/v1/events:latest?values=true", "/v1/events?after=0&follow=false&values=true"} {
			abbreviates(t, do, path, `"value_large":{`, page)
		}
		do(204, "PUT", state+"/draft", page, "If-Match: "+h.Get("ETag"))
		do(412, "PUT", state+"/draft", page, "If-Match: "+h.Get("ETag"))

		for _, raw := range []string{draft[1:], draft + "x"} {
			do(204, "PUT", "/v1/actors/Unhosted/a/state/raw", raw, "Content-Type: application/octet-stream")
			if got, h := do(200, "GET", "/v1/actors/Unhosted/a/state/raw", ""); got != raw || h.Get("Content-Type") != "application/octet-stream" {
				t.Errorf("bytes come back as %s of %d bytes", h.Get("Content-Type"), len(got))
			}
		}
		do(204, "PUT", "/v1/actors/Unhosted/a/state/marked", string(args.WithMarks([]byte(draft), "date")))
		if _, h := do(200, "GET", "/v1/actors/Unhosted/a/state/marked", ""); h.Get("Content-Length") != fmt.Sprint(size) {
			t.Errorf("a value with the marks of an SDK has %s bytes, want %d", h.Get("Content-Length"), size)
		}
	})
}

func TestAnEditKeepsTheLargeInputOfAReminder(t *testing.T) {
	bothSizes(t, func(t *testing.T, do asker, size int) {
		const reminder = "/v1/actors/Desk/a/reminders/r"
		text := paper("daily", size)
		do(204, "PUT", reminder, `{"method": "Echo", "input": `+text+`, "every": "24h"}`)
		do(204, "PUT", reminder, `{"every": "12h"}`)
		abbreviates(t, do, reminder, `"input_large":{`, text)
		gives(t, do, text, "GET", reminder+"/input", "")
		do(400, "PUT", reminder, `{"method": "Echo", "input_large": {"size": 1, "head": "1"}, "every": "1h"}`)
	})
}

func TestALargeBodyIsTreatedAsASmallOne(t *testing.T) {
	do, _ := desks(t)
	const a = "/v1/actors/Desk/a"
	text := paper("x", streamed)
	for _, bad := range []string{text[:streamed-1], text + "x", text[:streamed-1] + "\xff\"", strings.Repeat(" ", streamed)} {
		do(400, "POST", a+"/tell/Echo", bad)
	}
	gives(t, do, text, "POST", a+"/call/Echo", "\ufeff"+text)
	do(413, "POST", a+"/offers/deep", strings.Repeat("[", 9_995)+text+strings.Repeat("]", 9_995))
	do(204, "POST", a+"/offers/spaced", "[1,"+strings.Repeat(" ", streamed)+"2]")
	if got, _ := do(200, "GET", "/v1/offers", ""); !strings.Contains(got, `"value":[1,2]`) {
		t.Errorf("an event that is small without its white space: %.500s", got)
	}
	if got, _ := do(413, "POST", "/v1/invocations", `{"type": "Desk", "id": "a", "method": "Echo", "input": `+paper("x", 5<<20)+`}`); !strings.Contains(got, "/call/") {
		t.Errorf("the refusal names no other route: %s", got)
	}
}

func TestNoBodyIsTakenForAReference(t *testing.T) {
	do, _ := desks(t)
	secret := paper("secret", streamed)
	do(204, "PUT", "/v1/actors/Desk/a/state/draft", secret)
	reference := string(large.Describe([]byte(secret)).Encode())
	for _, route := range []string{"POST /v1/actors/Desk/b/call/Echo", "PUT /v1/actors/Desk/b/state/draft", "POST /v1/actors/Desk/b/offers/x", "POST /v1/topics/t/publish"} {
		method, path, _ := strings.Cut(route, " ")
		do(400, method, path, reference)
		do(400, method, path, reference, "Content-Type: application/octet-stream")
		do(400, method, path, reference+secret, "Content-Type: application/octet-stream")
	}
}

func TestRolesAndLargeValues(t *testing.T) {
	do, console := desks(t)
	const inv, run = "/v1/invocations/review%2Fa", "/v1/actors/review/a"
	secret := paper("1234-5678", apart)
	do(202, "POST", "/v1/workflows/review/a", secret)
	do(204, "POST", run+"/offers/other", secret)
	do(204, "PUT", "/v1/actors/Desk/a/reminders/r", `{"method": "Echo", "input": `+secret+`, "every": "24h"}`)
	do(204, "PUT", "/v1/actors/Desk/a/state/draft", secret)
	awaitQuestion(t, do)
	for path, status := range map[string]int{
		inv + "/input": 403, inv + "/steps/copy": 403, run + "/questions/verdict/subject": 403, run + "/offers/other/value": 403, "/v1/actors/Desk/a/reminders/r/input": 403,
		inv: 200, inv + "/steps": 200, inv + "/story": 200, "/v1/questions": 200, "/v1/offers": 200, "/v1/schedules": 200, "/v1/actors/Desk/a/state": 200,
	} {
		if w := ask(console, "GET", path, "", asViewer); w.Code != 200 || !strings.Contains(w.Body.String(), "1234-5678") {
			t.Errorf("%s as a viewer: %d %.300s", path, w.Code, w.Body)
		}
		if w := ask(console, "GET", path, "", asMonitor); w.Code != status || strings.Contains(w.Body.String(), "1234-5678") {
			t.Errorf("%s as a monitor: %d %.300s", path, w.Code, w.Body)
		}
	}
}
