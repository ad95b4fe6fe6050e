package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
)

// tankerStory is the life of a run in the golden data. Each run is started with its group as the label tenant.
type tankerStory struct {
	name string
	// code has the words of tankerCode.step. A release of the application has added those with a +, and removed those with a -, while the run waited at its gate.
	code string
	// before has the words of tankers.do under the recording release.
	before string
	left   pawl.Status // empty if the first replay of the heir changes it
	after  string      // the words of the heir
	// effects are all attempts and undos of the heir. Each has the last recorded key of its action, or with a * a new key.
	effects string
}

// tolerated stands for the words of a story that only old golden data have, since their releases let a run continue on changed code.
const tolerated = "?"

var tankerStories = []tankerStory{
	{"patient", "label fare toll", "retrying retry tried-twice", "retrying", "retry =paid", "toll"},
	{"patient-canceled", "fare toll", "", "retrying", "cancel canceled", "toll-repaid fare-repaid"},
	{"patient-aged", "label fare brief-toll", "", "parked", "resume parked --value =found", ""},
	{"patient-bug", "fare bug wharf", "", "parked", "=", "wharf*"},

	{"settling", "fare toll", "retrying hold", "parked", "--new-key =paid", "toll*"},
	{"settled-value", "fare toll news wharf", "retrying --value news?", "waiting", "news =found", "wharf*"},
	{"settled-undo", "fare toll news", "retrying --value news?", "waiting", "cancel canceled", "toll-repaid fare-repaid"},
	{"settled-refused", "fare toll news fail", "retrying --error news?", "waiting", "news failed", "detour-repaid fare-repaid"},
	{"settled-new-key", "fare toll", "retrying --new-key tried-twice", "retrying", "retry =paid", "toll"},

	{"late", "label +fee fare gate news wharf", tolerated, "waiting", "news =", "wharf*"},
	{"late-undo", "+fee fare gate news", tolerated, "waiting", "cancel canceled", "fee-repaid fare-repaid"},
	{"late-dropped", "fare +fee drop wharf gate news", tolerated, "waiting", "cancel canceled", "wharf-repaid"},
	{"late-open", "fare +dues drop wharf gate fail", tolerated, "retrying", "retry failed", "dues wharf-repaid"},

	{"sleep-skipped", "fare sleep wharf news", "wake news?", "waiting", "news =", ""},
	{"sleep-next", "sleep fare gate sleep wharf", "wake gate? gate asleep", "waiting", "wake =", "wharf*"},
	{"sleep-lost", "fare race wharf news", "gate? gate news?", "waiting", "news =", ""},
	{"sleep-added", "fare +sleep wharf gate news", tolerated, "waiting", "news =", ""},
	{"sleep-removed", "fare -sleep wharf gate news", tolerated, "", "news accept =", ""},

	// These share one place. The heir cancels the second run before the first has ended.
	{"berth-parked", "fare toll", "retrying hold", "parked", "--value =found", ""},
	{"berth-canceled", "fare", "", "queued", "canceled", ""},
	{"berth-next", "fare news", "", "queued", "news? news =", "fare*"},
	{"berth-last", "fare news", "queued news", "queued", "=", "fare*"},

	{"done", "label fare", "", "done", "=", ""},
	{"done-plain", "fare", "", "done", "=", ""},
	{"failed", "label fare fail", "", "failed", "failed", ""},
	{"canceled", "label fare news", "news? cancel", "canceled", "canceled", ""},
	{"renewed", "fare news", "news = renew news?", "waiting", "news = renew =", ""},
}

func tankerStoryOf(name string) tankerStory {
	return tankerStories[slices.IndexFunc(tankerStories, func(s tankerStory) bool { return s.name == name })]
}

func (s tankerStory) workflow() pawl.Workflow[string, string] {
	if strings.HasPrefix(s.name, "berth") {
		return berth
	}
	return tanker
}

var (
	seenFlag = regexp.MustCompile(`--seen (\w+)`)
	findings = map[string][]string{"--value": {`"found"`}, "--error": {"no passage", "--code", "no_passage"}}
)

func (f *tankers) play(group string, s tankerStory, words string) {
	for word := range strings.FieldsSeq(words) {
		f.do(s.workflow(), group, group+":"+s.name, word)
	}
}

// beginAll lets the stories take turns, so that their waits overlap.
func (f *tankers) beginAll(group string) {
	for turn, played := 0, true; played; turn++ {
		played = false
		for _, s := range tankerStories {
			if words := strings.Fields("start " + s.before + " " + string(s.left)); s.before != tolerated && turn < len(words) {
				f.play(group, s, words[turn])
				played = true
			}
		}
	}
}

