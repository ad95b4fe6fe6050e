package otelpawl_test

import (
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.opentelemetry.io/otel/baggage"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	otlp "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/otelpawl"
)

var collector = flag.String("collector", "", "an OpenTelemetry Collector with the file exporter, which receives the spans in place of the test")

type (
	Order struct{}
	Card  struct{}
	Depot struct{}
)

func (*Order) Place(ctx context.Context, n int) (string, error) {
	if _, err := pawl.Call(ctx, pawl.Actor[*Card]("c"), (*Card).Charge, n); err != nil {
		return "", err
	}
	return "", pawl.Schedule(ctx, pawl.Actor[*Depot]("d"), "ship", (*Depot).Ship, n, pawl.After(time.Millisecond))
}

// Charge stops in its first attempt, until the test kills its process.
func (*Card) Charge(ctx context.Context, _ int) (string, error) {
	if pawl.Attempt(ctx) == 1 {
		fmt.Fprintln(os.Stdout, "charging")
		<-ctx.Done()
	}
	return pawl.Act(ctx, "bank/1", func(context.Context) (string, error) { return "receipt", nil })
}

func (*Depot) Ship(ctx context.Context, _ int) (string, error) {
	return "", errors.New("nothing left for " + baggage.FromContext(ctx).Member("tenant").Value())
}

func start(engine, endpoint string, register func(*pawl.App)) (*pawl.App, error) {
	ctx := context.Background()
	exporter, err := otlptracehttp.New(ctx, otlptracehttp.WithEndpoint(endpoint), otlptracehttp.WithInsecure())
	if err != nil {
		return nil, err
	}
	app, err := pawl.Open(ctx, engine, pawl.Config{App: "shop"})
	if err != nil {
		return nil, err
	}
	app.Around(otelpawl.Hook(sdk.NewTracerProvider(sdk.WithSyncer(exporter))))
	register(app)
	return app, app.Start(ctx)
}

func TestMain(m *testing.M) {
	spawn.Main(spawn.Roles{"back": func(args []string) error {
		_, err := start(args[0], args[1], func(app *pawl.App) { pawl.Register[Card](app); pawl.Register[Depot](app) })
		if err == nil {
			_, err = io.Copy(io.Discard, os.Stdin)
		}
		return err
	}})
	m.Run()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// collect returns the address of a receiver of OTLP, which appends each message to a file, behind
// its length.
func collect(t *testing.T, file string) string {
	if *collector != "" {
		addrs, err := ports.Addresses(1)
		must(t, err)
		rig.Start(t, "collector", nil, *collector, "--config", fmt.Sprintf(`yaml:{receivers: {otlp: {protocols: {http: {endpoint: %q}}}},
			exporters: {file: {path: %q, format: proto}},
			service: {telemetry: {metrics: {level: none}}, pipelines: {traces: {receivers: [otlp], exporters: [file]}}}}`, addrs[0], file)).Line("Everything is ready")
		return addrs[0]
	}
	f, err := os.Create(file)
	must(t, err)
	s := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		b, _ := io.ReadAll(r.Body)
		_, _ = f.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(b))), b...))
	}))
	t.Cleanup(func() { s.Close(); _ = f.Close() })
	return s.Listener.Addr().String()
}

func spansIn(t *testing.T, file string) (spans []*otlp.Span) {
	b, _ := os.ReadFile(file) // it may not be there yet
	for len(b) > 4 && int(binary.BigEndian.Uint32(b)) <= len(b)-4 {
		end := 4 + binary.BigEndian.Uint32(b)
		var data otlp.TracesData
		must(t, proto.Unmarshal(b[4:end], &data))
		spans, b = append(spans, data.ResourceSpans[0].ScopeSpans[0].Spans...), b[end:]
	}
	return spans
}

const traceID, parentID = "0af7651916cd43dd8448eb211c80319c", "b7ad6b7169203331"

