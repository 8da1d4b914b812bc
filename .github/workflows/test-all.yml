name: Long tests

on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      parts: ${{ steps.parts.outputs.names }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: parts
        run: echo "names=$(python3 tests/parts.py --json)" >> "$GITHUB_OUTPUT"

  test:
    name: ${{ matrix.part }}
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    # The lab uses Debian 12's packages and creates namespaces and loop devices. Go builds the Pulumi CLI.
    container:
      image: python:3.15-bookworm
      options: --privileged --init --cgroupns=host --volume /tmp --volume /dev:/dev
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # some parts run a released agent
      - name: Let root read the runner's checkout
        run: git config --system --add safe.directory '*'
      - uses: actions/setup-go@v7
        with:
          go-version-file: tests/pulumi_cli/go.mod
          cache: false
      - uses: mamba-org/setup-micromamba@v3 # some parts use programs from conda-forge
        with:
          micromamba-version: 2.9.0-0
          init-shell: none
          generate-run-shell: false
      - run: make test-all
        env:
          PART: ${{ matrix.part }}
