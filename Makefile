# Everything that a checkout can do. `make` alone lists the usual targets, and `make help-all` the others.

GO     ?= go
TOOL   := $(GO) tool -modfile=tools/go.mod
KILLS  ?= 1000
SEED   ?=
ROUNDS ?= 20
PROGRAMS ?= 10000
FROM    = 1
RANGE   = 1/1
TESTS   = Programs|Books|Twins|Lives|Releases|Lapses|Requests|NextRuns|Starts|Chains|Turns|Reads|Drains|DrainsAtEveryPoint
FAILOVER = $(GO) run ./internal/test/failover --engine $(ENGINE) $(if $(SEED),--seed $(SEED))

# Tests, demos and linters compile with the same settings, and so share Go's build cache. They leave out DWARF, which only a debugger reads.
# With GOGC=400 the compiler and the linker take about a quarter less time; their output is the same.
export CGO_ENABLED ?= 0
export GOFLAGS := $(shell $(GO) env GOFLAGS) -trimpath -gcflags=all=-dwarf=false '-toolexec=env GOGC=400'

.DEFAULT_GOAL := help
.PHONY: help help-all test-race build demo demo20 test test-gate test-release test-release-status test-all mutants plainfiles race cross lint fmt race20 soak soak-queue soak-mesh histories orders otel philosophers shop bench fuzz spec sim sim-unattended sim-repairs sim-careless sim-unkind sim-wallets sim-evolution sim-leaders release clean

USUAL := build demo shop agent test test-release lint fmt bench packages help-all
LIST = awk -v usual=" $(USUAL) " 'BEGIN {FS = ":.*\#\# "} /^[a-z0-9-]+:.*\#\# / && (index(usual, " " $$1 " ") > 0) == $(1) {printf "  make %-14s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

help:
	@$(call LIST,1)

help-all: ## the other targets: further tests, soaks, examples, measurements, and the steps of a release
	@$(call LIST,0)

build: ## the command line: bin/pawl
	$(GO) build -gcflags=all= -o bin/pawl ./cmd/pawl

demo: ## an airline with 20,000 flights is killed 20 times, and its books are checked; STAY=1 keeps it running; ENGINE=hosts, kafka or postgres
ifdef ENGINE
	$(FAILOVER) --apps airline --units 20000 --rate 500 --kills 18 --system-every 3 -v
else
	$(GO) run ./examples/flights/cmd/airline $(if $(STAY),--stay) $(if $(DURABILITY),--durability $(DURABILITY)) $(if $(SEED),--seed $(SEED))
endif

.PHONY: pictures
pictures: ## screenshots of the console in bin/pictures, and those of the docs; needs Chromium (about 8 minutes)
	mkdir -p bin/pictures
	$(GO) test -tags packages ./internal/server/httpapi/console -count=1 -timeout 20m -run TestPictures -pictures $(CURDIR)/bin/pictures -traffic 2m
	cp bin/pictures/console-*.png docs/operate

demo20: ## the demo for 20 seeds in both durabilities (about 25 minutes)
	$(GO) build -o bin/airline ./examples/flights/cmd/airline
	@for d in process disk; do for s in $$(seq 1 20); do \
		bin/airline --seed $$s --durability $$d >bin/airline.out 2>&1 || { cat bin/airline.out; exit 1; }; \
		echo "$$d, seed $$s: $$(tail -n 1 bin/airline.out)"; \
	done; done

SUITES = $(GO) run ./internal/test/suites

test: ## the quick tests of the core, which need only Go; installs nothing, and repeats no test whose inputs are unchanged
	@$(SUITES) gate core

test-gate: ## the tests of .ci/run; PARTS='quick sdks' for some; installs what they need, after a question
	@tools/needs gate
	@$(SUITES) gate $(PARTS)

test-release: ## every test in every variant, without the parts that have passed at this commit; PARTS='engines sim:1/4' for some; installs what they need, after a question
	@tools/needs
	@$(SUITES) release $(PARTS)

test-release-status: ## the parts of test-release, each with its last result and the commit of that result
	@$(SUITES) status

RACED = ./internal/engine/local/... ./internal/test/dispatch ./internal/worker/dispatch/... ./internal/rules/replay/...
test-race: ## the quick tests of the dispatcher, the replay and the local engine, with the race detector; needs a C compiler
	CGO_ENABLED=1 GOGC=400 $(GO) test -race -vet=off -short -timeout 30m $(RACED)

