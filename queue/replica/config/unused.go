package config

import (
	"fmt"

	"go.yaml.in/yaml/v3"
)

// Unused describes the parts of the file, and the queues on the disk, that a host does not use:
// the queues that a service names and the file lacks, and copies that no queue of the file leads to.
// Open logs each text as a warning.
func (f *File) Unused(host Host) (notes []string) {
	for _, s := range f.Services {
		for _, name := range s.queueNames() {
			if _, ok := f.Queue(name.Value); !ok {
				notes = append(notes, fmt.Sprintf("line %d: service %s names the queue %q, which is not among the queues", name.Line, s.Name, name.Value))
			}
		}
	}
	return append(notes, f.unusedDirs(host)...)
}

// queueNames returns the names under the keys input, inputs and output of the service.
func (s Service) queueNames() []*yaml.Node {
	if s.Body == nil || s.Body.Kind != yaml.MappingNode {
		return nil
	}
	return queueNames(s.Body)
}

// queueNames returns the names in a name, in a list, or in a mapping such as { input: orders }.
func queueNames(n *yaml.Node) (names []*yaml.Node) {
	if n.Kind == yaml.ScalarNode && n.ShortTag() != "!!null" {
		return []*yaml.Node{n}
	}
	for k, child := range n.Content {
		if n.Kind == yaml.SequenceNode || k%2 == 1 && isQueueKey(n.Content[k-1].Value) {
			names = append(names, queueNames(child)...)
		}
	}
	return names
}

func isQueueKey(key string) bool { return key == "input" || key == "inputs" || key == "output" }
