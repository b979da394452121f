# shellcheck shell=bash
# searches.sh - the searches for false findings.  A check makes a few of their runs, always from
# seed 1.  A soak makes all of them, with other seeds on each commit.  Findings stay in $WORK: fix
# each, or store it in sim/engines/*/found if it is a bug of that library.
source "$(dirname "${BASH_SOURCE[0]}")/../../tools/testing/shared_builds.sh"

as_check() { export FIRST_SEED=1 PERCENT_OF_RUNS=$1; }

# Each commit has ten million seeds of its own.
as_soak() {
    export FIRST_SEED=${FIRST_SEED:-$((0x$(git rev-parse HEAD | cut -c1-6) * 10000000 + 1))}
    export PERCENT_OF_RUNS=100 WAVETANK_FIGURES=$WORK/figures
    say "The seeds begin at $FIRST_SEED. To repeat them on another commit, set FIRST_SEED"
    echo "To publish the result: bench/manual_figures.py ${WAVETANK_FIGURES#"$ROOT"/}"
}

share_of() { echo $(($1 * PERCENT_OF_RUNS / 100)); }

false_breaches() { # RUNS [ENGINE]
    bench/search_targets.py breaches "$(share_of "$1")" "${@:2}"
}

# A search that fails does not keep the later ones from running.
search_false_findings() {
    local style engine code=0
    need_toolchains
    need time
    need_release
    need_engines etcd tikv hashicorp craft microraft openraft
    export FINDINGS=$WORK

    say "No broken rule of Figure 2"
    false_breaches 20000 || code=1
    for style in {1..40}; do
        STYLE=$style false_breaches 500 build-release/tests/engines/styles/styled_plugin.so ||
            code=1
    done
    for engine in etcd hashicorp rust/release/tikv; do
        false_breaches 1000 "build/engines/$engine" || code=1
    done
    say "No other cause in the libraries"
    bench/search_targets.py documented || code=1
    say "No cause in libraries with their own files"
    bench/search_targets.py files "$(share_of 300)" || code=1
    say "The correct core"
    bench/search_targets.py clean "${RUNS:-$(share_of 10000000)}" || code=1
    return $code
}

search_false_races() {
    command -v go >/dev/null || skip "Go is not installed"
    need_release
    python3 -B bench/library_bugs/races.py --work "$WORK" --first-seed "$FIRST_SEED" \
        --runs "${RUNS:-$(share_of 20000)}" false
}
