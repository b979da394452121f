# shellcheck shell=bash
# shared_builds.sh - gives a check or a benchmark an empty folder, $WORK, a cache of downloads, and
# the builds that several of them share.
#
# A check exits with 0 if it passes, and with 77 if it is skipped.  Another check runs beside it, so
# it writes only to $WORK and to folders that no other check uses.  The functions need_… below make
# a shared build once in a run, and .ci/release fails if a check changes it afterwards.
# A line such as `# minutes: 20` in a check's opening comment lets the longest start first.
source "$(dirname "${BASH_SOURCE[0]}")/../../tools/common.sh"
source tools/testing/builds.sh

CACHE=${WAVETANK_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/wavetank}
WORK=$ROOT/build-results/$(basename "$(dirname "$SCRIPT")")/$(basename "$SCRIPT")
rm -rf --one-file-system "$WORK"
SHARED=$ROOT/build-results/shared
PACKAGES=$SHARED/packages
RUN=${WAVETANK_RUN:-$$:$(date +%s)} # a script that is started by hand is a run of its own
mkdir -p "$CACHE" "$WORK" "$SHARED"
export CFLAGS=-g0 # debug information costs compile time and changes no code

skip() {
    echo "skipped: $*"
    exit 77
}

# Copies the checkout into $WORK, without its build folders.
copy_tree() {
    git ls-files -z --cached --others --exclude-standard |
        tar --null --ignore-failed-read -T - -cf - | tar -C "$WORK" -xf -
}

# cached NAME COMMAND… : calls COMMAND… $CACHE/NAME to fill that folder.  The result is kept for
# a week, so that "newest" stays true.
cached() {
    local folder=$CACHE/$1
    shift
    (
        flock 9
        if [ -z "$(find "$folder.complete" -mtime -7 2>/dev/null)" ]; then
            say "Preparing $folder"
            rm -rf --one-file-system "$folder" "$folder.complete"
            "$@" "$folder"
            touch "$folder.complete"
        fi
    ) 9>"$folder.lock"
}

# once NAME COMMAND… : runs the command, unless a check of this run has done so.  A second check
# waits for the first.  A lock alone would not do, because building again replaces files that the
# first check is using: tools/engines, for example, deletes MicroRaft's jars.
once() {
    local stamp=$SHARED/$1.built
    shift
    (
        flock 9
        if [ "$(cat "$stamp" 2>/dev/null)" != "$RUN" ]; then
            rm -f "$stamp"
            "$@"
            echo "$RUN" >"$stamp"
        fi
    ) 9>"$stamp.lock"
}

# tools/package builds the program and its WebAssembly.
build_release() {
    unset CFLAGS # the manual's figures are measured with this folder
    rm -rf "$PACKAGES" "$SHARED/unpacked"
    mkdir "$PACKAGES"
    WAVETANK_RELEASE_BUILD=build-release tools/package | tee "$SHARED/package.log"
    grep '^out/packages/' "$SHARED/package.log" | xargs cp -t "$PACKAGES"
    dpkg-deb -x "$PACKAGES"/*.deb "$SHARED/unpacked"
    compile build-release libraries bench/{false_breaches,wavetank-bench} \
        tests/{print_claims,text_widths,picture_moments,slide_rows,story_files} \
        tests/engines/styles/styled_{plugin,program}.so tests/engines/own_files/own_files.so
}

# Sets $WAVETANK to the release build.  build-release also has the helpers that are named above.
# $PACKAGES has its .deb and the source archive, and $SHARED/unpacked has the files of the .deb.
need_release() {
    once build-release build_release
    export WAVETANK=$ROOT/build-release/wavetank
}

# The same, unless $WAVETANK already names a program.
need_program() {
    [ -n "${WAVETANK-}" ] || need_release
    WAVETANK=$(realpath "$WAVETANK")
    export WAVETANK
}

# need_engines NAME… : builds these adapters in build/engines/.
need_engines() {
    local name
    for name; do once "engine-$name" tools/engines "$name"; done
}

# These two folders are those of tools/test, so nothing is compiled after .ci/run.
build_for_tests() {
    need "${REQUIRED_PACKAGES[@]}" "${TEST_PACKAGES[@]}" "${DRAW_PACKAGES[@]}" "${PAGE_PACKAGES[@]}"
    build_tests "$@"
    [ "$1" != build-test ] || build_webassembly build-test
}
need_test_build() {
    need_python_packages
    CFLAGS='' once build-test build_for_tests build-test "${PLAIN_TEST_OPTIONS[@]}"
}
need_sanitizer_build() {
    need_python_packages
    CFLAGS='' with_sanitizers once build-sanitize build_for_tests build-sanitize
}

unpack_source_archive() { # FOLDER
    need_release
    mkdir "$1"
    tar -xzf "$PACKAGES"/*.tar.gz -C "$1" --strip-components=1
}

# run_pytest ARGUMENT… : runs Python tests against $WAVETANK.  A skipped case fails.
run_pytest() {
    need_python_packages
    WAVETANK_NO_SKIPS=1 python3 -m pytest --verbose --tb=short --durations=10 -m '' "$@"
}

# test_in FOLDER OPTION… : runs Meson's tests of a shared build, and keeps their logs in $WORK.
test_in() {
    mkdir -p "$WORK/meson-logs"
    meson test -C "$1" --no-rebuild --print-errorlogs --logbase "$WORK/meson-logs/testlog" "${@:2}"
}

# What the adapters of all six libraries need.
need_toolchains() {
    local tool
    for tool in go cargo javac mvn; do
        command -v $tool >/dev/null || skip "$tool is not installed, and Debian's is too old"
    done
    need libraft-dev
}

# Vim, and the tokenizer of VS Code.
need_editors() {
    command -v vim >/dev/null || need vim
    command -v npm >/dev/null || need npm
    cached textmate again npm install --silent vscode-textmate@9.4.1 vscode-oniguruma@2.0.1 --prefix
    export NODE_PATH=$CACHE/textmate/node_modules
}

# What some test cases need beyond the packages of tools/test.
need_optional_parts() {
    need_toolchains
    need_editors
    need jq gdb valgrind parallel
    need_engines etcd tikv hashicorp craft microraft openraft c go goroutines rust java
}

# Installing the server's package would start a system service.
unpack_etcd() (
    mkdir "$1"
    cd "$1"
    with_apt quietly as_root apt-get update || true
    again with_apt quietly apt-get download etcd-server etcd-client
    for package in *.deb; do dpkg-deb --extract "$package" .; done
)

need_etcd_server() {
    is_debian || skip "it needs Debian's etcd"
    cached etcd unpack_etcd
    PATH=$CACHE/etcd/usr/bin:$PATH
    etcd --version
}

from_pypi() { # PACKAGE FOLDER
    python3 -m venv "$2"
    again "$2/bin/pip" install --quiet "$1"
}

# The mirror that this machine uses.
debian_mirror() {
    # shellcheck disable=SC2016 # apt expands this
    local query=(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian')
    [ -n "$("${query[@]}")" ] || with_apt quietly as_root apt-get update
    "${query[@]}" | sed -n 1p
}
