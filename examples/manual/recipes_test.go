package manual

import (
	"context"
	"errors"
	"net/url"
	"time"

	"github.com/pawl-go/pawl"
)

// snippet: status

const Parcel pawl.Workflow[string, string] = "parcel"

func parcel(ctx context.Context, address string) (string, error) {
	if err := pawl.SetLabel(ctx, "stage", "packing"); err != nil {
		return "", err
	}
	if _, err := pawl.Receive[bool](ctx, "packed"); err != nil {
		return "", err
	}
	if err := pawl.SetLabel(ctx, "stage", "shipping"); err != nil {
		return "", err
	}
	return pawl.ActOn(ctx, "ship", shipTo, address)
}

func onStatus(ctx context.Context, id string) (status, stage string, _ error) {
	for run, err := range Parcel.Runs(ctx, pawl.Query{ID: id}) {
		return string(run.Status), run.Labels["stage"], err
	}
	return "", "", pawl.ErrNotFound
}

// snippet: pausable-sync

const (
	Connector pawl.Workflow[bool, pawl.None]   = "connector"
	SyncLoop  pawl.Workflow[string, pawl.None] = "sync_loop"
)

func connector(ctx context.Context, paused bool) (out pawl.None, err error) {
	pause := pawl.Ask[bool](ctx, "pause", nil)
	if !paused {
		child := SyncLoop.Delegate(ctx, pawl.UUID(ctx, "child"), pawl.Self(ctx, Connector).ID)
		if first, err := pawl.Any(ctx, pause, child); err != nil {
			return out, err
		} else if first == child {
			return child.Wait(ctx) // the sync failed
		}
	}
	if paused, err = pause.Wait(ctx); err != nil {
		return out, err
	}
	return pawl.TailSelf(ctx, Connector.Run, paused)
}

func syncLoop(ctx context.Context, account string) (out pawl.None, err error) {
	if err := pawl.SetLabel(ctx, "account", account); err != nil {
		return out, err
	}
	if _, err := pawl.ActOn(ctx, "copy", copyChanges, account, pawl.RepeatStep, pawl.Backoff{Timeout: time.Hour}); err != nil {
		return out, err
	}
	if err := pawl.Sleep(ctx, "interval", 15*time.Minute); err != nil {
		return out, err
	}
	return pawl.TailSelf(ctx, SyncLoop.Run, account)
}

func onSwitch(ctx context.Context, account string, paused bool, clickID string) error {
	return pawl.Offer(ctx, Connector.Ref(account), "pause", paused,
		pawl.Key(clickID), Connector.OrStart(true), pawl.NextRun())
}

func onSyncStatus(ctx context.Context, account string) (string, error) {
	for run, err := range SyncLoop.Runs(ctx, pawl.Query{Label: "account=" + url.PathEscape(account), Limit: 1}) {
		return string(run.Status), err
	}
	return "not started", nil
}

// snippet: scheduled-post

type Post struct {
	Text      string
	At        time.Time
	Withdrawn bool
}

const Publish pawl.Workflow[Post, string] = "publish"

func publish(ctx context.Context, post Post) (string, error) {
	edit := pawl.Ask[Post](ctx, "edit", nil)
	first, err := pawl.Any(ctx, edit, pawl.Timer(ctx, "due", pawl.At(post.At)))
	if err != nil {
		return "", err
	}
	if first == edit {
		if post, err = edit.Wait(ctx); err != nil {
			return "", err
		}
		if err := edit.Reply(ctx, "saved"); err != nil {
			return "", err
		}
		if post.Withdrawn {
			return "withdrawn", nil
		}
		return pawl.TailSelf(ctx, Publish.Run, post)
	}
	if err := pawl.RefuseRequests(ctx, "edit"); err != nil {
		return "", err
	}
	return pawl.ActOn(ctx, "post", postText, post.Text, pawl.AtMostOnce, pawl.Backoff{Timeout: 10 * time.Second})
}

func onEdit(ctx context.Context, id string, post Post, clickID string) (string, error) {
	for _, err := range Publish.Runs(ctx, pawl.Query{ID: id}) {
		if err != nil {
			return "", err
		}
		reply, err := pawl.Request[string](ctx, Publish.Ref(id), "edit", post, pawl.Key(clickID))
		if errors.Is(err, pawl.ErrNotFound) {
			return "too late", nil
		}
		return reply, err
	}
	return "not found", nil
}

