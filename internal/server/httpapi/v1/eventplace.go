package v1

import (
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// eventPosition is a place between two events of one log: "7.2" behind event 2 of record
// 7, "7" behind all of it, "0" before everything.
type eventPosition struct {
	at    engine.Position
	n     int
	whole bool
}

// before returns the position before an event.
func before(e *engine.Event) eventPosition {
	if e.N > 0 {
		return eventPosition{at: e.At, n: e.N - 1}
	}
	return eventPosition{at: e.At - 1, whole: true}
}

// next is the record with which a tail begins; 0: the oldest kept.
func (p eventPosition) next() engine.Position {
	if p.whole && p.at != 0 {
		return p.at + 1
	}
	return p.at
}

// covers reports whether e is before the position.
func (p eventPosition) covers(e *engine.Event) bool {
	return e.At == p.at && (p.whole || e.N <= p.n)
}

// eventPlace has a position for each shard: "7.2_15_0". "0" is before everything, whatever the number of shards.
type eventPlace []eventPosition

func parseEventPlace(text string, shards int) (eventPlace, error) {
	if text == "0" {
		text += strings.Repeat(shardSeparator+"0", shards-1)
	}
	var place eventPlace
	for part := range strings.SplitSeq(text, shardSeparator) {
		record, n, within := strings.Cut(part, ".")
		at, err := strconv.ParseUint(record, 10, 64)
		p := eventPosition{at: engine.Position(at), whole: !within}
		if within && err == nil {
			p.n, err = strconv.Atoi(n)
		}
		if err != nil || p.n < 0 {
			return nil, problem(CodeBadRequest, "%s is not the position of an event: pass the field id of an event unchanged", text)
		}
		place = append(place, p)
	}
	if len(place) != shards {
		return nil, problem(CodeBadRequest, "%s is a position in %d logs, and the application has %d: begin with ?after=0, or without a position", text, len(place), shards)
	}
	return place, nil
}

func (place eventPlace) String() string {
	b := make([]byte, 0, 64)
	for shard, p := range place {
		if shard > 0 {
			b = append(b, shardSeparator...)
		}
		if b = strconv.AppendUint(b, uint64(p.at), 10); !p.whole {
			b = strconv.AppendInt(append(b, '.'), int64(p.n), 10)
		}
	}
	return string(b)
}

// sum grows whenever a shard's position reaches a later record.
func (place eventPlace) sum() (sum engine.Position) {
	for _, p := range place {
		sum += p.at
	}
	return sum
}
