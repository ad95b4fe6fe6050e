package gosdk

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"math/big"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

type Diary struct {
	lines pawl.Log[string]
	speak func(ctx context.Context, preview func(context.Context, string)) (string, error)
	runs  *atomic.Int32
}

type Entries struct {
	Add  []string
	Keep *int
	Fail bool
}

func (d *Diary) Write(ctx context.Context, e Entries) ([]string, error) {
	for _, line := range e.Add {
		d.lines.Append(ctx, line)
	}
	if e.Keep != nil {
		d.lines.Trim(ctx, *e.Keep)
	}
	if e.Fail {
		return nil, errors.New("no")
	}
	return d.lines.Last(ctx, 3)
}

func (d *Diary) Length(ctx context.Context, _ pawl.None) (int, error) {
	d.runs.Add(1)
	return d.lines.Len(ctx), nil
}

func (d *Diary) Speak(ctx context.Context, _ pawl.None) (pawl.None, error) {
	text, err := pawl.Act(ctx, "speak", func(ctx context.Context) (string, error) { return d.speak(ctx, d.lines.Preview) })
	d.lines.Append(ctx, text)
	return pawl.None{}, err
}

// Hurry has one action with a value beside one whose first attempt times out.
func (d *Diary) Hurry(ctx context.Context, _ pawl.None) (string, error) {
	_, err := pawl.Act(ctx, "first", func(ctx context.Context) (int, error) { d.lines.Preview(ctx, "kept"); return 0, nil }, pawl.ReadStep)
	if err != nil {
		return "", err
	}
	return pawl.Act(ctx, "speak", func(ctx context.Context) (string, error) { return d.speak(ctx, d.lines.Preview) },
		pawl.Backoff{First: time.Minute, Max: time.Minute, Timeout: time.Hour}, pawl.ReadStep)
}

func (d *Diary) Blurt(ctx context.Context, _ pawl.None) (pawl.None, error) {
	d.lines.Preview(ctx, "x")
	return pawl.None{}, nil
}

var diary = pawl.Actor[*Diary]("d")

type speech = func(context.Context, func(context.Context, string)) (string, error)

func diaries(speak speech, runs *atomic.Int32) func(*pawl.App) {
	return func(app *pawl.App) {
		pawl.RegisterFunc(app, func(string) *Diary { return &Diary{speak: speak, runs: runs} }, pawl.ReadOnly((*Diary).Length))
	}
}

func writeDiary(ctx context.Context, t *testing.T, e Entries, want string) {
	t.Helper()
	if got, err := pawl.Call(ctx, diary, (*Diary).Write, e); strings.Join(got, " ") != want || (err != nil) != e.Fail {
		t.Fatalf("%+v gives %q, %v; want %q", e, got, err, want)
	}
}

// reader returns a function that requires the next updates, and returns the cursor of the last.
func reader(ctx context.Context, t *testing.T, after string) func(want string) string {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	next, stop := iter.Pull2(pawl.Follow[string](ctx, diary, "lines", after))
	t.Cleanup(func() { cancel(); stop() })
	return func(want string) (cursor string) {
		t.Helper()
		for one := range strings.FieldsSeq(want) {
			u, err, _ := next()
			got := map[pawl.UpdateForm]string{
				pawl.UpdateEntry: fmt.Sprint(u.Position, "=", u.Value), pawl.UpdatePreview: fmt.Sprintf("%d:%.9s", u.Try, u.Text),
				pawl.UpdateReset: u.Reason, pawl.UpdateGap: fmt.Sprint("gap", u.Position),
			}[u.Form]
			if u.Cut {
				got = "cut"
			}
			if cursor = u.Cursor; got != one || err != nil {
				t.Fatalf("got %q, %v; want %q of %q", got, err, one, want)
			}
		}
		return cursor
	}
}

func TestALogKeepsItsPositions(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	app, ctx := openIn(t, dir, pawl.Config{}, diaries(nil, nil))
	writeDiary(ctx, t, Entries{Keep: new(0)}, "")
	writeDiary(ctx, t, Entries{Add: []string{"a", "b"}}, "a b")
	cursor := reader(ctx, t, "")("1=a")
	writeDiary(ctx, t, Entries{Add: []string{"lost"}, Keep: new(1), Fail: true}, "")
	writeDiary(ctx, t, Entries{Add: []string{"c", "d"}, Keep: new(2)}, "c d")
	if err := app.Close(); err != nil {
		t.Fatal(err)
	}
	app, ctx = openIn(t, dir, pawl.Config{}, diaries(nil, nil))
	if err := app.Check(ctx); err != nil {
		t.Error(err)
	}
	reader(ctx, t, cursor)("gap3 3=c 4=d")
	reader(ctx, t, "-1")("4=d")
	writeDiary(ctx, t, Entries{Add: slices.Repeat([]string{"x"}, 12_000)}, "x x x")
	all := reader(ctx, t, "")
	all("3=c 4=d")
	for position := 5; position <= 12_004; position++ {
		all(fmt.Sprint(position, "=x"))
	}
	writeDiary(ctx, t, Entries{Add: []string{"y"}, Keep: new(2)}, "x y")
	cursor = reader(ctx, t, "")("12004=x")
	writeDiary(ctx, t, Entries{Keep: new(0)}, "")
	writeDiary(ctx, t, Entries{Add: []string{"z"}}, "z")
	reader(ctx, t, cursor)("gap12006 12006=z")
}

