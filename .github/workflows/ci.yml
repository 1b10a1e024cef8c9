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
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    # The package names and the instruction counts are Debian 12's. debootstrap mounts /proc.
    container: {image: "debian:12", options: --init --privileged}
    steps:
    - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with:
        persist-credentials: false
    - uses: ./.github/actions/tools
    - run: .ci/run
    - if: github.ref_type == 'tag' # A release also needs the steps that otherwise run weekly.
      run: .ci/run clang tsan asan-long fuzz first-run
    - if: failure()
      uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
      with:
        name: logs
        path: |
          build/ci-*.log
          build/fuzz/failed-*