// tree returns the spans of the trace below a parent, one in a line.
func tree(spans []*otlp.Span, parent, indent string) string {
	var below []string
	for _, s := range spans {
		if hex.EncodeToString(s.TraceId) == traceID && hex.EncodeToString(s.ParentSpanId) == parent {
			below = append(below, indent+strings.TrimSpace(s.Name+" "+s.Status.GetMessage())+tree(spans, hex.EncodeToString(s.SpanId), indent+"  "))
		}
	}
	slices.Sort(below)
	return strings.Join(below, "")
}

// One trace leads over HTTP, three actors, two processes, the restart of one, and a reminder.
func TestOneTrace(t *testing.T) {
	dir := t.TempDir()
	t.Chdir("..") // the module of the command pawl
	t.Cleanup(rig.Clean)
	rig.Start(t, "server", nil, rig.Pawl(t), "serve", "--app", "shop", "--data", dir+"/data", "--listen", "127.0.0.1:0")
	engine, file := "pawl:"+dir+"/data", filepath.Join(dir, "spans")
	endpoint := collect(t, file)
	back := rig.Again(t, "back", engine, endpoint)
	app, err := start(engine, endpoint, func(app *pawl.App) { pawl.Register[Order](app) })
	must(t, err)
	defer app.Close()
	front := httptest.NewServer(app.Middleware(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if err := pawl.Tell(r.Context(), pawl.Actor[*Order]("o"), (*Order).Place, 1); err != nil {
			t.Error(err)
		}
	})))
	defer front.Close()

	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, front.URL, nil)
	must(t, err)
	r.Header.Set("traceparent", "00-"+traceID+"-"+parentID+"-01")
	r.Header.Set("baggage", "tenant=acme")
	resp, err := front.Client().Do(r)
	must(t, err)
	must(t, resp.Body.Close())
	back.Says("charging")
	back.Kill()
	rig.Again(t, "back", engine, endpoint)

	const want = `
send Order.Place
  Order.Place
    call Card.Charge
      Card.Charge
        action bank
    send Depot.Ship
      Depot.Ship nothing left for acme`
	got := ""
	for end := time.Now().Add(rig.Patience); got != want && time.Now().Before(end); <-time.After(20 * time.Millisecond) {
		got = tree(spansIn(t, file), parentID, "\n")
	}
	if t.Log(got); got != want {
		t.Errorf("want:%s", want)
	}
}

// A label that is set inside a method, as the relay of the outbox does, decides the trace.
func TestLaterLabelsWin(t *testing.T) {
	hook := otelpawl.Hook(sdk.NewTracerProvider())
	hook(pawl.WithLabel(t.Context(), "tenant", "old"), pawl.Op{Form: pawl.OpMethod}, func(ctx context.Context) error {
		ctx = pawl.WithLabel(pawl.WithLabel(ctx, "tenant", "new"), "traceparent", "00-"+traceID+"-"+parentID+"-01")
		hook(ctx, pawl.Op{Form: pawl.OpSend}, func(ctx context.Context) error {
			if got := maps.Collect(pawl.Labels(ctx)); got["tenant"] != "new" || !strings.Contains(got["traceparent"], traceID) {
				t.Error(got)
			}
			return nil
		})
		return nil
	})
}

// An instrumented server puts the header baggage of any caller into the context.
func TestBaggageSetsNoPriority(t *testing.T) {
	bag, err := baggage.Parse("priority=high,tenant=acme")
	must(t, err)
	ctx := baggage.ContextWithBaggage(t.Context(), bag)
	for _, own := range []string{"", "low"} {
		ctx := otelpawl.Inject(pawl.WithLabel(ctx, "priority", own))
		if got := pawl.Label(ctx, "priority"); got != own || pawl.Label(ctx, "tenant") != "acme" {
			t.Errorf("the priority %q becomes %q, with the tenant %q", own, got, pawl.Label(ctx, "tenant"))
		}
	}
}
