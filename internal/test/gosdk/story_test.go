package gosdk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/report"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/test/kit/login"
	"github.com/pawl-go/pawl/internal/test/kit/platform"
)

// Banquet has one of each thing that a story shows.
type Banquet struct{}

func (b *Banquet) Plan(ctx context.Context, _ int) (int, error) {
	self, attempts := pawl.Self(ctx, b), 0
	pawl.Act(ctx, "hall", func(ctx context.Context) (string, error) {
		if attempts++; attempts < 3 {
			return "", pawl.Retry(errors.New("the line is busy"))
		}
		return pawl.StepID(ctx), nil
	}, pawl.Undo(self, (*Banquet).Note, "hall"))
	pawl.Call(ctx, pawl.Actor[*Banquet]("band"), (*Banquet).Note, "book", pawl.Once("band"), pawl.Undo(self, (*Banquet).Note, "band"))
	pawl.Tell(ctx, pawl.Actor[*Banquet]("guest"), (*Banquet).Note, "invite")
	pawl.Schedule(ctx, self, "flowers", (*Banquet).Note, "flowers", pawl.After(time.Hour))
	return pawl.TailCall(ctx, pawl.Actor[*Banquet]("chef"), (*Banquet).Choose, 0)
}

func (*Banquet) Choose(ctx context.Context, _ int) (int, error) {
	return pawl.Receive[int](ctx, "menu")
}
func (*Banquet) Note(context.Context, string) (int, error) { return 0, nil }

func openBanquet(t *testing.T) kitchen {
	app, err := pawl.Open(t.Context(), "socketless:"+t.TempDir()+"?durability=process", pawl.Config{App: "banquet", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { app.Close() })
	pawl.Register[Banquet](app)
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	return kitchen{app, t}
}

func postTo[T any](k kitchen, path, body string) (v T) {
	r, w := httptest.NewRequestWithContext(k.t.Context(), "POST", "http://localhost/v1/"+path, strings.NewReader(body)), httptest.NewRecorder()
	r.RemoteAddr = "127.0.0.1:1"
	if k.Console(login.Anyone).ServeHTTP(w, r); w.Code >= 400 {
		k.t.Errorf("%s: %s", path, w.Body)
	}
	json.Unmarshal(w.Body.Bytes(), &v)
	return v
}

func TestStoryLinksBothWays(t *testing.T) {
	platform.NeedQuickFiles(t)
	synctest.Test(t, func(t *testing.T) {
		k := openBanquet(t)
		pawl.Tell(k.Context(t.Context()), pawl.Actor[*Banquet]("june"), (*Banquet).Plan, 0)
		<-time.After(time.Minute)
		plan := reportOf[report.History](k, "actors/Banquet/june/story").Steps[0]
		hall := plan.Actions[0]
		if hall.Attempts != 3 || len(hall.Failures) != 2 || string(hall.Value) != `"`+hall.Key+`"` || hall.Undo.Method != "Note" || hall.Undo.ID != "" || plan.Reminders[0].Due.IsZero() {
			t.Errorf("the first step is %+v", plan)
		}
		owed := postTo[v1.Acted](k, "invocations:cancel", `{"ids": ["`+plan.ID+`"], "dry_run": true}`).Undos[plan.ID]
		if len(owed) != 2 || owed[0].Call.Actor != "band" || owed[1].Action.Key != hall.Key || string(owed[1].Input) != `"hall"` {
			t.Errorf("a cancel would send %+v", owed)
		}

		<-time.After(time.Hour)
		postTo[v1.Acted](k, "invocations:cancel", `{"ids": ["`+plan.ID+`"]}`)
		synctest.Wait()
		steps, got := reportOf[report.History](k, "actors/Banquet/june/story").Steps, ""
		for _, s := range steps {
			got += fmt.Sprintf("%d %s %s %s %s; ", s.Depth, s.Link, s.Actor, s.Method, s.Status)
			if from := reportOf[report.History](k, "invocations/"+s.ID+"/story").Steps[0].Caller; s.Depth > 0 && s.Link != "" && (from == nil || from.ID != plan.ID) {
				t.Errorf("the %s comes from %+v", s.Link, from)
			}
		}
		want := "0 tell june Plan done; 1  band Note done; 1 tell guest Note done; 1 reminder june Note done; " +
			"0  chef Choose canceled; 1 undo june Note done; 1 undo june Note done; "
		if got != want {
			t.Fatalf("the story is\n%s, want\n%s", got, want)
		}
		if first := steps[0]; first.Actions[0].Undo.ID != steps[6].ID || steps[6].Undoes != hall.Key || steps[1].Undo.ID != steps[5].ID || first.Reminders[0].Ended.IsZero() {
			t.Errorf("the links do not agree: %+v", steps)
		}
		if n := len(reportOf[report.History](k, "invocations/"+plan.ID+"/history").Steps); n != 3 {
			t.Errorf("the history has %d steps, want only the nested ones", n)
		}
	})
}
