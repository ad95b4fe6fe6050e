package v1

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/sys/human"
)

// gauge is a count at one moment, with its name and help for Prometheus.
type gauge struct {
	name, help string
	value      float64
}

// gauges returns the counts of the engine of a session.
func gauges(ctx context.Context, s engine.Session) ([]gauge, error) {
	st, err := s.Operator().Stats(ctx)
	if err != nil {
		return nil, err
	}
	return []gauge{
		{"pawl_in_flow", "Invocations that are queued, running, waiting or retrying.", float64(st.InFlow)},
		{"pawl_scheduled", "Delayed tells whose time has not come.", float64(st.Scheduled)},
		{"pawl_parked", "Invocations that are parked: paused until a fix or an operator's command.", float64(st.Parked)},
		{"pawl_reminders", "Reminders that are set.", float64(st.Reminders)},
		{"pawl_questions", "Open waits for an event.", float64(st.Questions)},
		{"pawl_paused", "Actors that an operator has paused.", float64(len(st.Paused))},
		{"pawl_components", "Connected processes: workers and clients.", float64(len(s.Members().All()))},
		{"pawl_components_relayed", "Processes that cannot connect to the leader, and reach it through the database, which is slower.", float64(len(st.Relayed))},
		{"pawl_epoch", "The engine's epoch.", float64(st.Epoch)},
		{"pawl_journal_bytes", "Size of the journal.", float64(st.JournalBytes)},
		{"pawl_last_position", "Position of the newest record in the journal.", float64(st.Last)},
		{"pawl_committed_position", "Position of the newest committed record.", float64(st.Committed)},
	}, nil
}

// metrics serves GET /metrics, in Prometheus' text format.
func (h *Handler) metrics(w http.ResponseWriter, r *http.Request) error {
	text, err := Metrics(r.Context(), h.rt.Session())
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "text/plain; version=0.0.4")
	fmt.Fprint(w, text)
	return nil
}

// Metrics returns the metrics of the engine of a session, in Prometheus' text format. It leaves out the shards that do not answer.
func Metrics(ctx context.Context, s engine.Session) (string, error) {
	ctx = engine.WithGaps(ctx, nil)
	list, err := gauges(ctx, s)
	if err != nil {
		return "", err
	}
	t, err := engine.Inquire[report.Totals](ctx, s.Operator(), engine.Inquiry{Subject: engine.SubjectTotals})
	if err != nil {
		return "", err
	}
	var dying float64
	if t.Dying {
		dying = 1
	}
	list = append(list,
		gauge{"pawl_waiting_calls", "Calls that wait for their turn or for an answer.", float64(t.Waiting)},
		gauge{"pawl_longest_wait_seconds", "Age of the oldest waiting call.", t.Longest.Seconds()},
		gauge{"pawl_retrying", "Invocations that are retrying after a failed attempt of the method or of an action.", float64(t.Retrying)},
		gauge{"pawl_retrying_tries", "The most consecutive failed attempts of any retrying invocation. Polling and saved progress reset the count.", float64(t.Attempts)},
		gauge{"pawl_retrying_in_trouble", "Invocations whose action failed ten times in a row, without progress or a requested wait.", float64(t.InTrouble)},
		gauge{"pawl_runs_sleeping", "Runs of workflows that only wait for a time.", float64(t.Runs.Sleeping)},
		gauge{"pawl_runs_waiting", "Runs of workflows that wait for an event or a child workflow.", float64(t.Runs.Waiting)},
		gauge{"pawl_runs_overdue", "Runs of workflows that have not continued although their wait ended over a minute ago.", float64(t.Runs.Overdue)},
		gauge{"pawl_runs_held", "Runs of workflows that have not started, and wait on disk until the workers and the engine catch up.", float64(t.Runs.Held)},
		gauge{"pawl_runs_held_seconds", "How long the oldest run that has not started has waited on disk.", t.Runs.HeldFor.Seconds()},
		gauge{"pawl_dying", "1 if processes die repeatedly: three times during one request, or five times in 10 minutes.", dying},
		gauge{"pawl_engine_faults", "Conditions of the engine or its storage that need an operator, although calls may still be served.", float64(t.Faults)},
		gauge{"pawl_unhosted_calls", "Calls that wait because no worker has a type or method.", float64(t.Unhosted)},
	)
	var hosts []Leader
	if t.Replicated {
		hosts, _ = leaders(ctx, s)
	}
	shards, err := describeShards(ctx, s)
	if err != nil {
		return "", err
	}
	away := slices.DeleteFunc(slices.Clone(shards), func(s Shard) bool { return !s.Missing })
	list = append(list, gauge{"pawl_shards_away", "Shards that do not answer. The other metrics leave them out.", float64(len(away))})
	var x exposition
	for _, g := range append(list, replicationGauges(hosts, len(shards))...) {
		x.family(g.name, "gauge", g.help)
		fmt.Fprintf(&x, "%s %v\n", g.name, g.value)
	}
	x.shards(shards, hosts)
	x.limits("running", "Methods and actions that run under a limit, or with of=runs the concurrency slots that are taken.", t.Limits, func(l *report.Limit) any { return l.Running })
	x.limits("waiting", "Methods, actions or runs that wait for a limit.", t.Limits, func(l *report.Limit) any { return l.Waiting })
	x.limits("paused", "1 while an operator has paused the limit.", t.Limits, func(l *report.Limit) any { return map[bool]int{true: 1}[l.Override.Paused] })
	x.limits("longest_wait_seconds", "Age of the oldest wait for the limit.", t.Limits, func(l *report.Limit) any { return l.Longest.Seconds() })
	x.family("pawl_step_errors_total", "counter", "Steps that have ended with an error.")
	for i := range t.Methods {
		fmt.Fprintf(&x, "pawl_step_errors_total{%s} %d\n", methodLabels(&t.Methods[i]), t.Methods[i].Errors)
	}
	x.family("pawl_failed_tries_total", "counter", "Failed attempts of methods and actions that are retried.")
	for i := range t.Methods {
		fmt.Fprintf(&x, "pawl_failed_tries_total{%s} %d\n", methodLabels(&t.Methods[i]), t.Methods[i].FailedAttempts)
	}
	x.histograms("line", "from the request of a step to the beginning of its last attempt", t.Methods, func(m *report.MethodStats) *report.Times { return &m.Line })
	x.histograms("work", "of the last attempt of a step, without its waits for callees", t.Methods, func(m *report.MethodStats) *report.Times { return &m.Work })
	x.histograms("whole", "from the request of a step to its outcome", t.Methods, func(m *report.MethodStats) *report.Times { return &m.Whole })
	return x.String(), nil
}