test-all: test-release cross ## test-release, and what takes further hours: data races, every path of the semantics, fuzzing, and hundreds of processes killed
	$(GO) test -tags systems -count=1 -timeout 20m ./engine/kafka -long -run 'TestLeaderKilled|TestRealServers/broker_killed'
	$(GO) test -count=1 -timeout 20m ./internal/engine/local -v -run TestQuestionsTakeDisk -questions 1000000
	cd examples/uploads && $(GO) test . -mib 1024
	$(GO) test -count=1 -timeout 20m ./internal/engine/remote -v -run TestLimitOverKills -kills 1000
	$(GO) test -tags packages -count=1 -timeout 20m ./sdk -long -run 'TestKotlin|TestPackages/maven/tutorial'
	cd deploy/test && $(GO) test -tags packages -count=1 -timeout 25m -run TestPods . -long
	$(MAKE) spec
	$(MAKE) race
	$(MAKE) sim-leaders
	$(MAKE) fuzz FUZZTIME=1m
	$(MAKE) soak histories soak-queue KILLS=300
	$(MAKE) soak-mesh demo shop orders otel philosophers
	$(MAKE) soak ENGINE=hosts KILLS=100
	$(MAKE) soak ENGINE=postgres KILLS=100
	$(MAKE) soak demo evaluation ENGINE=kafka KILLS=100

mutants: ## the faults built into the runtime on purpose: the check of traces, and the simulation, catch each
	GOGC=400 $(GO) test -vet=off -count=1 -tags mutants ./internal/engine/leader ./internal/engine/local ./internal/engine/remote ./internal/test/sim/program ./internal/test/sim/unattended ./internal/test/sim/unkind ./internal/test/sim/wallets ./internal/test/sim/evolution ./internal/test/sim/careless ./internal/test/doubts ./pawltest -run 'TestMutants|TestScenes|TestFaultsOfPawl'

plainfiles: ## the queue and the engine suite without mapped files, as on Windows
	$(GO) test -vet=off -tags plainfiles ./queue ./queue/memfs
	$(GO) test -vet=off -tags plainfiles ./internal/engine/local -run 'TestConformance(WithoutFlushes)?$$|Disk|Killed|Gone'

race: ## all tests with the race detector; needs a C compiler
	CGO_ENABLED=1 $(GO) test -race -tags systems,packages -timeout 20m ./...

# CI compiles ahead while it waits for other tests.
.PHONY: compile-race
compile-race:
	CGO_ENABLED=1 $(GO) list -race -export -test -deps $(RACED) >/dev/null

SYSTEMS := linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64 windows/arm64
# Code for another system is not run, and compiles faster without optimization.
UNOPTIMIZED = $(if $(filter-out $(shell $(GO) env GOHOSTOS)/$(shell $(GO) env GOHOSTARCH),$*),-gcflags='all=-N -l -dwarf=false')

cross: $(SYSTEMS:%=cross/%) ## build and vet everything, tests too, for Linux, macOS and Windows
cross/%:
	GOOS=$(*D) GOARCH=$(*F) $(GO) vet $(UNOPTIMIZED) -tags systems,packages ./...
	GOOS=$(*D) GOARCH=$(*F) $(GO) build $(UNOPTIMIZED) -ldflags=-w -o /dev/null ./cmd/pawl

.PHONY: test-windows test-arm64
test-windows: smoke/windows quick/windows ## under Wine: hello, the demo, a backup, the Python SDK and quick tests; downloads Wine and Python
test-arm64: smoke/arm64 quick/arm64 ## the same under QEMU, which it downloads
FOREIGN_TEST = internal/test/foreign/on $* $(GO) test -vet=off -count=1 -timeout 45m
smoke/%:
	$(if $(filter windows,$*),GOOS,GOARCH)=$* $(GO) build -ldflags=-w -o bin/test/$*/ ./cmd/pawl ./examples/hello ./examples/flights/cmd/airline ./sdk/conform
	PAWL_TEST_PROGRAMS=bin/test/$* $(FOREIGN_TEST) -tags packages ./internal/test/foreign

# All of make test would take too long there. These packages meet the system: internal/test/foreign/README.md gives the rules.
quick/windows: PACKAGES = internal/test/gosdk internal/engine/local internal/engine/remote mesh internal/server/sidecar pawltest queue queue/replica queue/replica/config internal/replica/core \
	internal/test/queuesoak service . internal/contract/trace internal/engine/local/internal/completed internal/engine/local/internal/divide internal/engine/local/internal/store \
	internal/sys/... internal/contract/audit internal/rules/cron internal/engine/encryption internal/worker/topics
