//go:build systems

package kafka_test

import (
	"crypto/rand"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// managed starts brokers that refuse all settings of a topic but its retention, and report only those given.
func managed(t *testing.T, reported map[string]string) string {
	c, err := kfake.NewCluster()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	c.ControlKey(int16(kmsg.CreateTopics), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		topic, answer := r.(*kmsg.CreateTopicsRequest).Topics[0], r.ResponseKind().(*kmsg.CreateTopicsResponse)
		for _, setting := range topic.Configs {
			if !strings.HasPrefix(setting.Name, "retention.") {
				answer.Topics = []kmsg.CreateTopicsResponseTopic{{Topic: topic.Topic, ErrorCode: kerr.PolicyViolation.Code}}
				return answer, nil, true
			}
		}
		return nil, nil, false
	})
	c.ControlKey(int16(kmsg.DescribeConfigs), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		asked, answer := r.(*kmsg.DescribeConfigsRequest).Resources[0], r.ResponseKind().(*kmsg.DescribeConfigsResponse)
		topic := kmsg.DescribeConfigsResponseResource{ResourceType: asked.ResourceType, ResourceName: asked.ResourceName}
		for name, value := range reported {
			topic.Configs = append(topic.Configs, kmsg.DescribeConfigsResponseResourceConfig{Name: name, Value: &value})
		}
		answer.Resources = append(answer.Resources, topic)
		return answer, nil, true
	})
	return "kafka://" + strings.Join(c.ListenAddrs(), ",")
}

func TestBrokersWithFewSettings(t *testing.T) {
	t.Parallel()
	url := managed(t, map[string]string{"retention.ms": "-1", "write.caching": "true"}) + "?redis=" + rig.Redis(t).URL()
	leadertest.System(t, url)
	leadertest.Finds(t, url, "replication", engine.Warning, "set write.caching=false")
}

func TestHistoryThatExpires(t *testing.T) {
	t.Parallel()
	brokers := fake(t)
	url := brokers + "?single=yes&redis=" + rig.Redis(t).URL()
	leadertest.System(t, url+"&history=0")
	leadertest.Finds(t, url+"&history=0", "history topic", engine.Fine, "the history is off")
	leadertest.Finds(t, url, "history topic", engine.Warning, "does not exist")
	if _, err := admin(t, strings.TrimPrefix(brokers, "kafka://")).CreateTopic(t.Context(), 1, 1, nil, "pawl.test.history"); err != nil {
		t.Fatal(err)
	}
	leadertest.System(t, url)
	leadertest.Finds(t, url, "history topic", engine.Warning, "retention.ms=-1")
}

// Kafka cannot change a record, so the test appends a damaged copy of one.
func TestDamagedRecord(t *testing.T) {
	t.Parallel()
	url := fake(t) + "?redis=" + rig.Redis(t).URL()
	leadertest.Damage(t, url, func() string {
		tp, _ := leadertest.System(t, url).Tape(t.Context())
		defer tp.Close()
		frames, err := tp.Read(t.Context(), 1)
		if err != nil {
			t.Fatal(err)
		}
		frames[0].Data[20] ^= 1
		place := make(chan int64)
		tp.Append(frames[0].Data, func(at int64, _ error) { place <- at })
		return strconv.FormatInt(<-place, 10)
	})
}

// The user lacks the dangerous commands, and gets a new password.
func TestRedisUser(t *testing.T) {
	t.Parallel()
	r, file := rig.Redis(t), filepath.Join(t.TempDir(), "password")
	command(t, r, "ACL", "SETUSER", "shop", "on", ">old", "~{pawl.test}:*", "+@all", "-@dangerous")
	os.WriteFile(file, []byte("old"), 0o600)
	url := fake(t) + "?redis=redis://shop@" + address(r) + "&redis_password_file=" + file
	s := leadertest.Open(t, url, 1)
	leadertest.Finds(t, url, "eviction", engine.Warning, "allow +info")
	command(t, r, "ACL", "SETUSER", "shop", "<old", ">new")
	command(t, r, "CLIENT", "KILL", "USER", "shop")
	s.Logs("WRONGPASS")
	os.WriteFile(file, []byte("new"), 0o600)
	s.Check()
}

func TestSentinels(t *testing.T) {
	t.Parallel()
	brokers, dir := fake(t), t.TempDir()
	host, port, _ := net.SplitHostPort(address(rig.Redis(t, "--requirepass", "sesame")))
	write := func(name, text string) string {
		os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600)
		return filepath.Join(dir, name)
	}
	for setting, parameter := range map[string]string{
		"": "", "requirepass sesame": "", "requirepass other": "&redis_sentinel_password_file=" + write("other", "other"),
	} {
		addrs, err := ports.Addresses(1)
		if err != nil {
			t.Fatal(err)
		}
		config := "bind " + strings.Replace(addrs[0], ":", "\nport ", 1) + "\nsentinel monitor m " + host + " " + port + " 1\nsentinel auth-pass m sesame\n" + setting + "\n"
		rig.Start(t, "Sentinel", nil, "redis-server", write(rand.Text(), config), "--sentinel").Listening(addrs[0])
		leadertest.System(t, brokers+"?redis="+url.QueryEscape("redis://"+addrs[0]+"?master_name=m")+"&redis_password_file="+write("password", "sesame")+parameter)
	}
}

func TestClusterByOneAddress(t *testing.T) {
	t.Parallel()
	buses, err := ports.Addresses(2)
	if err != nil {
		t.Fatal(err)
	}
	var nodes []*redis.Client
	for i, bus := range buses {
		_, busPort, _ := net.SplitHostPort(bus)
		r := rig.Redis(t, "--cluster-enabled", "yes", "--cluster-port", busPort)
		command(t, r, "CLUSTER", "ADDSLOTSRANGE", i*8192, i*8192+8191)
		if i > 0 {
			host, port, _ := net.SplitHostPort(address(r))
			nodes[0].Do(t.Context(), "CLUSTER", "MEET", host, port, busPort)
		}
		nodes = append(nodes, redis.NewClient(&redis.Options{Addr: address(r)}))
		defer nodes[i].Close()
	}
	for _, node := range nodes {
		for !strings.Contains(node.ClusterInfo(t.Context()).Val(), "cluster_state:ok") {
			time.Sleep(20 * time.Millisecond)
		}
	}
	brokers := fake(t)
	for _, node := range nodes { // one of them lacks the slot
		url := brokers + "?redis=redis://" + node.Options().Addr
		leadertest.System(t, url)
		leadertest.Finds(t, url, "log", engine.Fine, "")
	}
}
