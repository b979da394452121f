# A nightly search as a GitHub Actions matrix.  It expects Wavetank as the submodule wavetank/.
name: fuzz
"on":
  schedule:
    - cron: "0 2 * * *"
  workflow_dispatch:

env:
  BUILD: |
    sudo apt-get update
    sudo apt-get install -y meson pkg-config libjansson-dev libpcre2-dev zlib1g-dev
    meson setup build wavetank
    ninja -C build wavetank

jobs:
  shard:
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v4
        with:
          submodules: true
      - run: sh -ec "$BUILD"
      # Each night gets a million new seeds.  Findings (exit code 1) fail the merge, not the shard.
      # A cancellation signals only the shell, which passes it on.  The step's time limit is below
      # the job's, so that the upload always runs.
      - name: Search
        timeout-minutes: 330
        run: |
          build/wavetank fuzz --found shard \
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
    if: always()
    steps:
      - uses: actions/checkout@v4
        with:
          submodules: true
      - run: sh -ec "$BUILD"
      - uses: actions/download-artifact@v4
        with:
          pattern: shard-*
          path: shards
      - name: Merge
        run: build/wavetank fuzz --merge shards --found found
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: found
          path: found
          if-no-files-found: ignore
          overwrite: true
