// Package messages measures messaging: other systems that send messages to actors in
// the same and in another process ([System]), package mesh ([Pawl], [PawlNotQuick]),
// and bare systems that show the limits of the machine ([Channel], [TCP]).
//
// The jobs are:
//
//	local-tell     one sender, bursts to an actor of this process; measures processor time
//	local-ask      one caller, one question at a time, in this process
//	remote-tell    as local-tell, to an actor of another process over loopback
//	remote-ask     as local-ask, over loopback
//	remote-ask-64  64 callers
//	behind-large   one question to one actor, right after a message of 3 MiB to another
//	with-large     the same, with the time for sending the 3 MiB
//
// A message has 64 bytes, and so has a reply. A system may return from sending before
// the message has left. If it encodes or copies the message before it returns,
// behind-large does not include that work; if a goroutine does the work later, it does.
// Therefore with-large measures the sum. Both count whole turns, until the 3 MiB were
// handled.
//
// Each system has its own second process as the destination of its messages. Processor
// time is the sum of both processes.
package messages

import (
	"context"
	"encoding/binary"
	"fmt"
	"os"
	"time"

	"github.com/pawl-go/pawl/internal/devtools/rounds"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// Size is the size of a message and of a reply, in bytes.
const Size = 64

// Place is the place of an actor.
type Place int

// The places. Each has an actor that counts its messages and answers a question: with
// the count if its first byte is [AskCount], otherwise with the question.
const (
	Here  Place = iota // in this process
	There              // in the other
	Large              // also in the other process; receives large messages
)

// AskCount is the first byte of a question for the count, eight bytes in little endian.
const AskCount = 1

// Answer returns the answer of an actor that has received the given number of messages.
func Answer(question []byte, told uint64) []byte {
	if len(question) > 0 && question[0] == AskCount {
		return binary.LittleEndian.AppendUint64(nil, told)
	}
	return question
}

// System is a system to measure.
type System struct {
	Name string
	// Serve starts its actors in the other process; nil if it has none there.
	Serve func() (*Server, error)
	// Open starts its actors in this process; addr is the address of the other one.
	Open func(ctx context.Context, addr string) (*Client, error)
}

// Server is a system in the other process.
type Server struct {
	Addr  string
	Close func()
}

// Client is a system in this process, with its actors by place; nil where it has none.
type Client struct {
	Actors [Large + 1]*Actor
	Close  func()

	cpu func() time.Duration // of its other process so far
}

// Actor is an actor of a system, as used from this process.
type Actor struct {
	Tell func(m []byte) error           // used by one goroutine
	Ask  func(m []byte) ([]byte, error) // used concurrently
}

// Options are the options of Run. Rounds and Duration are required.
type Options struct {
	Rounds   int           // each figure is the median of these
	Duration time.Duration // of a round of a job
	Jobs     []string      // default: all
	// Progress is called with the current measurement and its progress, from 0 to 1.
	Progress func(what string, done float64, ops int64)
}

// Run runs all jobs with all systems, and compares the first system with the others.
func Run(ctx context.Context, systems []System, o Options) (*rounds.Report, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	clients := make([]*Client, len(systems))
	for i, s := range systems {
		c, err := s.open(ctx)
		if err != nil {
			return nil, fmt.Errorf("open %s: %w", s.Name, err)
		}
		defer c.Close()
		clients[i] = c
	}
	return rounds.Run(ctx, fmt.Sprintf("messages of %d bytes", Size), rounds.Only(turns(systems, clients, o.Duration), o.Jobs...), o.Rounds, o.Progress)
}

// turns returns all jobs, each with the systems that have actors at its places.
func turns(systems []System, clients []*Client, d time.Duration) (all []rounds.Job) {
	for _, j := range jobs {
		job := rounds.Job{Name: j.name}
		for i, c := range clients {
			if !c.has(j.needs) {
				continue
			}
			job.Sides = append(job.Sides, rounds.Side{Name: systems[i].Name, Do: func(ctx context.Context) (rounds.Figure, error) {
				return j.do(ctx, c, d)
			}})
		}
		if len(job.Sides) > 0 {
			all = append(all, job)
		}
	}
	return all
}

func (c *Client) has(places []Place) bool {
	for _, p := range places {
		if c.Actors[p] == nil {
			return false
		}
	}
	return true
}

// Roles must be passed to spawn.Main by a program that runs these systems: they are the
// second processes.
func Roles(systems []System) spawn.Roles {
	roles := spawn.Roles{}
	for _, s := range systems {
		roles[s.role()] = func([]string) error { return s.serve(os.Stdin, os.Stdout) }
	}
	return roles
}

func (s System) role() string { return "messages: " + s.Name }