quick/arm64: PACKAGES = internal/worker/dispatch queue internal/sys/...
quick/%:
	GOGC=400 $(FOREIGN_TEST) -short -p 3 -parallel 4 $(PACKAGES:%=./%)

.PHONY: lint-go lint-packages
lint: lint-go lint-packages ## the linters and type checkers of all languages

lint-go: ## golangci-lint, built from the module proxy the first time (about 2 minutes)
	$(TOOL) golangci-lint run --allow-serial-runners ./...

lint-packages: ## ruff and oxlint on new files, mypy and tsc on source; needs python3 and npm
	$(GO) run ./sdk/lint

fmt: ## format the tree as the linter wants it
	$(TOOL) golangci-lint fmt ./...

race20: ## all tests with the race detector, ROUNDS=20 times in a row
	@for i in $$(seq 1 $(ROUNDS)); do echo "round $$i of $(ROUNDS)"; \
		CGO_ENABLED=1 $(GO) test -race -tags systems,packages -count=1 -timeout 20m ./... || exit 1; done

soak: ## KILLS=1000 times kill -9 over bank, counter and flights; nothing lost, nothing doubled; ENGINE=hosts, kafka or postgres [VICTIMS=keeper]: on many hosts
ifdef ENGINE
	$(FAILOVER) --kills $(KILLS) $(if $(VICTIMS),--victims $(VICTIMS))
else
	$(GO) run ./internal/test/soak --kills $(KILLS) $(if $(SEED),--seed $(SEED))
endif

soak-queue: ## KILLS=1000 times kill -9 over three hosts that copy a queue, the network failing; nothing lost, all the same
	$(GO) build -o bin/queuesoak ./internal/test/queuesoak/cmd/queuesoak
	bin/queuesoak --kills $(KILLS) $(if $(SEED),--seed $(SEED))

soak-mesh: ## MESSAGES=10000000 between two nodes whose connections are killed at random: none twice, none late
	$(GO) run ./internal/test/meshsoak --messages $(or $(MESSAGES),10000000) $(if $(SEED),--seed $(SEED))

histories: ## what CLIENTS=8 are told over KILLS=1000 times kill -9 is linearizable
	$(GO) run ./internal/test/histories --kills $(KILLS) $(if $(CLIENTS),--clients $(CLIENTS)) $(if $(SEED),--seed $(SEED))

orders: ## an order service on three replicas: ORDERS=600 with KILLS=20, cancels and an upgrade, then stock, money and mails are checked; ORDERS=0: try it by hand; needs PostgreSQL
	$(GO) run ./examples/orders/cmd/orders $(if $(ORDERS),--orders $(ORDERS)) $(if $(filter file,$(origin KILLS)),,--kills $(KILLS)) $(if $(SEED),--seed $(SEED)) $(if $(SHARDS),--shards $(SHARDS))

.PHONY: agent
agent: ## an AI agent in Python at http://127.0.0.1:8096, started again whenever you kill it; needs python3
	$(GO) run ./internal/test/examples/agentrun

otel: ## one trace over two processes and a restart, as an OpenTelemetry Collector receives it; builds the collector first
	cd tools/collector && $(GO) build -o $(CURDIR)/bin/collector .
	cd otelpawl && $(GO) test -count=1 -v -run TestOneTrace . -collector $(CURDIR)/bin/collector

philosophers: ## five of them, in JavaScript, MEALS=100 each, with KILLS=20 times kill -9, and a verdict; needs node and npm
	$(GO) run ./examples/philosophers/cmd/philosophers $(if $(MEALS),--meals $(MEALS)) $(if $(filter file,$(origin KILLS)),,--kills $(KILLS)) $(if $(SEED),--seed $(SEED))

shop: ## a front in JavaScript, orders in Go, stock in Java, payments in Python: ORDERS=400 with KILLS=20 times kill -9, and a verdict; needs node, python3 and a JDK
	$(GO) run ./examples/shop/cmd/shop $(if $(ORDERS),--orders $(ORDERS)) $(if $(filter file,$(origin KILLS)),,--kills $(KILLS)) $(if $(SEED),--seed $(SEED))

.PHONY: shipping evaluation evaluation-all
SHIPPING = $(GO) run ./examples/shipping/cmd/shipping

