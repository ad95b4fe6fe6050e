//nolint:forbidigo // the time of an exploration is virtual
package manual

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

func withRecipes(scenario func(context.Context, *pawltest.World)) func(*pawltest.World) {
	return func(w *pawltest.World) {
		resetOutside()
		host(w, ordinaryMachine)
		scenario(w.Context(), w)
	}
}

// exploreRecipe runs a scenario with a crash at each step, and then with each further kind of fault. With -short it runs a sample.
func exploreRecipe(t *testing.T, scenario func(context.Context, *pawltest.World), faults ...pawltest.Option) {
	t.Helper()
	schedules := pawltest.Schedules(2000)
	if testing.Short() {
		schedules = pawltest.Schedules(30)
	}
	pawltest.Explore(t, withRecipes(scenario), schedules, pawltest.Failures(1))
	for _, fault := range faults {
		pawltest.Explore(t, withRecipes(scenario), schedules, pawltest.Failures(0), fault)
	}
}

func wantEffects(w *pawltest.World, oneOf ...string) {
	w.Helper()
	if got := strings.Join(outside.effects, "; "); !slices.Contains(oneOf, got) {
		w.Errorf("the effects are %q, want one of %q", got, oneOf)
	}
}

func runOf[In, Out any](ctx context.Context, workflow pawl.Workflow[In, Out], id string) pawl.Invocation {
	for run, err := range workflow.Runs(ctx, pawl.Query{ID: id}) {
		return must(run, err)
	}
	panic("no run " + id)
}

// wantOnce accepts a missing effect only if the run does not claim a success.
func wantOnce(w *pawltest.World, run pawl.Invocation, effect string) {
	w.Helper()
	switch run.Status {
	case pawl.StatusDone:
		wantEffects(w, effect)
	case pawl.StatusParked, pawl.StatusCanceled:
		wantEffects(w, effect, "")
	default:
		w.Errorf("the run is %s: %s", run.Status, run.Why)
	}
}

func TestRecipeStatusFollowsTheRun(t *testing.T) {
	exploreRecipe(t, func(ctx context.Context, w *pawltest.World) {
		Parcel.Start(ctx, "17", "Oslo")
		w.Advance(time.Hour)
		before := statusOfParcel(ctx)
		check(pawl.Offer(ctx, Parcel.Ref("17"), "packed", true))
		w.Advance(time.Hour)
		if after := statusOfParcel(ctx); before != "waiting packing" || after != "done shipping" {
			w.Errorf("the page shows %q, and then %q", before, after)
		}
		wantEffects(w, "ship to Oslo")
		needsNoOperator(w)
	})
}

func TestRecipeSyncsNeverOverlap(t *testing.T) {
	exploreRecipe(t, func(ctx context.Context, w *pawltest.World) {
		pauseAndResume(ctx, w)
		w.Advance(time.Minute)
		if outside.overlapped || len(outside.effects) < 3 {
			w.Errorf("%d syncs, overlapping: %t", len(outside.effects), outside.overlapped)
		}
		outside.effects = nil
		w.Advance(time.Hour)
		wantEffects(w, "")
		needsNoOperator(w)
	})
}

func TestRecipeSyncRestartsAfterARefusalAndEndsWithACancel(t *testing.T) {
	pawltest.Run(t, withRecipes(func(ctx context.Context, w *pawltest.World) {
		outside.statuses = []int{400}
		check(onSwitch(ctx, "ann", false, "start"))
		w.Advance(time.Hour)
		check(onSwitch(ctx, "ann", false, "restart"))
		w.Advance(time.Minute)
		must(Connector.Cancel(ctx, "ann", "disconnected"))
		w.Advance(time.Hour)
		wantEffects(w, "copy ann")
	}))
}

func TestRecipeSyncStatusShowsTrouble(t *testing.T) {
	for want, statuses := range map[string][]int{"retrying": slices.Repeat([]int{503}, 1000), "failed": {503, 400}} {
		pawltest.Run(t, withRecipes(func(ctx context.Context, w *pawltest.World) {
			pauseAndResume(ctx, w)
			w.Advance(time.Minute)
			outside.statuses = statuses
			check(onSwitch(ctx, "ann", false, "restart"))
			w.Advance(time.Hour)
			if got := must(onSyncStatus(ctx, "ann")); got != want {
				w.Errorf("the page shows %q, want %q", got, want)
			}
		}))
	}
}

