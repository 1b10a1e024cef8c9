name: Tools
description: What the checks need and tools/deps does not install
runs:
  using: composite
  steps:
  - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
    with:
      go-version: "1.26"
      check-latest: true # some modules need a recent patch release
      cache-dependency-path: "**/go.sum"
  # For Helm and the older API servers; their tests are skipped without it.
  - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
    with:
      init-shell: none
      generate-run-shell: false
  - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
    shell: bash
