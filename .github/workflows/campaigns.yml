name: Campaigns
on:
  schedule:
  - cron: 17 2 * * 6
  workflow_dispatch:
permissions:
  contents: read
jobs:
  make:
    runs-on: ${{ matrix.runner || 'ubuntu-24.04' }}
    timeout-minutes: 240
    # debootstrap, buildah and the operators' network namespace need privileges.
    container: {image: "debian:12", options: --init --privileged}
    strategy:
      fail-fast: false
      matrix:
        # `make containers` and `make training` are absent: they need cgroup v1, and these runners have only v2.
        targets:
        - seeds queue-seeds hold-seeds daemon-seeds
        - asan-seeds
        - brute-force device-brute-force queue-brute-force agreement remedies
        - snapshots equivalence self-check blinks foretold
        - conformance cel-conformance
        - fuzz
        - lint bench-smoke
        - failover upgrade-test
        - e2e-v137
        - operators
        - kueue
        - launchers
        - history
        - karpenter
        - other-builds first-run
        - platforms
        - image-test
        - dist-test
        - arm64-test
        include:
        - {targets: first-run image-test dist-test, runner: ubuntu-24.04-arm}
    steps:
    - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with:
        fetch-depth: 0 # upgrade-test builds a release from the history
        persist-credentials: false
    - uses: ./.github/actions/tools
    - run: make --keep-going ${{ matrix.targets }} FUZZ_SECONDS=300 SEED=${{ github.run_number }}00000
    - if: failure() && matrix.targets == 'fuzz'
      uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
      with:
        name: fuzz-inputs
        path: build/fuzz/failed-*
