package main

import (
	"context"
	"io"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/bench"
)

// job is a benchmark. Its function declare adds its flags, and returns the measurement that uses their values.
type job struct {
	name, measures string
	declare        func(*flags) measurement
}

type measurement func(context.Context) (report, error)

type report interface{ Print(w io.Writer) }

var jobs = []job{
	{"overhead", "the mesh, the queue, replication and calls, each against a baseline without Pawl", overhead},
	{"size", "a process's memory after many calls, and with many actors", size},
	{"reopen", "the time from a restart after kill -9 to the first answer", reopen},
	{"checkpoint", "how checkpoints affect the latency of calls", checkpoint},
	{"neighbours", "calls to a quiet actor with and without heavy load on other actors", neighbours},
	{"live", "appends to logs, streams of previews, and many readers", live},
	{"mesh", "messages between two processes, compared with bare TCP and a Go channel", mesh},
	{"queue", "the queue on one host, compared with a bare memory-mapped log", queue},
	{"replica", "the queue on two and three hosts over loopback, compared with bare TCP and a bare flush", replica},
	{"http", "HTTP calls through pawl run, compared with direct HTTP", overHTTP},
	{"recovery", "the outage when a worker or the server is killed or stopped, or workers join", recovery},
	{"kafka", "calls and failures on Kafka and Redis, compared with bare Kafka and direct HTTP", onKafka},
	{"languages", "calls in Node, Python and Java, compared with KAR and Restate", languages},
}

// with returns a measurement that reads its options when it begins, which is after the flags are parsed.
func with[O any, R report](o *O, benchmark func(context.Context, O) (R, error)) measurement {
	return func(ctx context.Context) (report, error) { return benchmark(ctx, *o) }
}

func overhead(f *flags) measurement {
	o := &bench.OverheadOptions{Progress: f.progress}
	f.rounds(&o.Rounds, &o.Duration, 5, 500*time.Millisecond)
	return with(o, bench.Overhead)
}

func size(f *flags) measurement {
	o := &bench.SizeOptions{Progress: f.progress}
	f.count(&o.Few, "few", 100_000, "calls before the first reading")
	f.count(&o.Many, "many", 10_000_000, "calls before the second reading")
	f.count(&o.Actors, "actors", 1_000_000, "actors")
	f.count(&o.Live, "live", 100_000, "number of actors that are live")
	f.dir(&o.Dir)
	return with(o, bench.Size)
}

func reopen(f *flags) measurement {
	o := &bench.ReopenOptions{Progress: f.progress}
	f.count(&o.Rounds, "rounds", 5, "kills of each process; medians are shown, and the longest of all")
	f.count(&o.Keys, "keys", 100_000, "live actors of the long history")
	f.count(&o.Calls, "calls", 1_000_000, "calls of the long history")
	f.durability(&o.Durability)
	f.dir(&o.Dir)
	return with(o, bench.Reopen)
}

func checkpoint(f *flags) measurement {
	o := &bench.CheckpointOptions{Progress: f.progress}
	f.rounds(&o.Rounds, &o.Duration, 5, 3*time.Second)
	f.count(&o.Clients, "clients", 64, "clients")
	f.count(&o.Keys, "keys", 100_000, "number of counters that a checkpoint writes")
	f.StringVar(&o.Every, "every", "8MiB", "journal between two checkpoints")
	f.durability(&o.Durability)
	f.dir(&o.Dir)
	return with(o, bench.Checkpoint)
}

func neighbours(f *flags) measurement {
	o := &bench.NeighboursOptions{Progress: f.progress}
	f.rounds(&o.Rounds, &o.Duration, 1, 500*time.Millisecond)
	f.count(&o.Size, "size", 100_000, "invocations that wait, actors, and entries of a map")
	f.someOf(&o.Loads, "load", bench.NeighbourLoads(), "the loads to measure")
	f.durability(&o.Durability)
	f.dir(&o.Dir)
	return with(o, bench.Neighbours)
}

func live(f *flags) measurement {
	o := &bench.LiveOptions{Progress: f.progress}
	f.rounds(&o.Rounds, &o.Duration, 3, 2*time.Second)
	f.count(&o.Entries, "entries", 1_000_000, "entries of the long log")
	f.count(&o.Streams, "streams", 1000, "actions that each show 50 tokens a second to a reader")
	f.count(&o.Readers, "readers", 10_000, "readers of one log, of which half never read")
	f.StringVar(&o.Engine, "on", "", "`URL` of an engine without data, in place of the embedded one")
	f.dir(&o.Dir)
	return with(o, bench.Live)
}