shipping: ## ships and orders on a map at http://127.0.0.1:8095, while nodes are killed; ENGINE=hosts, kafka, postgres or server
	$(SHIPPING) watch --engine $(or $(ENGINE),hosts) $(if $(SEED),--seed $(SEED))

evaluation: ## the same under 20 single, 20 paired and 10 total failures, with a report (2 minutes)
	rm -rf chaos-results/short
	$(SHIPPING) evaluate --engine $(or $(ENGINE),hosts) --size 10 --sittings 1 --seed $(or $(SEED),1) --results chaos-results/short

evaluation-all: ## all 2,520 failures of docs/reference/evaluation.md (an hour); SITTINGS=25 on each engine for more, PARALLEL=3 side by side; after an interruption it continues
	for e in $(or $(ENGINE),kafka hosts postgres server); do $(SHIPPING) evaluate --engine $$e $(if $(SITTINGS),--sittings $(SITTINGS)) $(if $(PARALLEL),--parallel $(PARALLEL)) --commit "$$(git rev-parse --short=8 HEAD)" || exit 1; done
	$(SHIPPING) publish --from chaos-results

# A simulation has $(1) seeds, which begin at FROM. With RANGE=2/4 it runs the second of four equal ranges of them.
NTH    = $(firstword $(subst /, ,$(RANGE)))
BEFORE = ($(NTH) - 1) * $(1) / $(notdir $(RANGE))
SEEDS  = -programs $$(($(NTH) * $(1) / $(notdir $(RANGE)) - $(BEFORE))) -from $$(($(FROM) + $(BEFORE)))

sim: ## PROGRAMS=10000 random programs with failures, on virtual time and a simulated disk; TESTS=Books: one kind; FROM=5001: other seeds; RANGE=2/4: the second quarter; SEED=42 tells of one program
	GOGC=400 $(GO) test -vet=off ./internal/test/sim/program -count=1 -timeout 3h -v -run '^Test($(TESTS))$$' $(if $(SEED),-seed $(SEED),$(call SEEDS,$(PROGRAMS)))

.PHONY: ordinary
ordinary: ## ROUNDS=20 times 765 random workflows in each language, judged by their debts; PLAYER=python or python/kills: a part; ONLY=race-7: one program
	$(GO) test -tags packages ./internal/test/ordinary -count=1 -timeout 3h -v -run 'TestOrdinary/$(PLAYER)' $(if $(ONLY),-only $(ONLY),-rounds $(ROUNDS)) $(if $(SEED),-seed $(SEED))

.PHONY: lives
lives: ## ROUNDS=20 times 630 lives of workflows in each language, through releases and repairs; PLAYER=go/back: a part; ONLY=rename-7: one life
	$(GO) test -tags packages ./internal/test/ordinary -count=1 -timeout 3h -v -run 'TestLives/$(PLAYER)' $(if $(ONLY),-only $(ONLY),-rounds $(ROUNDS)) $(if $(SEED),-seed $(SEED))

CLUSTERS ?= 1000
TWINS ?= 500
REPAIRS ?= 4000
CARELESS ?= 1000
sim-unattended: ## TWINS=500 patient programs on bad days beside their calm twins, and 10,000 runs in an outage
	GOGC=400 $(GO) test -vet=off ./internal/test/sim/unattended -count=1 -timeout 60m -v $(call SEEDS,$(TWINS)) -runs 10000

sim-repairs: ## REPAIRS=4000 half-declared programs whose operator follows each command that Pawl offers; each plan is checked against the world
	GOGC=400 $(GO) test -vet=off ./internal/test/sim/repairs -count=1 -timeout 60m -v $(call SEEDS,$(REPAIRS))

sim-careless: ## CARELESS=1000 workflows under careless and patched releases: no guess, and no needless stop
	GOGC=400 $(GO) test -vet=off ./internal/test/sim/careless -count=1 -timeout 60m -v $(call SEEDS,$(CARELESS))

UNKIND ?= 2000
sim-unkind: ## UNKIND=2000 orders whose requests take time: no undo overtakes its action, and no post happens twice
	GOGC=400 $(GO) test -vet=off ./internal/test/sim/unkind -count=1 -timeout 60m -v $(call SEEDS,$(UNKIND))

WALLETS ?= 3000
EVOLUTIONS ?= 2000
sim-evolution: ## EVOLUTIONS=2000 programs whose actors change their arguments and state between releases: no value is lost
	GOGC=400 $(GO) test -vet=off ./internal/test/sim/evolution -count=1 -timeout 60m $(call SEEDS,$(EVOLUTIONS))