func TestRecipePostHasTheLastSavedEdit(t *testing.T) {
	for _, editAfter := range []time.Duration{time.Minute, time.Hour + time.Second} {
		exploreRecipe(t, func(ctx context.Context, w *pawltest.World) {
			outside.statuses = []int{429}
			Publish.Start(ctx, "p1", Post{Text: "draft", At: time.Now().Add(time.Hour)})
			w.Advance(editAfter)
			reply, err := onEdit(ctx, "p1", Post{Text: "final", At: time.Now().Add(3 * time.Hour)}, "c1")
			w.Advance(2 * time.Hour)
			if reply == "saved" {
				wantEffects(w, "")
			}
			w.Advance(2 * time.Hour)
			run := runOf(ctx, Publish, "p1")
			if err != nil && run.Status == pawl.StatusDone {
				w.Errorf("the edit gives %v", err)
			}
			wantOnce(w, run, map[bool]string{true: "post final", false: "post draft"}[reply == "saved"])
		}, pawltest.Cancels(1))
	}
}

func TestRecipeWithdrawalIsTrue(t *testing.T) {
	for after, want := range map[time.Duration]string{time.Minute: "saved", time.Hour + time.Second: "too late"} {
		exploreRecipe(t, func(ctx context.Context, w *pawltest.World) {
			outside.statuses = []int{429}
			Publish.Start(ctx, "p1", Post{Text: "draft", At: time.Now().Add(time.Hour)})
			w.Advance(after)
			reply, err := onEdit(ctx, "p1", Post{Withdrawn: true}, "c1")
			w.Advance(2 * time.Hour)
			if reply != want && !errors.Is(err, pawl.ErrParked) {
				w.Errorf("the withdrawal gives %q, %v", reply, err)
			}
			if reply == "saved" {
				wantEffects(w, "")
			} else {
				wantOnce(w, runOf(ctx, Publish, "p1"), "post draft")
			}
		})
	}
}

func TestRecipeEditOfAnUnknownPostLeavesNothing(t *testing.T) {
	pawltest.Run(t, withRecipes(func(ctx context.Context, w *pawltest.World) {
		impatient, stop := context.WithTimeout(ctx, time.Minute)
		defer stop()
		if reply, err := onEdit(impatient, "p1", Post{Text: "stray", At: time.Now()}, "c1"); reply != "not found" {
			w.Errorf("the edit gives %q, %v", reply, err)
		}
		Publish.Start(ctx, "p1", Post{Text: "draft", At: time.Now().Add(time.Minute)})
		w.Advance(time.Hour)
		wantEffects(w, "post draft")
	}))
}

func TestRecipeEditAndTimerMeetInADowntime(t *testing.T) {
	for editAfter, want := range map[time.Duration]string{time.Minute: "saved: post final", 2 * time.Hour: "too late: post draft"} {
		pawltest.Run(t, func(w *pawltest.World) {
			resetOutside()
			ctx, worker, final := w.Context(), host(w, ordinaryMachine), Post{Text: "final", At: time.Now()}
			Publish.Start(ctx, "p1", Post{Text: "draft", At: time.Now().Add(time.Hour)})
			w.Advance(time.Minute)
			worker.Kill()
			w.Advance(editAfter)
			impatient, stop := context.WithTimeout(ctx, 2*time.Hour)
			defer stop()
			if _, err := onEdit(impatient, "p1", final, "c1"); !pawl.OutcomeUnknown(err) {
				w.Errorf("the edit gives %v during the downtime", err)
			}
			worker.Restart()
			reply := must(onEdit(ctx, "p1", final, "c1"))
			w.Advance(time.Hour)
			if got := reply + ": " + strings.Join(outside.effects, "; "); got != want {
				w.Errorf("got %q, want %q", got, want)
			}
			needsNoOperator(w)
		})
	}
}

