package chaos

import (
	"slices"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/pawl-go/pawl/internal/sys/human"
)

// withGoDurations returns a plan whose durations have the only form that the decoder of YAML reads.
// It returns text itself if they have, so that errors name its lines.
func withGoDurations(text []byte) []byte {
	var doc yaml.Node
	if yaml.Unmarshal(text, &doc) != nil || !rewriteDurations(&doc) {
		return text
	}
	if rewritten, err := yaml.Marshal(&doc); err == nil {
		return rewritten
	}
	return text
}

func rewriteDurations(n *yaml.Node) (changed bool) {
	for i, part := range n.Content {
		if n.Kind == yaml.MappingNode && i%2 == 1 && slices.Contains([]string{"pause", "timeout", "down"}, n.Content[i-1].Value) {
			_, foreign := time.ParseDuration(part.Value)
			if d, err := human.Duration(part.Value); err == nil && foreign != nil {
				part.Value, changed = d.String(), true
			}
		}
		changed = rewriteDurations(part) || changed
	}
	return changed
}
