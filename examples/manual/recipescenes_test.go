//nolint:forbidigo // the time of an exploration is virtual
package manual

import (
	"context"
	"strings"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

func ordinaryMachine(app *pawl.App) {
	outside.copying = new(int)
	pawl.RegisterWorkflow(app, Parcel, parcel)
	pawl.RegisterWorkflow(app, Connector, connector)
	pawl.RegisterWorkflow(app, SyncLoop, syncLoop)
	pawl.RegisterWorkflow(app, Publish, publish)
	pawl.RegisterWorkflow(app, Digest, digest)
	pawl.RegisterWorkflow(app, KeepFresh, keepFresh)
	pawl.RegisterWorkflow(app, Announce, announce)
	pawl.RegisterWorkflow(app, Episode, episode)
	pawl.RegisterWorkflow(app, Alert, alert)
}

// needsNoOperator fails the scenario for each report and each parked invocation.
func needsNoOperator(w *pawltest.World) {
	for _, in := range w.Pending() {
		if in.Status == pawl.StatusParked {
			w.Errorf("%s/%s needs an operator: %s", in.Type, in.Actor, in.Why)
		}
	}
}

// recipe plays a scene without failures, and says its effects after another hour.
func (s stage) recipe(name string, scene func(context.Context, *pawltest.World)) {
	resetOutside()
	s.play(name, ordinaryMachine, func(ctx context.Context, w *pawltest.World) {
		scene(ctx, w)
		w.Advance(time.Hour)
		say(strings.Join(outside.effects, "; "))
		needsNoOperator(w)
	})
}

func logIn(ctx context.Context, loginID string) {
	outside.refreshToken = "secret-" + loginID
	vault["ann"] = grant{RefreshToken: outside.refreshToken}
	check(onLogin(ctx, "ann", loginID))
}

func statusOfParcel(ctx context.Context) string {
	status, stage, err := onStatus(ctx, "17")
	return must(status+" "+stage, err)
}

func pauseAndResume(ctx context.Context, w *pawltest.World) {
	check(onSwitch(ctx, "ann", false, "start"))
	w.Advance(time.Minute)
	check(onSwitch(ctx, "ann", true, "pause"))
	check(onSwitch(ctx, "ann", false, "resume"))
	w.Advance(32 * time.Minute)
	check(onSwitch(ctx, "ann", true, "second pause"))
	check(onSwitch(ctx, "ann", true, "double click"))
}

func sendNotes(ctx context.Context, w *pawltest.World) {
	for _, notes := range [][]string{{"a", "b", "b"}, {"c"}} {
		for _, note := range notes {
			check(onNote(ctx, "ann@example.org", note, note))
		}
		w.Advance(10 * time.Minute)
	}
}

func (s stage) recipes() {
	s.recipe("status", func(ctx context.Context, w *pawltest.World) {
		run := Parcel.Start(ctx, "17", "Oslo")
		w.Advance(time.Hour)
		say(statusOfParcel(ctx))
		check(pawl.Offer(ctx, Parcel.Ref("17"), "packed", true))
		must(run.Wait(ctx))
		say(statusOfParcel(ctx))
	})
	s.recipe("pausable sync", pauseAndResume)
	s.recipe("sync status", func(ctx context.Context, w *pawltest.World) {
		check(onSwitch(ctx, "ann", false, "start"))
		w.Advance(10 * time.Minute)
		say(must(onSyncStatus(ctx, "ann")) + ", " + must(onSyncStatus(ctx, "bo")))
		check(onSwitch(ctx, "ann", true, "pause"))
		w.Advance(time.Minute)
		say(must(onSyncStatus(ctx, "ann")))
	})
	s.recipe("withdrawn post", func(ctx context.Context, _ *pawltest.World) {
		at := time.Now().Add(30 * time.Minute)
		check(Publish.Start(ctx, "p12", Post{Text: "regretted", At: at}).Err())
		say(must(onEdit(ctx, "p1", Post{Text: "stray", At: at}, "c1")))
		check(Publish.Start(ctx, "p1", Post{Text: "kept", At: at}).Err())
		say(must(onEdit(ctx, "p12", Post{Withdrawn: true}, "c2")))
	})
	s.recipe("scheduled post", func(ctx context.Context, w *pawltest.World) {
		outside.statuses = []int{429}
		check(Publish.Start(ctx, "p1", Post{Text: "draft", At: time.Now().Add(time.Hour)}).Err())
		say(must(onEdit(ctx, "p1", Post{Text: "later", At: time.Now().Add(day)}, "c1")))
		w.Advance(2 * time.Hour)
		say(must(onEdit(ctx, "p1", Post{Text: "at once", At: time.Now()}, "c2")))
		w.Advance(time.Second)
		say(must(onEdit(ctx, "p1", Post{Text: "during the post", At: time.Now()}, "c3")), "with", len(outside.effects), "posts")
		w.Advance(2 * day)
		say(must(onEdit(ctx, "p1", Post{Text: "after the post", At: time.Now()}, "c4")))
	})
	s.recipe("debounce", sendNotes)
	s.recipe("token refresh", func(ctx context.Context, w *pawltest.World) {
		for _, loginID := range []string{"first", "second"} {
			logIn(ctx, loginID)
			w.Advance(45 * time.Minute)
			outside.refreshToken = "revoked"
			w.Advance(time.Hour)
		}
	})
	s.recipe("at most once", func(ctx context.Context, _ *pawltest.World) {
		outside.statuses = []int{401, 429}
		say(must(onAnnounce(ctx, "a1", "Hello")), must(onAnnounce(ctx, "a1", "Hello")))
	})
	s.play("unconfirmed", ordinaryMachine, func(ctx context.Context, w *pawltest.World) {
		outside.statuses = []int{503}
		say(must(onAnnounce(ctx, "a1", "Hello")))
		w.Advance(time.Hour)
		needsNoOperator(w)
	})
	s.recipe("special machine", func(ctx context.Context, w *pawltest.World) {
		check(onRecording(ctx, "e1", "intro.mp3"))
		w.Advance(day)
		host(w, hosting(Transcribe, transcribe))
	})
	s.recipe("fallback", func(ctx context.Context, w *pawltest.World) {
		outside.statuses = []int{429, 200, 400, 200, 429, 429, 429}
		for _, text := range []string{"accepted", "rejected", "throttled"} {
			check(onAlert(ctx, text, text))
			w.Advance(time.Hour)
		}
	})
}
