# shellcheck shell=bash
# builds.sh - prepares what the test cases run on, for tools/test and .ci/release alike.
# Source it after common.sh.

# The cases are too short to repay the time that more optimization adds to the build.
# shellcheck disable=SC2034 # the scripts that source this file use it
PLAIN_TEST_OPTIONS=(-Dwerror=true -Doptimization=g)
# With these options, `meson test` records what costs.py reads.
# shellcheck disable=SC2034
TIMED=(--wrapper "'$ROOT/tools/testing/timed'")

# The package alone: its parser needs none of those that it depends on.
fetch_mermaid() {
    local version folder=build-mermaid
    version=$(node -p 'require("./tests/mermaid/package.json").dependencies.mermaid') &&
        mkdir -p "$folder" && npm pack --silent --pack-destination "$folder" "mermaid@$version" &&
        tar -xzf "$folder/mermaid-$version.tgz" -C "$folder" && return
    echo "It could not be fetched: the test with its parser is left out"
}

build_tests() { # FOLDER OPTION…
    if [ "$1" = build ]; then configure_product; else configure_tests "$@"; fi || return
    compile "$1" all meson-test-prereq
}

build_webassembly() { # FOLDER
    if grep -q wavetank.wasm "$1/build.ninja"; then compile "$1" tools/wavetank/page/wavetank.wasm; fi
}