func TestPreviewsOfTwoAttemptsDoNotMix(t *testing.T) {
	t.Parallel()
	step := make(chan struct{})
	var first context.Context
	_, ctx := open(t, diaries(func(ctx context.Context, preview func(context.Context, string)) (string, error) {
		if first == nil {
			first = ctx //nolint:fatcontext // a goroutine that outlives its attempt would have it
			preview(ctx, "old")
			<-step
			return "", io.ErrUnexpectedEOF
		}
		preview(first, "zombie")
		for _, text := range []string{"né", "w", strings.Repeat("x", 1<<20), "dropped"} {
			preview(ctx, text)
			<-step
		}
		return "new", nil
	}, nil))
	gets, spoken := reader(ctx, t, ""), pawl.Go(ctx, diary, (*Diary).Speak, pawl.None{})
	gets("1:old")
	step <- struct{}{}
	within := gets("retry 2:né")
	step <- struct{}{}
	gets("2:w")
	reader(ctx, t, within)("2:w")
	reader(ctx, t, "")("2:néw")
	step <- struct{}{}
	gets("cut")
	close(step)
	gets("1=new ended")
	if _, err := spoken.Wait(ctx); err != nil {
		t.Fatal(err)
	}
	if _, err := pawl.Call(ctx, diary, (*Diary).Blurt, pawl.None{}); !strings.Contains(fmt.Sprint(err), "inside Act") {
		t.Errorf("a preview outside of an action: %v", err)
	}
}

func TestATimeOutAndACancelResetOnlyTheirAttempts(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		w.Host(diaries(func(ctx context.Context, preview func(context.Context, string)) (string, error) {
			preview(ctx, "slow")
			<-ctx.Done()
			return "", ctx.Err()
		}, nil))
		ctx := w.Context()
		hurry, seen := pawl.Go(ctx, diary, (*Diary).Hurry, pawl.None{}), ""
		for u, err := range pawl.Follow[string](ctx, diary, "lines", "") {
			if seen += fmt.Sprintf("%s%d%s ", u.Reason, u.Try, u.Text); err == nil && u.Try == 2 {
				err = hurry.Cancel(ctx, "enough")
			}
			if err != nil {
				w.Fatal(err)
			}
			if u.Reason == "ended" {
				break
			}
		}
		if !strings.HasPrefix(seen, "1kept 1slow retry0 1kept 2slow ") {
			w.Errorf("the reader has got %s", seen)
		}
	})
}

func TestMistakesOfReaders(t *testing.T) {
	t.Parallel()
	_, ctx := open(t, diaries(nil, nil))
	for _, c := range []struct {
		log, after string
		want       error
	}{{"line", "", pawl.ErrBadMethod}, {"lines", "17", pawl.ErrBadPayload}, {"lines", "a\n.1", pawl.ErrBadPayload}} {
		for _, err := range pawl.Follow[string](ctx, diary, c.log, c.after) {
			if !errors.Is(err, c.want) {
				t.Errorf("%+v: %v", c, err)
			}
		}
	}
	for _, err := range pawl.Watch(ctx, diary, (*Diary).Write, Entries{}) {
		if !errors.Is(err, pawl.ErrNoMethod) {
			t.Errorf("a watch of a method that writes: %v", err)
		}
	}
}

func TestWatchesShareTheirRunsAndDoNotPoll(t *testing.T) {
	t.Parallel()
	var runs atomic.Int32
	pawltest.Run(t, func(w *pawltest.World) {
		w.Host(diaries(nil, &runs))
		ctx, stop := context.WithCancel(w.Context())
		defer stop()
		seen := make(chan int, 100)
		for range 50 {
			go func() {
				for n, err := range pawl.Watch(ctx, diary, (*Diary).Length, pawl.None{}) {
					if err == nil {
						seen <- n
					}
				}
			}()
		}
		w.Advance(time.Hour)
		before := runs.Load()
		w.Advance(time.Hour)
		writeDiary(ctx, t, Entries{Add: []string{"a"}}, "a")
		w.Advance(time.Hour)
		if len(seen) != 100 || runs.Load() != before+1 {
			w.Errorf("%d results from %d and %d runs", len(seen), before, runs.Load()-before)
		}
	})
}

