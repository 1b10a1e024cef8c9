name: Tools
description: What the checks need and tools/deps does not install
inputs:
  cache-name:
    description: Jobs with one name share a Go cache, which the first of them to end fills
    default: cluster
runs:
  using: composite
  steps:
  - run: mkdir -p build && echo "$NAME" >build/go-cache-name
    shell: bash
    env:
      NAME: ${{ inputs.cache-name }}
  - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
    with:
      go-version: "1.27"
      check-latest: true # some modules need a recent patch release
      cache-dependency-path: |
        **/go.sum
        build/go-cache-name
  # For the toolchain, Helm and the older API servers.
  - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
    with:
      init-shell: none
      generate-run-shell: false
  - run: tools/toolchain "$RUNNER_TEMP/toolchain" ui arm64 && echo "$RUNNER_TEMP/toolchain/bin" >>"$GITHUB_PATH"
    shell: bash
  - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
    shell: bash
