name: CI
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
permissions:
  contents: read
jobs:
  checks:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        # Together, `steps` are what .ci/run does without arguments.
        include:
        - {name: tests, steps: tests decisions lint docs alerts, release: clang fuzz}
        - {name: cluster, steps: gcc plane e2e ui, release: first-run}
        - {name: sanitizers, steps: gcc instrumented asan instructions, release: tsan asan-long}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    # The package names and the instruction counts are Debian 12's. debootstrap mounts /proc.
    container: {image: "debian:12", options: --init --privileged}
    steps:
    - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with:
        fetch-depth: 0 # the step lint finds the new code in the history
        persist-credentials: false
    - uses: ./.github/actions/tools
      with:
        cache-name: ${{ matrix.name }}
    - run: .ci/run packages ${{ matrix.steps }}
    - if: github.ref_type == 'tag' # A release also needs the steps that otherwise run weekly.
      run: .ci/run ${{ matrix.release }}
    - if: failure()
      uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
      with:
        name: logs-${{ matrix.name }}
        path: |
          build/ci-*.log
          build/fuzz/failed-*
  ubuntu:
    strategy:
      fail-fast: false
      matrix:
        release: ["22.04", "24.04"]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # A container outlives the hosted runner of its release.
    container: {image: "ubuntu:${{ matrix.release }}", options: --init}
    steps:
    - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with:
        persist-credentials: false
    - uses: ./.github/actions/tools
    - run: make run
    - run: make test
    - run: make package image
