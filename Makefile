# The front door: every target works from a fresh checkout. `make help` lists them under their ### headings.

BUILD  ?= build
PREFIX ?= /usr/local
JOBS   ?= $(shell nproc 2>/dev/null || echo 2)
SEED   ?= 1
SEEDS  ?= 20000
FUZZ_SECONDS ?= 60
# Only the command line can set ONLY, so that a variable of the environment hides no test.
ONLY =
export JOBS
# The tests expect times in UTC.
unexport TZ
# Quoted for the shell, because the checkout's path may have spaces.
BUILD_PATH = "$(abspath $(BUILD))"
# The folder that `make dist` fills for this machine.
DIST = $(BUILD_PATH)/dist/muster-$(shell cat VERSION)-linux-$(shell dpkg --print-architecture)

.PHONY: other-builds upgrade-test image-test deps-image agreement cluster kueue karpenter cluster-autoscaler operators volcano queue-seeds hold-seeds daemon-seeds device-brute-force queue-brute-force ui-test deps-ui brute-force remedies run test seeds e2e failover alerts package compare coverage bench lint install conformance clean help deps-build deps-tests deps-lint deps-e2e deps-package deps-first-run first-run fuzz cel-conformance release

### Daily work

run: release ## build muster and run a short demo (the default)
	@MUSTER=$(BUILD_PATH)/release/muster REPORT=$(BUILD)/report.html tools/tour

release: deps-build
	@tools/build release $(BUILD)/release muster

.PHONY: faulty
faulty: release
	@tools/build release $(BUILD)/release muster-faulty

test: ## build with every assertion on, run all tests (ONLY=WORD: those with that word in their name)
	@tools/deps --install build tests
	@tools/test $(BUILD)/debug '$(ONLY)'

.PHONY: docs
docs: deps-tests ## build the manual as a site in build/site
	@tools/deps --install docs
	@tools/docs

alerts: deps-tests ## test the Prometheus alert rules with promtool
	@tests/alerts/run

coverage: deps-build deps-tests ## report line and branch coverage of the tests
	@tools/coverage --build $(BUILD)/cov --jobs $(JOBS) --min src/scheduling/plugins=95

bench: deps-tests release ## run the benchmarks; prints one JSON line each
	@bench/run

.PHONY: tables
tables: deps-tests release ## measure the simulated tables, and write them into the manual (DATA=FOLDER, ARGS=--help)
	@MUSTER=$(BUILD_PATH)/release/muster bench/tables $(DATA) $(ARGS)

lint: deps-build deps-tests deps-lint ## check formatting and run static analysis on C, Python, shell and Go
	@tools/lint

clean: ## remove everything that was built
	@rm -rf $(BUILD)

deps-build deps-tests deps-lint deps-e2e deps-package deps-first-run deps-image deps-ui deps-containers deps-oci deps-dist-test: deps-%:
	@tools/deps --install $*

help: ## list the targets
	@awk -F ':.*## ' '/^### /{ print gap substr($$0, 5); gap = "\n" } \
		/^[a-z0-9-]+:.*## /{ printf "  make %-18s %s\n", $$1, $$2 }' $(firstword $(MAKEFILE_LIST))

### Campaigns

conformance: release deps-e2e ## compare with the real kube-scheduler, and run its own tests (SEED=1; tools/conformance, tools/upstream-suite)
	@tools/conformance --seed $(SEED)
	@tools/upstream-suite

.PHONY: bench-smoke
bench-smoke: release deps-tests deps-e2e ## run each benchmark once at its smallest size
	@tools/build release $(BUILD)/release benchmarks
	@MST_BENCH_DIR=$(BUILD_PATH)/release bench/smoke

cel-conformance: deps-build deps-tests ## compare 5,000 CEL selectors with Kubernetes' compiler
	@tools/build debug $(BUILD)/debug test_cel_vectors
	@go run -C tools/oracle ./celvectors >$(BUILD)/cel-vectors.tsv
	@CEL_VECTORS=$(BUILD)/cel-vectors.tsv $(BUILD)/debug/test_cel_vectors

