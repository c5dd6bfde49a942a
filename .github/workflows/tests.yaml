# One job for each tier of tests; see .github/CONTRIBUTING.md.
name: tests

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          # The runner may bring an update before 25.0.3.
          check-latest: true
          cache: maven
      - run: .ci/install-maven "$RUNNER_TEMP" >>"$GITHUB_PATH"
      - run: mvn -B -ntp verify

  system:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      # The tests of upgrades build earlier releases from the history.
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - run: .ci/in-debian system

  soak:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        part: [seeds, storage, clusters, upgrades, kubernetes, faults, chaos, sabotage, applications, benchmarks]
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - run: .ci/in-debian ${{ matrix.part }}
