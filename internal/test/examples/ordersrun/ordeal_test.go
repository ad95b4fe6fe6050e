//go:build systems

package ordersrun

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

func TestMain(m *testing.M) {
	spawn.Main(Roles)
	m.Run()
}

// A short run is correct, and its audit notices an order with the wrong status.
func TestOrdeal(t *testing.T) {
	logs, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer logs.Close()
	o := Ordeal{Orders: 60, Kills: 4, Seed: 1, Out: t.Output(), Log: logs, audited: func(r *run, left map[string]int) {
		_, err := r.text(t.Context(), `UPDATE orders SET status = 'shipped' WHERE id = (SELECT min(id) FROM orders WHERE status = 'refused') RETURNING id`)
		found := fmt.Sprint(err, r.audit(t.Context(), left))
		for _, want := range []string{"stock:", "money:", "mails:"} {
			if !strings.Contains(found, want) {
				t.Errorf("the audit of false books lacks %q: %s", want, found)
			}
		}
	}}
	if err := o.Run(t.Context()); err != nil {
		text, _ := os.ReadFile(logs.Name())
		t.Fatalf("%v\n%s", err, text)
	}
}

// The shop moves from one log to four shards while orders are open. Then leaders and a server of the shards are killed.
func TestOrdealOnShards(t *testing.T) {
	for _, system := range []string{"postgres", "kafka"} {
		t.Run(system, func(t *testing.T) {
			var logs bytes.Buffer
			file, err := os.Create(filepath.Join(t.TempDir(), "log"))
			if err != nil {
				t.Fatal(err)
			}
			defer file.Close()
			o := Ordeal{Orders: 120, Kills: 7, Shards: system, Seed: 1, Out: io.MultiWriter(t.Output(), &logs), Log: file}
			if err := o.Run(t.Context()); err != nil {
				text, _ := os.ReadFile(file.Name())
				t.Fatalf("%v\n%s", err, text)
			}
			if !regexp.MustCompile(`(?s)[1-9]\d* open orders move.*of the shards crashes`).Match(logs.Bytes()) {
				t.Errorf("no open order has moved, or no server has crashed afterwards")
			}
		})
	}
}
