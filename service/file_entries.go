package service

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/pawl-go/pawl/queue/replica/config"
)

// fileEntry is a service as the file describes it. A queue without a name is not set.
type fileEntry struct {
	name                string
	line                int
	inputs              []config.Queue
	output, deadLetters config.Queue
	start               Start
}

// home returns the queue whose source runs the service.
func (e *fileEntry) home() config.Queue {
	if e.output.Name != "" {
		return e.output
	}
	return e.inputs[max(0, slices.IndexFunc(e.inputs, isReplicated))]
}

func (e *fileEntry) written() []config.Queue {
	return slices.DeleteFunc([]config.Queue{e.output, e.deadLetters}, func(q config.Queue) bool { return q.Name == "" })
}

func (e *fileEntry) queues() []config.Queue { return append(e.written(), e.inputs...) }

func isReplicated(q config.Queue) bool { return len(q.Hosts) > 0 }

// entryReader reads the services of a file, and collects all their mistakes. config.Parse cannot reject those, since a program that
// starts its services itself may keep any keys there.
type entryReader struct {
	file     *config.File
	entry    fileEntry
	writers  map[string]string // the service that writes a queue
	mistakes []error
}

func readEntries(file *config.File) ([]fileEntry, error) {
	r := entryReader{file: file, writers: map[string]string{}}
	var entries []fileEntry
	for _, s := range file.Services {
		r.read(s)
		entries = append(entries, r.entry)
	}
	return entries, errors.Join(r.mistakes...)
}

func (r *entryReader) mistake(line int, format string, a ...any) {
	r.mistakes = append(r.mistakes, &ConfigError{r.entry.name, fmt.Sprintf("in line %d ", line) + fmt.Sprintf(format, a...)})
}

func (r *entryReader) read(s config.Service) {
	r.entry = fileEntry{name: s.Name, line: s.Line}
	e, seen := &r.entry, map[string]bool{}
	for pair := range slices.Chunk(s.Body.Content, 2) {
		key, value := pair[0], pair[1]
		if seen[key.Value] {
			r.mistake(key.Line, "has the key %q twice", key.Value)
			continue
		}
		switch seen[key.Value] = true; key.Value {
		case "inputs":
			r.readInputs(value)
		case "output":
			e.output = r.writtenQueue(value)
		case "deadLetters":
			e.deadLetters = r.writtenQueue(value)
		case "startFromStrategy":
			e.start = r.start(value)
		case "implClass":
		default:
			r.mistake(key.Line, "has no key %q; its keys are inputs, output, deadLetters and startFromStrategy, and its handler's function sets the rest", key.Value)
		}
	}
	if !seen["inputs"] {
		r.mistake(s.Line, "needs inputs: [ QUEUE ]")
	}
	if !seen["output"] && !seen["startFromStrategy"] {
		e.start = Named
	}
	if len(e.inputs) > 0 && isReplicated(e.deadLetters) && !isReplicated(e.home()) {
		r.mistake(s.Line, "runs on each host, so its dead letters need a queue without replicaSets")
	}
}

func (r *entryReader) readInputs(list *yaml.Node) {
	if list.Kind != yaml.SequenceNode || len(list.Content) == 0 {
		r.mistake(list.Line, "needs a list of queues as its inputs: [ QUEUE ]")
		return
	}
	for _, name := range list.Content {
		if name.Kind == yaml.MappingNode && len(name.Content) == 2 && name.Content[0].Value == "input" {
			name = name.Content[1]
		}
		q := r.queue(name)
		if q.Name != "" && q.SourceID == 0 {
			r.mistake(name.Line, "reads the queue %s, which needs a sourceId: a number from 1 up that never changes", q.Name)
		}
		r.entry.inputs = append(r.entry.inputs, q)
	}
}

func (r *entryReader) queue(name *yaml.Node) config.Queue {
	q, ok := r.file.Queue(name.Value)
	if name.Kind != yaml.ScalarNode {
		r.mistake(name.Line, "needs the name of one queue there")
	} else if !ok {
		r.mistake(name.Line, "names the queue %q, which is not among the queues", name.Value)
	}
	return q
}

func (r *entryReader) writtenQueue(name *yaml.Node) config.Queue {
	q := r.queue(name)
	if writer := r.writers[q.Name]; q.Name != "" && writer != "" {
		r.mistake(name.Line, "writes the queue %s, which %s writes already: give each output its own queue", q.Name, writer)
	}
	r.writers[q.Name] = r.entry.name
	return q
}

// start also takes Chronicle's spelling, such as LAST_WRITTEN.
func (r *entryReader) start(name *yaml.Node) Start {
	k := slices.Index(startNames[:], strings.ReplaceAll(strings.ToLower(name.Value), "_", "-"))
	if k < 0 {
		r.mistake(name.Line, "has the startFromStrategy %q; it must be one of %s", name.Value, strings.Join(startNames[:], ", "))
	}
	return Start(k)
}