func TestRecipeDebounceMailsEachNoteOnce(t *testing.T) {
	exploreRecipe(t, func(ctx context.Context, w *pawltest.World) {
		sendNotes(ctx, w)
		wantEffects(w, "mail ann@example.org, a, b; mail ann@example.org, c")
		needsNoOperator(w)
	})
}

func TestRecipeTokenIsNeitherLostSilentlyNorRecorded(t *testing.T) {
	losses := 0
	exploreRecipe(t, func(ctx context.Context, w *pawltest.World) {
		logIn(ctx, "first")
		w.Advance(45 * time.Minute)
		lost := vault["ann"].RefreshToken != outside.refreshToken
		if lost {
			losses++
		}
		if asked := slices.Contains(outside.effects, "ask to log in: ann"); asked != lost {
			w.Errorf("the token is lost: %t, and the effects are %q", lost, outside.effects)
		}
		record := must(json.Marshal([]any{runOf(ctx, KeepFresh, "ann"), must(KeepFresh.Steps(ctx, "ann")), w.Timeline()}))
		if strings.Contains(string(record), "secret") {
			w.Errorf("a token is in %s", record)
		}
		if !lost { // a refusal in doubt leaves a report
			needsNoOperator(w)
		}
	})
	if losses == 0 {
		t.Error("no crash has lost a token")
	}
}

func TestRecipeLoopsOutlastAnOutageWithShortRecords(t *testing.T) {
	pawltest.Run(t, withRecipes(func(ctx context.Context, w *pawltest.World) {
		outside.statuses = slices.Repeat([]int{503}, 1000)
		logIn(ctx, "first")
		check(onSwitch(ctx, "ann", false, "start"))
		w.Advance(30 * time.Hour)
		outside.statuses = nil
		w.Advance(5 * time.Hour)
		if !slices.Contains(outside.effects, "refresh") || !slices.Contains(outside.effects, "copy ann") {
			w.Errorf("the effects are %q", outside.effects)
		}
		Publish.Start(ctx, "p1", Post{Text: "draft", At: time.Now().Add(day)})
		for click := range 10 {
			must(onEdit(ctx, "p1", Post{Text: "draft", At: time.Now().Add(day)}, fmt.Sprint("edit", click)))
			check(onSwitch(ctx, "bo", click%2 == 1, fmt.Sprint("switch", click)))
		}
		w.Advance(time.Hour)
		for _, run := range w.Pending() {
			if run.Steps > 4 {
				w.Errorf("%s/%s has %d steps", run.Type, run.Actor, run.Steps)
			}
		}
		needsNoOperator(w)
	}))
}

func TestRecipePostsAtMostOnce(t *testing.T) {
	exploreRecipe(t, func(ctx context.Context, w *pawltest.World) {
		outside.statuses = []int{429}
		state, err := onAnnounce(ctx, "a1", "Hello")
		w.Advance(time.Hour)
		if state == "sent" {
			wantEffects(w, "post Hello")
		} else {
			if state != "unconfirmed" && !errors.Is(err, pawl.ErrCanceled) {
				w.Errorf("the handler gets %q, %v", state, err)
			}
			wantEffects(w, "post Hello", "")
		}
	}, pawltest.Cancels(1), pawltest.LostAnswers(1))
}

func TestRecipeStepWaitsForItsMachine(t *testing.T) {
	exploreRecipe(t, func(ctx context.Context, w *pawltest.World) {
		check(onRecording(ctx, "e1", "intro.mp3"))
		w.Advance(time.Hour)
		wantEffects(w, "")
		host(w, hosting(Transcribe, transcribe))
		w.Advance(time.Hour)
		wantOnce(w, runOf(ctx, Episode, "e1"), "mail words of intro.mp3")
	}, pawltest.Cancels(1))
}

func TestRecipeOnlyOneProviderDelivers(t *testing.T) {
	for status, provider := range map[int]string{200: "primary", 503: "primary", 400: "fallback", 429: "fallback"} {
		exploreRecipe(t, func(ctx context.Context, w *pawltest.World) {
			outside.statuses = []int{429, 429, status}
			check(onAlert(ctx, "a1", "fire"))
			w.Advance(time.Hour)
			wantOnce(w, runOf(ctx, Alert, "a1"), provider+" fire")
		}, pawltest.Cancels(1))
	}
}
