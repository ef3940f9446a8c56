# Runs the stages of `.ci/run` for each change, and the generated suites with fresh seeds every night.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  # Runs the generated suites on request.
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

defaults:
  run:
    shell: bash

env:
  # Pinned, because a later release has further lints.
  RUST: "1.100.1"

jobs:
  stage:
    name: ${{ matrix.stage }}
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        stage: [lint, test, sampled, release]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Install Rust
        run: |
          rustup toolchain install "$RUST" --profile minimal --component clippy,rustfmt --no-self-update
          rustup default "$RUST"
      - uses: Swatinem/rust-cache@v2
        with:
          shared-key: ${{ matrix.stage }}
          save-if: ${{ github.event_name == 'push' }}
      # `.ci/book` installs mdBook with it.
      - uses: mamba-org/setup-micromamba@v3
        if: matrix.stage == 'release'
      - run: .ci/run "$STAGE"
        env:
          STAGE: ${{ matrix.stage }}

  integration:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    # These stages install Debian's Chromium, Firefox, LibreOffice and Slurm, as root. They share one build.
    container:
      image: rust:1-bookworm
      options: --init
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Install Rust
        run: |
          rustup toolchain install "$RUST" --profile minimal --target wasm32-unknown-unknown --no-self-update
          rustup default "$RUST"
      - uses: Swatinem/rust-cache@v2
        with:
          save-if: ${{ github.event_name == 'push' }}
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: .ci/run integration slurm web

  windows:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    # This stage installs Debian's Wine and MinGW, as root.
    container:
      image: rust:1-bookworm
      options: --init
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Install Rust
        run: |
          rustup toolchain install "$RUST" --profile minimal --target x86_64-pc-windows-gnu --no-self-update
          rustup default "$RUST"
      - uses: mamba-org/setup-micromamba@v3
      - run: .ci/run windows

  minimum-rust:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Install the Rust version that Cargo.toml states
        run: |
          version=$(sed -n 's/^rust-version = "\(.*\)"$/\1/p' Cargo.toml)
          rustup toolchain install "${version:?}" --profile minimal --no-self-update
          rustup default "$version"
      - uses: Swatinem/rust-cache@v2
        with:
          save-if: ${{ github.event_name == 'push' }}
      - run: cargo test --locked -- --include-ignored

  fresh-seeds:
    name: fresh seeds (${{ matrix.suite }})
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        include:
          # Every suite at its full size, and then larger samples of four.
          - {suite: all, filter: _sampled}
          - {suite: audit, filter: nothing_comes_from_nowhere, cases: 200000}
          - {suite: sequences, filter: "sim::sequences::", cases: 2000}
          - {suite: reference, filter: "study::reference::", cases: 40}
          - {suite: mutations, filter: "scenario::input::mutations::", cases: 10000}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Install Rust
        run: |
          rustup toolchain install "$RUST" --profile minimal --no-self-update
          rustup default "$RUST"
      - uses: Swatinem/rust-cache@v2
        with:
          shared-key: sampled
          save-if: false
      - name: Run the suite
        env:
          FILTER: ${{ matrix.filter }}
          CASES: ${{ matrix.cases }}
        run: |
          # Each run has its own million seeds, so a repeated job draws the same cases.
          settings=(HADR_FULL=1 "HADR_SEED=$((GITHUB_RUN_NUMBER * 1000000))" ${CASES:+"HADR_CASES=$CASES"})
          mkdir -p target/tmp
          echo "${settings[*]} cargo test --test main $FILTER -- --include-ignored" | tee target/tmp/tests.log
          env "${settings[@]}" cargo test --locked --test main "$FILTER" -- --include-ignored 2>&1 |
            tee -a target/tmp/tests.log
      - name: Keep the failing cases
        if: ${{ !success() }}
        uses: actions/upload-artifact@v6
        with:
          name: failing-cases-${{ matrix.suite }}-${{ github.run_attempt }}
          path: target/tmp
          retention-days: 30
