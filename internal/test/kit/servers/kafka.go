// Package servers runs the systems on which an engine can stand, for tests, demonstrations and benchmarks:
// real Kafka, Redis and PostgreSQL, on the loopback, with their data in a directory of the caller's. They
// are started, killed and started again one by one.
//
// A [Fleet] is the systems of one engine for many hosts, which several applications can use.
// [Servers] are the three processes of pawl serve of one application on it, of which one is the
// leader. Another kind of engine needs a function in fleet.go, and a line in its table.
package servers

import (
	"context"
	"crypto/rand"
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

//go:embed pom.xml
var pom []byte

const kafkaVersion = "4.4.0" // as in pom.xml

// Kafka is a cluster of brokers, each a process.
type Kafka struct {
	dir, jars string
	addrs     []string // of the brokers
	running   []*spawn.Process
}

// StartKafka makes a cluster of brokers and starts them. Their libraries are fetched once, by Maven. Settings are such as "num.partitions=2".
func StartKafka(ctx context.Context, dir string, brokers int, settings ...string) (*Kafka, error) {
	jars, err := libraries(ctx)
	if err != nil {
		return nil, fmt.Errorf("fetch the libraries of Kafka: %w", err)
	}
	addrs, err := ports.Addresses(2 * brokers)
	if err != nil {
		return nil, err
	}
	k := &Kafka{dir: dir, jars: jars, addrs: addrs[:brokers], running: make([]*spawn.Process, brokers)}
	if err := k.format(ctx, addrs[brokers:], settings); err != nil {
		return nil, fmt.Errorf("format Kafka: %w", err)
	}
	for i := range brokers {
		if err := k.Start(i); err != nil {
			k.Close()
			return nil, err
		}
	}
	for i := range brokers {
		if err := k.running[i].Listening(ctx, k.addrs[i]); err != nil {
			k.Close()
			return nil, err
		}
	}
	return k, nil
}

// libraries returns the class path of a broker.
func libraries(ctx context.Context) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(cache, "pawl", "kafka-"+kafkaVersion)
	if _, err := os.Stat(dir); err == nil {
		return filepath.Join(dir, "*"), nil
	}
	work, err := os.MkdirTemp("", "pawl-kafka-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(work) }()
	file := filepath.Join(work, "pom.xml")
	if err := os.WriteFile(file, pom, 0o600); err != nil {
		return "", err
	}
	if err := os.MkdirAll(filepath.Dir(dir), 0o700); err != nil {
		return "", err
	}
	fetched, err := os.MkdirTemp(filepath.Dir(dir), "new-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(fetched) }()
	out, err := exec.CommandContext(ctx, "mvn", "-q", "-B", "-f", file, "dependency:copy-dependencies", "-DoutputDirectory="+fetched, "-DincludeScope=runtime").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("mvn: %w\n%s", err, out)
	}
	if err := os.Rename(fetched, dir); err != nil && !os.IsExist(err) { // another process may have been first
		if _, there := os.Stat(dir); there != nil {
			return "", err
		}
	}
	return filepath.Join(dir, "*"), nil
}

func (k *Kafka) file(i int) string {
	return filepath.Join(k.dir, fmt.Sprintf("broker%d.properties", i+1))
}

// format writes the configuration of each broker, and prepares its directory.
func (k *Kafka) format(ctx context.Context, controllers, settings []string) error {
	id := "P" + rand.Text()[:20] + "A" // 16 bytes in base64
	var voters []string
	for i, addr := range controllers {
		voters = append(voters, fmt.Sprintf("%d@%s", i+1, addr))
	}
	factor := min(len(controllers), 3)
	for i, addr := range k.addrs {
		config := fmt.Sprintf(`process.roles=broker,controller
node.id=%d
controller.quorum.voters=%s
listeners=PLAINTEXT://%s,CONTROLLER://%s
advertised.listeners=PLAINTEXT://%[3]s
controller.listener.names=CONTROLLER
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
inter.broker.listener.name=PLAINTEXT
log.dirs=%[5]s
offsets.topic.replication.factor=%[6]d
transaction.state.log.replication.factor=%[6]d
share.coordinator.state.topic.replication.factor=%[6]d
offsets.topic.num.partitions=1
group.initial.rebalance.delay.ms=0
auto.create.topics.enable=false
num.network.threads=2
num.io.threads=2
log.cleaner.dedupe.buffer.size=2097152
broker.session.timeout.ms=3000
broker.heartbeat.interval.ms=500
`, i+1, strings.Join(voters, ","), addr, controllers[i], filepath.Join(k.dir, fmt.Sprintf("broker%d", i+1)), factor)
		if err := os.WriteFile(k.file(i), []byte(config+strings.Join(settings, "\n")), 0o600); err != nil {
			return err
		}
		args := slices.Concat(spawn.QuickJVM, []string{"-cp", k.jars, "kafka.tools.StorageTool", "format", "-t", id, "-c", k.file(i)})
		if out, err := exec.CommandContext(ctx, "java", args...).CombinedOutput(); err != nil {
			return fmt.Errorf("%w\n%s", err, out)
		}
	}
	return nil
}

// Brokers returns the addresses of the brokers, with commas.
func (k *Kafka) Brokers() string { return strings.Join(k.addrs, ",") }

// PIDs returns the process ids of the brokers, which must have been started.
func (k *Kafka) PIDs() (pids []int) {
	for _, p := range k.running {
		pids = append(pids, p.PID())
	}
	return pids
}

// Start starts a broker that does not run. It takes some seconds until it answers.
func (k *Kafka) Start(i int) (err error) {
	args := []string{"-Xms96m", "-Xmx320m", "-XX:+UseSerialGC", "-cp", k.jars, "kafka.Kafka", k.file(i)}
	if os.Getenv("PAWL_TEST_BIN") != "" { // a suite runs: a test needs a quick start, and a benchmark the best code
		args = slices.Concat(spawn.QuickJVM, args)
	}
	k.running[i], err = spawn.Start(fmt.Sprintf("broker %d", i+1), nil, "java", args...)
	return err
}

// Restart starts a broker that was killed, and waits until it listens.
func (k *Kafka) Restart(ctx context.Context, i int) error {
	if err := k.Start(i); err != nil {
		return err
	}
	return k.running[i].Listening(ctx, k.addrs[i])
}

// Kill ends a broker as kill -9 does.
func (k *Kafka) Kill(i int) { k.running[i].Kill() }

// Close ends all brokers.
func (k *Kafka) Close() {
	for _, p := range k.running {
		if p != nil {
			p.Kill()
		}
	}
}