.PHONY: asan-seeds
PRESET = checked
SIMULATION = test_engine_sim
seeds: WORLDS = --seeds $(SEEDS) ## run the engine's seeded simulation on SEEDS random worlds from SEED on, in JOBS processes
queue-seeds: WORLDS = --with queues --seeds $(or $(QUEUE_SEEDS),10000) ## the same with team queues in every world (QUEUE_SEEDS=10000)
hold-seeds: WORLDS = --with queues --with pools --with moves --without no_holds --without racks --seeds $(or $(HOLD_SEEDS),5000) ## the same with queues, pools, restart holds and moves together (HOLD_SEEDS=5000)
asan-seeds: WORLDS = --seeds $(or $(ASAN_SEEDS),2000) ## the engine's seeded simulation under AddressSanitizer and UBSan (ASAN_SEEDS=2000)
asan-seeds: PRESET = asan
daemon-seeds: WORLDS = --seeds $(or $(DAEMON_SEEDS),5000) ## simulate two schedulers and a faulty API server (DAEMON_SEEDS=5000; five CPU minutes)
daemon-seeds: PRESET = release
daemon-seeds: SIMULATION = test_daemon_sim
seeds queue-seeds hold-seeds asan-seeds daemon-seeds: deps-build deps-tests
	@tools/build $(PRESET) $(BUILD)/$(PRESET) $(SIMULATION)
	@ASAN_OPTIONS=handle_sigill=1:handle_sigtrap=1:$${ASAN_OPTIONS:-} \
		$(BUILD)/$(PRESET)/$(SIMULATION) --from $(SEED) $(WORLDS) --jobs $(JOBS)

brute-force: deps-build deps-tests ## compare group placement with brute force (CLUSTERS=2000)
	@tools/build debug $(BUILD)/debug test_search_random
	@MST_CLUSTERS=$(or $(CLUSTERS),2000) $(BUILD)/debug/test_search_random

device-brute-force: release deps-tests ## compare preemption for devices with brute force (CLUSTERS=1000)
	@MUSTER=$(BUILD_PATH)/release/muster tests/golden/devices/brute_force.py $(or $(CLUSTERS),1000)

queue-brute-force: release deps-tests ## check the guarantees of team queues by brute force (CLUSTERS=2000)
	@tests/golden/guarantees_brute_force.py $(BUILD)/release/muster --count $(or $(CLUSTERS),2000)

agreement: release deps-tests ## compare the read-only commands on seeded dumps, and on jobs with one planted fault (DUMPS=500, SEED=1, ARGS=--help)
	@MUSTER=$(BUILD_PATH)/release/muster PYTHONPATH=tests/support python3 -B tests/golden/agreement.py \
		--count $(or $(DUMPS),500) --first $(or $(SEED),1) $(ARGS)

.PHONY: snapshots equivalence
snapshots: deps-build deps-tests ## run the commands on snapshots of random timelines with node losses (TIMELINES=750)
	@tools/build debug $(BUILD)/debug muster
	@MUSTER=$(BUILD_PATH)/debug/muster PYTHONPATH=tests/support python3 -B tests/golden/snapshots.py \
		--count $(or $(TIMELINES),750) --jobs $(JOBS) $(ARGS)
	@$(if $(ARGS),:,MUSTER=$(BUILD_PATH)/debug/muster PYTHONPATH=tests/support python3 -B tests/golden/safe_jobs.py \
		--from $(SEED) --count $(or $(TIMELINES),750) --jobs $(JOBS))

equivalence: release deps-tests ## compare random timelines with claims, parent queues and other forms of their jobs (TIMELINES=300)
	@MUSTER=$(BUILD_PATH)/release/muster PYTHONPATH=tests/support python3 -B tests/golden/equivalence.py \
		--count $(or $(TIMELINES),300) --jobs $(JOBS) $(ARGS)

.PHONY: self-check
self-check: deps-build deps-tests ## let the engine check itself on ordinary loads (DAYS=1000; MONTHS=4 at each site of bench/sites)
	@tools/build checked $(BUILD)/checked muster
	@MUSTER=$(BUILD_PATH)/checked/muster PYTHONPATH=tests/support python3 -B tests/golden/self_check.py \
		--from $(SEED) --days $(or $(DAYS),1000) --months $(or $(MONTHS),4) --jobs $(JOBS) $(ARGS)

.PHONY: blinks
blinks: release deps-tests ## disturb random sites for seconds, and count needless evictions and delays (SITES=300, ARGS=--help)
	@MUSTER=$(BUILD_PATH)/release/muster PYTHONPATH=tests/support python3 -B tests/golden/blinks.py \
		--sites $(or $(SITES),300) --jobs $(JOBS) $(ARGS)