// The reader drops its connection after each update, and the process dies at each step.
func TestAReaderEndsWithTheLog(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		var attempts atomic.Int32
		w.Host(diaries(func(ctx context.Context, preview func(context.Context, string)) (string, error) {
			text := fmt.Sprint(attempts.Add(1))
			preview(ctx, text)
			preview(ctx, text)
			return text, nil
		}, nil))
		ctx := w.Context()
		spoken := []*pawl.Future[pawl.None]{pawl.Go(ctx, diary, (*Diary).Speak, pawl.None{}), pawl.Go(ctx, diary, (*Diary).Speak, pawl.None{})}
		var entries []string
		for cursor, shown := "", ""; len(entries) < len(spoken) || shown != ""; {
			for u, err := range pawl.Follow[string](ctx, diary, "lines", cursor) {
				if cursor, shown = u.Cursor, shown+u.Text; err != nil || u.Form == pawl.UpdateGap || shown != "" && strings.Trim(shown, shown[:1]) != "" {
					w.Fatalf("%+v, %v; it shows %q", u, err, shown)
				}
				if u.Form == pawl.UpdateReset {
					shown = ""
				} else if u.Form == pawl.UpdateEntry {
					entries = append(entries, u.Value)
				}
				break
			}
		}
		if log, err := pawl.Call(ctx, diary, (*Diary).Write, Entries{}); !slices.Equal(log, entries) {
			w.Errorf("the reader has %q, and the log %q, %v", entries, log, err)
		}
	}, pawltest.Failures(1))
}

func TestServerSentEvents(t *testing.T) {
	t.Parallel()
	app, ctx := open(t, diaries(nil, nil))
	writeDiary(ctx, t, Entries{Add: []string{"a\nb", ""}}, "a\nb ")
	server := httptest.NewServer(app.Middleware(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_ = pawl.SSE(w, pawl.Follow[string](r.Context(), diary, "lines", r.Header.Get("Last-Event-ID")))
	})))
	defer server.Close()
	first := func(last string) (id, data string) {
		r, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL, nil)
		r.Header.Set("Last-Event-ID", last)
		resp, err := server.Client().Do(r)
		if err != nil || resp.Header.Get("Content-Type") != "text/event-stream" {
			t.Fatal(resp, err)
		}
		defer resp.Body.Close()
		for lines := bufio.NewScanner(resp.Body); data == "" && lines.Scan(); {
			switch name, value, _ := strings.Cut(lines.Text(), ": "); name {
			case "id":
				id = value
			case "data":
				data = strings.Replace(value, id, "", 1)
			}
		}
		return id, data
	}
	id, one := first("")
	_, two := first(id)
	_, bad := first("nonsense")
	if want := `{"kind":"entry","cursor":"","position":1,"value":"a\nb"} {"kind":"entry","cursor":"","position":2,"value":""} {"code":"bad_payload"}`; one+" "+two+" "+bad != want {
		t.Error(one, two, bad)
	}
}

func TestServerSentEventsShowABigInt(t *testing.T) {
	t.Parallel()
	type balance struct{ Wei big.Int }
	w, v := httptest.NewRecorder(), balance{*big.NewInt(12)}
	must(t, pawl.SSE(w, func(yield func(any, error) bool) {
		_ = yield(v, nil) && yield(pawl.Update[balance]{Form: pawl.UpdateEntry, Value: v}, nil)
	}))
	if strings.Count(w.Body.String(), `{"Wei":12}`) != 2 {
		t.Error(w.Body)
	}
}

func TestAPreviewMayEndInsideACharacter(t *testing.T) {
	t.Parallel()
	_, ctx := open(t, diaries(func(ctx context.Context, preview func(context.Context, string)) (string, error) {
		for _, b := range []byte("é🙂!") {
			preview(ctx, string([]byte{b}))
		}
		select {
		case <-ctx.Done():
		case <-t.Context().Done():
		}
		return "", nil
	}, nil))
	if err := pawl.Tell(ctx, diary, (*Diary).Speak, pawl.None{}); err != nil {
		t.Fatal(err)
	}
	text := ""
	for u, err := range pawl.Follow[string](ctx, diary, "lines", "") {
		if text += u.Text; err != nil || strings.HasSuffix(text, "!") {
			break
		}
	}
	if text != "é🙂!" {
		t.Errorf("the preview is %q", text)
	}
}