// snippet: debounce

const Digest pawl.Workflow[string, string] = "digest"

func digest(ctx context.Context, email string) (string, error) {
	limits := pawl.Batch{Most: 100, Quiet: 5 * time.Minute, Longest: time.Hour}
	notes, err := pawl.ReceiveBatch[string](ctx, "note", limits)
	if err != nil {
		return "", err
	}
	return pawl.ActOn(ctx, "mail", mail, append([]string{email}, notes...))
}

func onNote(ctx context.Context, email, note, noteID string) error {
	return pawl.Offer(ctx, Digest.Ref(email), "note", note, pawl.Key(noteID), Digest.OrStart(email), pawl.NextRun())
}

// snippet: token-refresh

const KeepFresh pawl.Workflow[time.Duration, string] = "keep_fresh"

func keepFresh(ctx context.Context, wait time.Duration) (string, error) {
	account := pawl.Self(ctx, KeepFresh).ID
	if _, err := pawl.Receive[bool](ctx, "login", pawl.Within(wait)); err != nil && !errors.Is(err, pawl.ErrExpired) {
		return "", err
	}
	lifetime, err := pawl.ActOn(ctx, "refresh", refresh, account, pawl.RepeatStep)
	if errors.Is(err, ErrRejected) || pawl.OutcomeUnknown(err) {
		return pawl.ActOn(ctx, "mail", askToLogIn, account)
	} else if err != nil {
		return "", err
	}
	return pawl.TailSelf(ctx, KeepFresh.Run, lifetime/2)
}

func refresh(ctx context.Context, account string) (time.Duration, error) {
	old, err := vault.Load(ctx, account)
	if err != nil {
		return 0, err
	}
	fresh, err := exchange(ctx, old.RefreshToken)
	if err != nil {
		return 0, err
	}
	return fresh.Lifetime, vault.CompareAndSwap(ctx, account, old, fresh)
}

func onLogin(ctx context.Context, account, loginID string) error { // the vault has the new tokens
	return pawl.Offer(ctx, KeepFresh.Ref(account), "login", true,
		pawl.Key(loginID), KeepFresh.OrStart(time.Minute), pawl.NextRun())
}

// snippet: at-most-once

const Announce pawl.Workflow[string, string] = "announce"

func announce(ctx context.Context, text string) (string, error) {
	state, err := pawl.ActOn(ctx, "post", postText, text, pawl.AtMostOnce, pawl.Backoff{Timeout: 10 * time.Second})
	if pawl.OutcomeUnknown(err) {
		return "unconfirmed", nil // the post may or may not be online
	}
	return state, err
}

func onAnnounce(ctx context.Context, id, text string) (string, error) {
	return Announce.Start(ctx, id, text).Wait(ctx)
}

// snippet: special-machine

const (
	Episode    pawl.Workflow[string, string] = "episode"    // register on the ordinary machines
	Transcribe pawl.Workflow[string, string] = "transcribe" // register only on those with a GPU
)

func episode(ctx context.Context, audio string) (string, error) {
	transcript, err := Transcribe.Delegate(ctx, pawl.UniqueID(ctx), audio).Wait(ctx)
	if err != nil {
		return "", err
	}
	return pawl.ActOn(ctx, "mail", mailTranscript, transcript)
}

func transcribe(ctx context.Context, audio string) (string, error) {
	gpus := pawl.Limit{Name: "gpus", AtOnce: 2}
	return pawl.ActOn(ctx, "model", runModel, audio, gpus, pawl.ReadStep, pawl.Backoff{Timeout: time.Hour})
}

func onRecording(ctx context.Context, id, audio string) error {
	return Episode.Start(ctx, id, audio).Err()
}

// snippet: fallback

const Alert pawl.Workflow[string, string] = "alert"

func alert(ctx context.Context, text string) (string, error) {
	receipt, err := pawl.ActOn(ctx, "primary", sendByPrimary, text, pawl.AtMostOnce, pawl.Backoff{Attempts: 3, Timeout: 10 * time.Second})
	if err == nil || pawl.OutcomeUnknown(err) {
		return receipt, err
	}
	return pawl.ActOn(ctx, "fallback", sendByFallback, text, pawl.AtMostOnce, pawl.Backoff{Timeout: 10 * time.Second})
}

func onAlert(ctx context.Context, id, text string) error {
	return Alert.Start(ctx, id, text).Err()
}

// end of snippet