.PHONY: foretold
foretold: release deps-tests ## compare forecasts and GPU counts with what then happens, in 32 forms of each site (SITES=30, ARGS=--help)
	@MUSTER=$(BUILD_PATH)/release/muster PYTHONPATH=tests/support python3 -B tests/golden/foretold.py \
		--sites $(or $(SITES),30) --jobs $(JOBS) $(ARGS)

remedies: release deps-tests ## apply the remedies of muster explain and simulate them (SITUATIONS=1000)
	@tests/remedies/remedy_check.py $(BUILD)/release/muster --count $(or $(SITUATIONS),1000)

fuzz: deps-build deps-tests deps-lint ## fuzz all decoders, or those in FUZZ, for FUZZ_SECONDS of CPU time each
	@tools/fuzz $(FUZZ_SECONDS) $(FUZZ)

### Real control planes

e2e: faulty deps-e2e ## run muster scheduler in a real control plane (builds it once; needs Go 1.27)
	@MUSTER=$(BUILD_PATH)/release/muster tests/e2e/run

.PHONY: e2e-v137
V137 = MUSTER=$(BUILD_PATH)/release/muster E2E_KUBERNETES=1.37 K8S_BIN=$${K8S_BIN:+$$K8S_BIN/v1.37}
e2e-v137: release deps-e2e ## a few of those tests, and the chart's upgrade, on Kubernetes v1.37 (builds it once; needs Go 1.27)
	@$(V137) tests/e2e/run readme_gang job_becomes_a_gang tree_starts_whole devices_gang claim_write_failure \
	    returning_plain returning_native helm_modes preflight_live
	@$(V137) tests/e2e/upgrade chart

cluster: release deps-e2e ## a local playground with simulated GPU nodes in racks (ARGS=--help; needs micromamba or Go 1.27)
	@MUSTER=$(BUILD_PATH)/release/muster tests/e2e/playground $(ARGS)

operators: release deps-e2e ## test muster under five real operators and the real kubelet (builds them once; ARGS=WORD)
	@MUSTER=$(BUILD_PATH)/release/muster tests/e2e/operators $(ARGS)
ifeq ($(ARGS),)
	@MUSTER=$(BUILD_PATH)/release/muster tests/e2e/operators --kubelet preemption
	@MUSTER=$(BUILD_PATH)/release/muster tests/e2e/kubelet
endif

.PHONY: containers deps-containers
containers: dist faulty deps-oci deps-e2e deps-containers ## test muster as a pod on real kubelets and containerd (as root, with cgroup v1; ARGS=WORD)
	@MUSTER=$(DIST)/muster MUSTER_FAULTY=$(BUILD_PATH)/release/muster-faulty \
	    exec tests/e2e/containers --archive $(DIST).tar.gz $(ARGS)

.PHONY: training
training: $(if $(MUSTER),,release) deps-e2e deps-containers ## run examples/pytorch and examples/ray in those containers, through evictions and faults (MUSTER=PROGRAM, ARGS=WORD)
	@MUSTER='$(or $(MUSTER),$(abspath $(BUILD))/release/muster)' exec tests/e2e/training $(ARGS)

kueue: release deps-e2e ## test muster under the real Kueue and JobSet controllers (builds them once)
	@MUSTER=$(BUILD_PATH)/release/muster tests/e2e/kueue

.PHONY: launchers
launchers: $(if $(MUSTER),,release) deps-e2e ## test the recipes for JupyterHub, SkyPilot and Airflow (installs them once; MUSTER=PROGRAM, ARGS=WORD)
	@tools/deps --install docs # for python3-venv
	@MUSTER='$(or $(MUSTER),$(abspath $(BUILD))/release/muster)' tests/e2e/launchers $(ARGS)

.PHONY: history
history: release deps-e2e ## replay real jobs from their objects, Prometheus and the log (builds kube-state-metrics once)
	@MUSTER=$(BUILD_PATH)/release/muster tests/e2e/history

.PHONY: history-memory
history-memory: release deps-e2e ## measure what the guide's export costs Prometheus (needs 3 GB)
	@MUSTER=$(BUILD_PATH)/release/muster tests/e2e/history-memory

karpenter: release deps-e2e ## test muster with the real Karpenter (builds it once)
	@MUSTER=$(BUILD_PATH)/release/muster tests/e2e/karpenter