func mesh(f *flags) measurement {
	o := &bench.MeshOptions{Progress: f.progress}
	f.rounds(&o.Rounds, &o.Duration, 5, 500*time.Millisecond)
	return with(o, bench.Mesh)
}

func queue(f *flags) measurement {
	o := &bench.QueueOptions{Progress: f.progress}
	f.rounds(&o.Rounds, &o.Duration, 5, 500*time.Millisecond)
	f.count(&o.Cycles, "cycles", 10_000, "cycles of the queue that is opened")
	f.dir(&o.Dir)
	return with(o, bench.Queue)
}

func replica(f *flags) measurement {
	o := &bench.ReplicaOptions{Progress: f.progress}
	f.rounds(&o.Rounds, &o.Duration, 5, 500*time.Millisecond)
	f.IntVar(&o.Bytes, "bytes", 48<<20, "bytes of payload that a sink catches up with")
	f.require(func() bool { return o.Bytes >= 1<<10 && o.Bytes <= 60<<20 }, "--bytes is from 1 KiB to 60 MiB")
	f.dir(&o.Dir)
	return with(o, bench.Replica)
}

func overHTTP(f *flags) measurement {
	o := &bench.HTTPOptions{Progress: f.progress}
	f.rounds(&o.Rounds, &o.Duration, 5, time.Second)
	f.IntVar(&o.Clients, "clients", 64, "clients of the jobs with many")
	f.require(func() bool { return o.Clients >= 2 }, "--clients is at least 2")
	f.count(&o.Keys, "keys", 1000, "counters of the jobs with many clients")
	f.command(&o.Pawl)
	f.dir(&o.Dir)
	return with(o, bench.HTTP)
}

func recovery(f *flags) measurement {
	o := &bench.RecoveryOptions{Progress: f.progress}
	f.rounds(&o.Rounds, &o.Duration, 5, 2*time.Second)
	f.count(&o.Failures, "failures", 3, "failures of each kind in a round")
	f.period(&o.Heartbeat, "heartbeat-timeout", 3*time.Second, "the server's heartbeat timeout")
	f.command(&o.Pawl)
	f.dir(&o.Dir)
	return with(o, bench.Recovery)
}

func onKafka(f *flags) measurement {
	o := &bench.KafkaOptions{SharedOptions: bench.SharedOptions{Progress: f.progress}}
	f.rounds(&o.Rounds, &o.Duration, 5, time.Second)
	f.counts(&o.Brokers, "brokers", []int{1, 3}, "sizes of the clusters to start on this machine, which needs Java, Maven and redis-server")
	f.StringVar(&o.URL, "on", "", "`URL` of your own servers. The job creates topics and keys whose names begin with pawl.bench., and deletes them at the end")
	f.require(func() bool { return o.URL == "" || strings.HasPrefix(o.URL, "kafka://") }, "--on has the form kafka://HOST:9092?redis=redis://HOST:6379")
	f.require(func() bool { return o.URL == "" || !f.isSet("brokers") }, "--brokers starts servers on this machine: leave it out, or --on")
	f.count(&o.Calls, "calls", 10_000, "calls of a single client on each side, in all rounds together")
	f.counts(&o.Clients, "clients", []int{64, 1024}, "clients of the jobs with many")
	f.count(&o.Keys, "keys", 1000, "counters of the jobs with many clients")
	f.count(&o.Live, "live", 100_000, "actors in memory when the leader ends")
	f.dir(&o.Dir)
	return with(o, bench.Kafka)
}

func languages(f *flags) measurement {
	o := &bench.LanguagesOptions{Progress: f.progress}
	f.rounds(&o.Rounds, &o.Duration, 5, time.Second)
	f.someOf(&o.Languages, "language", []string{"node", "python", "java"}, "the languages to measure")
	f.someOf(&o.Durabilities, "durability", durabilities, "the durabilities to measure")
	f.BoolVar(&o.Alone, "alone", false, "leave out KAR's clients, Restate and DBOS, and their download")
	f.BoolVar(&o.Postgres, "postgres", false, "measure instead an order from Python on a private PostgreSQL, beside DBOS for Python")
	f.command(&o.Pawl)
	f.dir(&o.Dir)
	return with(o, bench.Languages)
}
