//go:build systems

package kafka_test

import (
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/tlsfiles"
	"github.com/pawl-go/pawl/internal/sys/tlsfiles/tlstest"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// fake starts three brokers in memory, and returns the beginning of their URL.
func fake(t *testing.T, opts ...kfake.Opt) string {
	c, err := kfake.NewCluster(opts...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return "kafka://" + strings.Join(c.ListenAddrs(), ",")
}

func TestSettingsOfRedis(t *testing.T) {
	raw := fake(t) + "?redis=" + rig.Redis(t, "--maxmemory-policy", "allkeys-lru", "--appendonly", "no").URL()
	leadertest.Rejects(t, raw, "set maxmemory-policy to noeviction")
	leadertest.Finds(t, raw, "persistence", engine.Warning, "set appendonly yes")
	u, _ := url.Parse(raw)
	ahead := func() time.Time { return time.Now().Add(5 * time.Minute) }
	for _, f := range leader.Examine(t.Context(), u, engine.Options{App: leadertest.App, Now: ahead}) {
		if f.Check == "clocks" && f.Level == engine.Warning {
			return
		}
	}
	t.Error("a clock that is five minutes ahead is not reported")
}

// Kafka and Redis both ask for TLS and a password.
func TestSecured(t *testing.T) {
	ca := tlstest.New(t, "ca")
	own, authority := ca.Pair(t, "server"), string(ca.Authority())
	serverTLS, err := tlsfiles.Server(own, "")
	if err != nil {
		t.Fatal(err)
	}
	may := func(op kmsg.ACLOperation) kfake.ACL {
		return kfake.ACL{Resource: kmsg.ACLResourceTypeTopic, Name: "pawl.test", Pattern: kmsg.ACLResourcePatternTypeLiteral, Operation: op, Allow: true}
	}
	brokers := fake(t, kfake.TLS(serverTLS), kfake.EnableSASL(), kfake.EnableACLs(),
		kfake.Superuser("SCRAM-SHA-512", "admin", "sesame"), kfake.User("SCRAM-SHA-256", "nobody", "sesame"),
		kfake.User("PLAIN", "reader", "sesame", may(kmsg.ACLOperationRead), may(kmsg.ACLOperationDescribeConfigs)))
	addrs, err := ports.Addresses(1)
	if err != nil {
		t.Fatal(err)
	}
	_, port, _ := net.SplitHostPort(addrs[0])
	rig.Redis(t, "--requirepass", "sesame", "--tls-port", port, "--tls-cert-file", own.Cert, "--tls-key-file", own.Key, "--tls-auth-clients", "no")
	file := filepath.Join(t.TempDir(), "password")
	os.WriteFile(file, []byte("sesame\n"), 0o600)
	base := brokers + "?ca=" + authority + "&redis=rediss://" + addrs[0] + "&redis_ca=" + authority
	admin := base + "&sasl=scram-sha-512&user=admin&password_file=" + file

	leadertest.Rejects(t, admin, "PAWL_REDIS_PASSWORD")
	leadertest.Open(t, admin+"&redis_password_file="+file, 1).Check()

	t.Setenv("PAWL_KAFKA_PASSWORD", "sesame")
	t.Setenv("PAWL_REDIS_PASSWORD", "sesame")
	leadertest.Finds(t, base+"&sasl=plain&user=reader", "log", engine.Fine, "")
	leadertest.Rejects(t, base+"&sasl=scram-sha-256&user=nobody", "the user lacks rights")
}
