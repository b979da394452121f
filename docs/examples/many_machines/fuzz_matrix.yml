# Tests your Raft for each change, and searches it each night in a GitHub Actions matrix.
# It expects Wavetank as the submodule third_party/wavetank, and the folder of
# `wavetank new --engine go` as engine/.  For another language, change the last three variables,
# and replace setup-go.  Wavetank's tools/toolchain installs GCC 16 and Python 3.15.
name: wavetank
"on":
  push:
  pull_request:
  schedule:
    - cron: "0 2 * * *"
  workflow_dispatch:

env:
  BUILD_WAVETANK: |
    sudo apt-get update
    sudo apt-get install -y meson ninja-build pkg-config libcmark-dev libedit-dev \
      libjansson-dev libpcre2-dev libyaml-dev zlib1g-dev
    third_party/wavetank/tools/toolchain
    toolchain=$PWD/third_party/wavetank/build-toolchain/bin
    PATH=$toolchain:$PATH
    echo "$toolchain" >>"$GITHUB_PATH"
    meson setup build third_party/wavetank
    ninja -C build wavetank
  TEST: cd engine && go test ./...
  BUILD_ENGINE: cd engine && go build -tags wavetank_library -buildmode=c-shared -o engine.so
  ENGINE: engine/engine.so

jobs:
  test:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v4
        with:
          submodules: true
      - run: sh -ec "$BUILD_WAVETANK"
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
      - name: Test
        run: WAVETANK="$PWD/build/wavetank" sh -ec "$TEST"
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: found-by-tests
          path: engine/found
          if-no-files-found: ignore
          overwrite: true

  shard:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v4
        with:
          submodules: true
      - run: sh -ec "$BUILD_WAVETANK"
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
      - run: sh -ec "$BUILD_ENGINE"
      # Each night gets a million new seeds.  Findings (exit code 1) fail the merge, not the shard.
      # A cancellation signals only the shell, which passes it on.  The step's time limit is below
      # the job's, so that the upload always runs.
      - name: Search
        timeout-minutes: 330
        run: |
          build/wavetank fuzz --engine "$ENGINE" --found shard \
            --seeds ${{ github.run_number }}000000..${{ github.run_number }}999999 \
            --shard ${{ matrix.shard }}/${{ strategy.job-total }} &
          trap 'kill $!; wait $!; exit 130' INT TERM
          wait $! || test $? = 1
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: shard-${{ matrix.shard }}
          path: shard
          overwrite: true

  merge:
    runs-on: ubuntu-24.04
    needs: shard
    if: always() && needs.shard.result != 'skipped'
    steps:
      - uses: actions/checkout@v4
        with:
          submodules: true
      - run: sh -ec "$BUILD_WAVETANK"
      - uses: actions/download-artifact@v4
        with:
          pattern: shard-*
          path: shards
      - name: Merge
        run: |
          build/wavetank fuzz --merge shards --found found
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: found
          path: found
          if-no-files-found: ignore
          overwrite: true
