// Command server runs the four services of Temporal in one process, on loopback, with its data in a new PostgreSQL. It prints "ready",
// and ends when its standard input ends. The arguments are the address of PostgreSQL, and one free address for each service:
//
//	server POSTGRES FRONTEND HISTORY MATCHING WORKER
//
// It is a module of its own, since the server pins an older version of Temporal's API than the SDK of internal/bench/temporal needs.
// internal/bench/README.md gives the reasons for the settings.
package main

import (
	"fmt"
	"io"
	"net/netip"
	"os"

	"go.temporal.io/server/common/cluster"
	"go.temporal.io/server/common/config"
	"go.temporal.io/server/common/dynamicconfig"
	"go.temporal.io/server/common/log"
	"go.temporal.io/server/common/membership/static"
	"go.temporal.io/server/common/metrics"
	"go.temporal.io/server/common/primitives"
	"go.temporal.io/server/temporal"
)

var services = []primitives.ServiceName{primitives.FrontendService, primitives.HistoryService, primitives.MatchingService, primitives.WorkerService}

const (
	historyShards = 32
	unthrottled   = 100_000 // requests a second
)

var settings = dynamicconfig.StaticClient{
	dynamicconfig.EnableServerVersionCheck.Key():            false,
	dynamicconfig.EnableActivityEagerExecution.Key():        true,
	dynamicconfig.MatchingNumTaskqueueReadPartitions.Key():  1,
	dynamicconfig.MatchingNumTaskqueueWritePartitions.Key(): 1,
	dynamicconfig.HistoryCacheHostLevelMaxSize.Key():        8192,
	dynamicconfig.FrontendRPS.Key():                         unthrottled,
	dynamicconfig.FrontendMaxNamespaceRPSPerInstance.Key():  unthrottled,
	dynamicconfig.HistoryRPS.Key():                          unthrottled,
	dynamicconfig.MatchingRPS.Key():                         unthrottled,
	dynamicconfig.FrontendPersistenceMaxQPS.Key():           unthrottled,
	dynamicconfig.HistoryPersistenceMaxQPS.Key():            unthrottled,
	dynamicconfig.MatchingPersistenceMaxQPS.Key():           unthrottled,
}

func main() {
	if len(os.Args) != 2+len(services) {
		fmt.Fprintln(os.Stderr, "usage: server POSTGRES FRONTEND HISTORY MATCHING WORKER")
		os.Exit(2)
	}
	if err := start(os.Args[1], os.Args[2:]); err != nil {
		fmt.Fprintln(os.Stderr, "Temporal's server:", err)
		os.Exit(1)
	}
	fmt.Println("ready")
	_, _ = io.Copy(io.Discard, os.Stdin) // the worker holds the other end until it dies
}

func start(postgres string, addresses []string) error {
	logger := log.NewZapLogger(log.BuildZapLogger(log.Config{Level: "error"}))
	stores, err := createStores(postgres, logger)
	if err != nil {
		return err
	}
	c := &config.Config{
		Persistence: config.Persistence{DefaultStore: mainStore, VisibilityStore: visibilityStore, NumHistoryShards: historyShards, DataStores: stores},
		ClusterMetadata: &cluster.Config{
			FailoverVersionIncrement: 10, MasterClusterName: "active", CurrentClusterName: "active",
			ClusterInformation: map[string]cluster.ClusterInformation{"active": {Enabled: true, InitialFailoverVersion: 1, RPCAddress: addresses[0]}},
		},
		PublicClient: config.PublicClient{HostPort: addresses[0]},
		Services:     map[string]config.Service{},
	}
	hosts := map[primitives.ServiceName]static.Hosts{}
	for i, name := range services {
		address, err := netip.ParseAddrPort(addresses[i])
		if err != nil {
			return fmt.Errorf("read the address of %s: %w", name, err)
		}
		c.Services[string(name)] = config.Service{RPC: config.RPC{GRPCPort: int(address.Port()), BindOnLocalHost: true}}
		hosts[name] = static.SingleLocalHost(addresses[i])
	}
	server, err := temporal.NewServer(temporal.WithConfig(c), temporal.ForServices(temporal.DefaultServices), temporal.WithStaticHosts(hosts),
		temporal.WithDynamicConfigClient(settings), temporal.WithLogger(logger), temporal.WithCustomMetricsHandler(metrics.NoopMetricsHandler))
	if err != nil {
		return fmt.Errorf("configure the services: %w", err)
	}
	return server.Start()
}