// replicationGauges has the figures of the worst shard, so that an alert needs no label.
func replicationGauges(hosts []Leader, shards int) []gauge {
	candidates, down, lag := len(hosts), 0, uint64(0)
	for shard := range max(shards, 1) {
		roles := map[engine.LeaderRole]int{}
		for _, k := range OfShard(hosts, shard) {
			if roles[engine.LeaderRole(k.Role)]++; k.Lag != nil {
				lag = max(lag, *k.Lag)
			}
		}
		candidates, down = min(candidates, roles[engine.RoleCandidate]), max(down, roles[engine.RoleDown])
	}
	var lost float64
	if losses := Losses(hosts); len(losses) > 0 {
		lost = float64(losses[len(losses)-1].At.Unix())
	}
	return []gauge{
		{"pawl_last_loss_timestamp_seconds", "When the engine last continued without acknowledged work; 0: never.", lost},
		{"pawl_candidates", "Processes that can become the leader.", float64(candidates)},
		{"pawl_hosts_down", "Standbys that the leader cannot reach.", float64(down)},
		{"pawl_replication_lag_records", "The most records that a standby lacks.", float64(lag)},
	}
}

// exposition is a text for Prometheus.
type exposition struct{ strings.Builder }

func (x *exposition) family(name, kind, help string) {
	fmt.Fprintf(x, "# HELP %[1]s %[2]s\n# TYPE %[1]s %[3]s\n", name, help, kind)
}

var labelEscapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`, "\x00", "_")

func escapeLabel(s string) string { return labelEscapes.Replace(human.Visible(s, "\n\x00")) }

func methodLabels(m *report.MethodStats) string {
	return `type="` + escapeLabel(m.Type) + `",method="` + escapeLabel(m.Method) + `"`
}

// limits writes a gauge for each limit. A limit on open runs has a further label, since a limit on actions may have its name.
func (x *exposition) limits(part, help string, limits []report.Limit, value func(*report.Limit) any) {
	x.family("pawl_limit_"+part, "gauge", help)
	for i := range limits {
		labels := `limit="` + escapeLabel(limits[i].Name) + `"`
		if limits[i].OpenRuns {
			labels += `,of="runs"`
		}
		fmt.Fprintf(x, "pawl_limit_%s{%s} %v\n", part, labels, value(&limits[i]))
	}
}

// histograms writes one for each method. It has every second bound from 128 µs to 36 minutes, to limit
// the number of series.
func (x *exposition) histograms(part, help string, methods []report.MethodStats, times func(*report.MethodStats) *report.Times) {
	name := "pawl_step_" + part + "_seconds"
	x.family(name, "histogram", "Time "+help+".")
	for i := range methods {
		t, labels, n := times(&methods[i]), methodLabels(&methods[i]), uint64(0)
		for b, count := range t.Buckets {
			if n += count; b >= 4 && b <= 28 && b%2 == 0 {
				fmt.Fprintf(x, "%s_bucket{%s,le=\"%.10g\"} %d\n", name, labels, report.Bound(b).Seconds(), n)
			}
		}
		fmt.Fprintf(x, "%[1]s_bucket{%[2]s,le=\"+Inf\"} %[3]d\n%[1]s_sum{%[2]s} %[4]v\n%[1]s_count{%[2]s} %[3]d\n", name, labels, n, t.Sum)
	}
}