cluster-autoscaler: release deps-e2e ## test muster with the real Cluster Autoscaler (AUTOSCALER=FOLDER; see tests/e2e/README.md)
	@MUSTER=$(BUILD_PATH)/release/muster AUTOSCALER='$(AUTOSCALER)' tests/e2e/cluster-autoscaler

volcano: release deps-e2e ## test muster behind Volcano's real controllers (VOLCANO=FOLDER; see tests/e2e/README.md)
	@MUSTER=$(BUILD_PATH)/release/muster VOLCANO='$(VOLCANO)' tests/e2e/volcano

failover: release deps-e2e ## kill or pause the leader in mid-gang (ROUNDS=100, SEED=1; about 2 s a round)
	@MUSTER=$(BUILD_PATH)/release/muster tests/e2e/run --rounds $(or $(ROUNDS),100) --seed $(SEED) failover_campaign

ui-test: release deps-e2e deps-ui ## check the web view with tsc, ESLint and headless Chromium
	@MUSTER=$(BUILD_PATH)/release/muster tests/ui/run

compare: release deps-e2e ## benchmark muster and kube-scheduler end to end (one to two hours; shorter: bench/compare --quick)
	@MUSTER=$(BUILD_PATH)/release/muster bench/compare

### Release

upgrade-test: release deps-e2e ## hand the Lease between a release and this build (FROM=eb375f66; ten minutes)
	@MUSTER=$(BUILD_PATH)/release/muster tests/e2e/upgrade $(if $(FROM),--from $(FROM))

.PHONY: dist dist-source image dist-test deps-oci deps-dist-test
dist: release ## build the static program and its archives in build/dist (needs Debian or Ubuntu; ARCHS="amd64 arm64")
	@BUILD='$(BUILD)' tools/release/dist $(ARCHS)

dist-source: dist ## add the source of the linked glibc, which the LGPL asks you to offer with the program
	@grep -h '^glibc=' $(BUILD)/dist/*/licenses/VERSIONS | sort -u | xargs -I{} tools/deps --source {} $(BUILD)/dist

image: dist deps-oci ## pack the static program as an image, without Docker or root (PUSH=REGISTRY/muster, ARCHS)
	@tools/release/image --output $(BUILD)/image.tar $(if $(PUSH),--push '$(PUSH)') $(ARGS) $(BUILD)/dist/muster-*.tar.gz

dist-test: dist deps-oci deps-e2e deps-dist-test ## test the static program in a root without libraries (ARGS=WORD)
	@MUSTER=$(DIST)/muster tests/e2e/dist --archive $(DIST).tar.gz $(ARGS)

package: release deps-package ## build the Debian package
	@cd $(BUILD)/release && cpack -G DEB

first-run: deps-first-run ## test `make run` and the Debian package in a minimal Debian root (as root)
	@tests/first-run

.PHONY: platforms
platforms: deps-first-run deps-e2e ## build and test on Debian 12, 13 and testing, and with old and new versions (as root; over two hours; ARGS=--help)
	@tests/first-run $(or $(ARGS),--all)

other-builds: deps-build deps-tests deps-lint ## build with clang; run the threaded tests under ThreadSanitizer, and all tests under AddressSanitizer
	@.ci/run clang tsan asan-long

image-test: deps-image ## build the Dockerfile with buildah on a bare Debian root, and run the image (as root)
	@tests/image

.PHONY: arm64-test
arm64-test: release deps-tests ## cross-build for arm64; under qemu-user, replay this machine's recordings and run the golden tests
	@tools/deps --install arm64
	@tools/deps --unpack arm64 $(BUILD)/arm64/sysroot
	@tools/build arm64 $(BUILD)/arm64 muster muster-with-accounts test_collector test_go_log \
	    $(basename $(notdir $(wildcard tests/golden/test_*.c)))
	@tests/arm64 $(BUILD)/release/muster $(BUILD)/arm64
	@ctest --test-dir $(BUILD)/arm64 --output-on-failure --no-tests=error -R '^test_(collector|go_log)$$'
	@ctest --test-dir $(BUILD)/arm64 --output-on-failure --no-tests=error --parallel $(JOBS) -L golden

install: release ## install to $(DESTDIR)$(PREFIX)
	@DESTDIR="$(DESTDIR)" cmake --install $(BUILD)/release --prefix "$(PREFIX)"
