package local

import (
	"testing"
	"testing/synctest"
	"time"
)

// leasedFrom is a tenure that has its lease from a time on.
type leasedFrom struct {
	Tenure
	time.Time
}

func (l leasedFrom) Leased() bool { return time.Now().After(l.Time) } //nolint:forbidigo // virtual time

// A leader that is cut off just after it has taken over must not give up the workers for that.
func TestGatheringCountsOnlyLeasedTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now() //nolint:forbidigo // virtual time
		e := &Engine{lease: lease{Tenure: leasedFrom{Time: began.Add(3 * time.Second)}}}
		e.awaitListings(&gathering{}, time.Second)
		if took := time.Since(began); took != 4*time.Second { //nolint:forbidigo // virtual time
			t.Errorf("waited %v, want 3s without a lease and 1s with it", took)
		}
	})
}
