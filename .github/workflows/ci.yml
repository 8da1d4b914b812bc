name: CI

on:
  push:
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The lab uses Debian 12's packages and creates namespaces and loop devices. Go builds the Pulumi CLI and actionlint.
    container:
      image: python:3.15-bookworm
      options: --privileged --init --cgroupns=host --volume /tmp --volume /dev:/dev
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # the compatibility tests read earlier releases
      - name: Let root read the runner's checkout
        run: git config --system --add safe.directory '*'
      - uses: actions/setup-go@v7
        with:
          go-version-file: tests/pulumi_cli/go.mod
          cache: false
      - run: .ci/run