sim-wallets: ## WALLETS=3000 programs of actors whose methods fail after writes and actions: each payment is whole, or has a report
	GOGC=400 $(GO) test -vet=off ./internal/test/sim/wallets -count=1 -timeout 60m -v $(call SEEDS,$(WALLETS))

sim-leaders: ## CLUSTERS=1000 random programs on several processes whose leaders die, hang and resign, on virtual time
	GOGC=400 $(GO) test -vet=off ./internal/test/sim/program -count=1 -timeout 60m -v -run TestLeaders -slowshelf -clusters $(CLUSTERS)
	GOGC=400 $(GO) test -vet=off ./internal/test/sim/program -count=1 -timeout 60m -v -run 'TestShards$$' -sharded $(CLUSTERS)
	GOGC=400 $(GO) test -vet=off ./internal/test/sim/program -count=1 -timeout 60m -v -run 'TestTurnsOfLeaders|TestDrainsOfLeaders' -shrinks 0 -clusters $(CLUSTERS)

bench: build ## the durable counter, both durabilities, beside a bare probe; and beside DBOS Transact
	bin/pawl bench call --clients 1 --durability process
	bin/pawl bench call --clients 64 --keys 1000 --durability process
	bin/pawl bench call --clients 1 --durability disk
	bin/pawl bench call --clients 64 --keys 1000 --durability disk
	cd internal/bench/dbos && $(GO) run . --beside $(CURDIR)/bin/pawl --rounds 3 --clients 1
	cd internal/bench/dbos && $(GO) run . --beside $(CURDIR)/bin/pawl --rounds 3 --clients 64 --keys 1000

.PHONY: figures
figures: ## measures and writes all tables of docs/performance.md (about 35 minutes, with nothing else running); TABLES='kafka long' for some
	$(GO) run ./internal/bench/figures $(TABLES)

fuzz: ## every fuzz target, FUZZTIME=10s each
	@for p in $$($(GO) list ./...); do \
		for f in $$($(GO) test -list '^Fuzz' $$p | grep '^Fuzz'); do \
			echo "$$p $$f"; $(GO) test -run '^$$' -fuzz "^$$f$$" -fuzztime $(or $(FUZZTIME),10s) $$p || exit 1; \
		done; done

spec: ## the semantics: every path of the small programs, with failures; the mutants; 300 random programs
	$(GO) run ./internal/spec/explore -all
	$(GO) run ./internal/spec/explore -random 300 -max-states 3000 $(if $(SEED),-seed $(SEED))

release: ## VERSION=v0.1.0: binaries, packages and checksums of the last commit, in dist
	cd tools/release && $(GO) run . --version "$(VERSION)" $(if $(KEY),--key "$(KEY)")

.PHONY: site golden
site: ## the guides and examples as HTML, with generated references, a search and llms.txt, in dist/site; needs npm
	rm -rf dist/site
	cd tools/site && $(GO) run . --out $(CURDIR)/dist/site

golden: ## VERSION=v0.1.0: records the names, data, messages and routes of this release, which later builds must understand
	$(GO) test -tags systems,packages -count=1 -timeout 30m ./internal/test/api ./cmd/pawl ./internal/engine/remote/wire ./internal/test/ordinary -run 'TestGolden|TestNames' -golden $(or $(VERSION),$(error name the release: make golden VERSION=v0.1.0))

.PHONY: packages npm wheel jars
PACK = $(GO) run ./sdk/pack $(if $(VERSION),--version $(VERSION))
npm: ## the package for npm, with the engine for this machine, in dist/packages
	$(PACK) --only npm

wheel: ## the wheel for this machine, in dist/packages
	$(PACK) --only wheel

jars: ## the Maven repository with the engine for this machine, in dist/packages/maven; GPG_KEY=ID signs its files
	$(PACK) --only jars $(if $(GPG_KEY),--gpg-key "$(GPG_KEY)")

packages: ## the packages for npm, PyPI and Maven, with the engine, in dist/packages; VERSION=v0.1.0; SYSTEMS=linux/amd64 for one system only
	$(PACK) --systems "$(SYSTEMS)" $(if $(GPG_KEY),--gpg-key "$(GPG_KEY)")

clean: ## remove what runs and builds leave in the tree
	rm -rf bin data dist
