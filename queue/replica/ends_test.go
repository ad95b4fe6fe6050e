package replica_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/queue"
)

// Source and sink know the checksums of the cycles that they have sent and received, and get the
// same records from them as by reading.
func TestCyclesAreNotReadAgain(t *testing.T) {
	c := newCluster(t, 2, nil)
	c.openAll()
	c.awaitSource(1)
	var last queue.Index
	for last.Cycle() < 5 {
		last = c.append(1, strings.Repeat("x", 5000))
	}
	c.awaitAll(last)
	for id := range c.hosts {
		known, read, err := c.queue(id).CycleRecords()
		if err != nil || len(known) != 4 || !reflect.DeepEqual(known, read) {
			t.Errorf("host %d knows %+v, and reads %+v: %v", id, known, read, err)
		}
	}
}
