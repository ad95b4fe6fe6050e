//go:build systems

package bench_test

import (
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/pawl-go/pawl/internal/bench"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// brief returns options with which each job runs once.
func brief() bench.SharedOptions {
	return bench.SharedOptions{Rounds: 1, Calls: 10, Clients: []int{8}, Keys: 8, Duration: 100 * time.Millisecond, Live: 100}
}

// complete checks that a report of a brief run has every figure.
func complete(t *testing.T, r *rounds.Report, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	r.Print(t.Output())
	if len(r.Figures) != 5+1+2+1+2 {
		t.Errorf("%d figures", len(r.Figures))
	}
	for _, f := range r.Figures {
		if f.Ops <= 0 || f.P50 <= 0 || f.Max < f.P50 {
			t.Errorf("%+v", f)
		}
		if strings.HasPrefix(f.Job, "keeper") && f.System == "killed" && f.P50 < 500_000 {
			t.Errorf("an outage of %v us is shorter than the lease: the killed process was not the keeper", f.P50)
		}
	}
}

func TestKafkaSmoke(t *testing.T) {
	k, state := rig.Kafka(t, 1), rig.Redis(t)
	r, err := bench.Kafka(t.Context(), bench.KafkaOptions{
		SharedOptions: brief(), URL: "kafka://" + k.Brokers() + "?single=yes&redis=" + url.QueryEscape(state.URL()),
	})
	complete(t, r, err)
	db := redis.NewClient(&redis.Options{Addr: strings.TrimPrefix(state.URL(), "redis://")})
	defer db.Close()
	if left, err := db.Keys(t.Context(), "*").Result(); err != nil || len(left) > 0 {
		t.Errorf("keys left in Redis: %v, %v", left, err)
	}
}
