package program

import (
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/audit"
)

// recordAct writes an act and then its outcome into the audit trail, while a leader fails.
func (c *cluster) recordAct() error {
	var trail audit.Writer
	act, s := audit.New("probe", time.Now()), c.operator.Session()
	act.Objects = []audit.Object{{Type: probed.Type, ID: probed.ID}}
	if err := trail.Write(c.life, s, act); err != nil {
		return err
	}
	act.End(audit.Done, "", time.Now())
	if err := trail.Write(c.life, s, act); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.acts = append(c.acts, act.ID)
	return nil
}

// checkActs requires that the trail lists each act once and with its outcome, after all take-overs, restores and divisions into shards.
func (c *cluster) checkActs() error {
	q := audit.Query{Type: probed.Type, ID: probed.ID, Statuses: []audit.Status{audit.Done}, Since: c.began, Limit: 1000}
	page, _, err := audit.List(c.life, c.operator.Session(), q)
	var listed []string
	for _, act := range page {
		listed = append(listed, act.ID)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if slices.Sort(c.acts); err == nil && !slices.Equal(listed, c.acts) {
		return fmt.Errorf("the audit trail lists the acts %v, want %v", listed, c.acts)
	}
	return err
}