// do performs a word of a story: a command, an event, the flag of a settlement, or the wait for a question (news?), a result (=receipt) or a status.
func (f *tankers) do(w pawl.Workflow[string, string], group, id, word string) {
	t, run, labeled := f.t, string(w)+"/"+id, pawl.WithLabel(f.ctx, "tenant", group)
	hold := func() string { return seenFlag.FindStringSubmatch(f.prints("--seen ", "runs", "settle", run))[1] }
	asleep := func() string {
		return f.awaitOf(string(w), id, "waiting", func(inv pawl.Invocation) bool { return !inv.SleepsUntil.IsZero() }).ID
	}
	switch word {
	case "start":
		succeeds(t, w.Start(labeled, id, id).Err())
	case "renew": // the heir repeats the key, and so begins no third run
		if began, err := w.Start(labeled, id, id, pawl.NewRun("again")).Began(); err != nil || !began {
			t.Fatalf("the new run of %s has not begun: %v", run, err)
		}
	case "gate", "news":
		succeeds(t, pawl.Offer(f.ctx, w.Ref(id), word, "open"))
	case "gate?", "news?":
		f.awaitQuestion(pawl.QuestionQuery{Type: string(w), ID: id, Name: strings.TrimSuffix(word, "?")})
	case "asleep":
		asleep()
	case "wake":
		succeeds(t, f.Admin().TryNow(f.ctx, asleep()))
	case "retrying":
		f.awaitOf(string(w), id, "retrying", waitsLong)
	case "retry":
		succeeds(t, f.Admin().TryNow(f.ctx, f.awaitOf(string(w), id, "retrying", waitsLong).ID))
	case "tried-twice":
		f.awaitOf(string(w), id, "retrying", func(pawl.Invocation) bool { return len(f.harbor.seen()[id+" toll"]) == 2 })
	case "resume":
		succeeds(t, f.Admin().Resume(f.ctx, f.awaitOf(string(w), id, "parked", nil).ID))
	case "accept":
		succeeds(t, f.Admin().ResumeAccepting(f.ctx, f.awaitOf(string(w), id, "parked", nil).ID, pawl.AcceptRecorded))
	case "cancel":
		_, err := w.Cancel(f.ctx, id, "recalled")
		succeeds(t, err)
	case "hold":
		hold()
	case "--value", "--error", "--new-key":
		f.prints("settled and resumed", append([]string{"runs", "settle", run, "toll", "--seen", hold(), word}, findings[word]...)...)
	case "=", "=paid", "=found":
		f.do(w, group, id, "done")
		if got, err := w.Attach(f.ctx, id).Wait(f.ctx); err != nil || got != strings.TrimSpace(group+" "+word[1:]) {
			t.Errorf("%s ends with %q and the error %v, want the label %q and the receipt %q", run, got, err, group, word[1:])
		}
	default:
		f.listed(w, id, pawl.Query{ID: id, Status: pawl.Status(word)}, exactly(1))
		if word == "failed" || word == "canceled" {
			succeeds(t, w.WaitUndos(f.ctx, id))
		}
	}
}

// bequeathTankers leaves the runs of tankerStories, and the patrols, all in one group.
func bequeathTankers(t *testing.T, engineURL, group string) {
	h := &harbor{keys: map[string][]string{}}
	f := hostTankers(t, engineURL, tankerCode{h})
	defer f.Close()
	f.beginAll(group)
	f.leavePatrols(group)
	_, err := pawl.Call(f.ctx, pawl.Actor[*Logbook](group), (*Logbook).Keys, h.seen())
	succeeds(t, err)
}

// inheritTankers finishes the work that bequeathTankers has left.
func inheritTankers(t *testing.T, engineURL string, groups ...string) {
	f := hostTankers(t, engineURL, tankerCode{harbor: &harbor{heir: true, keys: map[string][]string{}}})
	defer f.Close()
	for _, group := range groups {
		f.findByLabel(group)
		effects := f.finishPatrols(group)
		stories := f.storiesOf(group)
		for _, s := range stories {
			if !strings.Contains(s.code, "bug") { // the heir corrects the bug, so that run continues by itself
				f.play(group, s, string(s.left))
			}
		}
		f.play(group, tankerStoryOf("berth-canceled"), "cancel canceled")
		for _, s := range stories {
			f.play(group, s, s.after)
			for effect := range strings.FieldsSeq(s.effects) {
				effects = append(effects, group+":"+s.name+" "+effect)
			}
		}
		f.compareEffects(group, effects)
	}
}

// storiesOf returns the stories that the recording release has begun in a group.
func (f *tankers) storiesOf(group string) []tankerStory {
	then, err := pawl.Call(f.ctx, pawl.Actor[*Logbook](group), (*Logbook).Keys, nil)
	succeeds(f.t, err)
	return slices.DeleteFunc(slices.Clone(tankerStories), func(s tankerStory) bool {
		return s.before == tolerated && then[group+":"+s.name+" fare"] == nil
	})
}

// findByLabel lists the runs that have set the label owner. Each has been left with another status.
func (f *tankers) findByLabel(group string) {
	for _, s := range f.storiesOf(group) {
		if !strings.HasPrefix(s.code, "label") {
			continue
		}
		if got := f.listed(tanker, "", pawl.Query{Label: "owner=" + group, Status: s.left}, exactly(1))[0]; got != group+":"+s.name {
			f.t.Errorf("the run of %s that is %s is %s, want %s", group, s.left, got, s.name)
		}
	}
}

// compareEffects checks that the heir has had each of these effects once, with the right key, and no other effect.
func (f *tankers) compareEffects(group string, effects []string) {
	then, err := pawl.Call(f.ctx, pawl.Actor[*Logbook](group), (*Logbook).Keys, nil)
	succeeds(f.t, err)
	now := f.harbor.seen()
	for _, word := range effects {
		effect, isNew := strings.CutSuffix(word, "*")
		switch keys, recorded := now[effect], then[strings.TrimSuffix(effect, "-repaid")]; {
		case len(keys) != 1:
			f.t.Errorf("%s has the keys %v, want one key", effect, keys)
		case isNew && slices.Contains(recorded, keys[0]):
			f.t.Errorf("%s has the recorded key %s, want a new key", effect, keys[0])
		case !isNew && (len(recorded) == 0 || recorded[len(recorded)-1] != keys[0]):
			f.t.Errorf("%s has the key %s, want the last of %v", effect, keys[0], recorded)
		}
		delete(now, effect)
	}
	for effect, keys := range now {
		if strings.HasPrefix(effect, group+":") {
			f.t.Errorf("%s must not happen, and has the keys %v", effect, keys)
		}
	}
}
