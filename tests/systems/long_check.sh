# shellcheck shell=bash
# long_check.sh - gives a script of tests/long/ an empty folder, $WORK, and a cache of downloads.
source "$(dirname "${BASH_SOURCE[0]}")/../../tools/common.sh"

CACHE=${WAVETANK_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/wavetank}
WORK=$ROOT/build-long/$(basename "$0")
rm -rf --one-file-system "$WORK"
mkdir -p "$CACHE" "$WORK"
export CFLAGS=-g0 # debug information costs compile time and changes no code

skip() {
    echo "skipped: $*"
    exit 77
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

# run_pytest ARGUMENT… : runs Python tests against $WAVETANK.  A skipped case fails.
run_pytest() {
    need python3-pytest
    WAVETANK_NO_SKIPS=1 /usr/bin/python3 -m pytest --verbose --tb=short -m "long or not long" "$@"
}

# What the adapters of all six libraries need.
need_toolchains() {
    local tool
    for tool in go cargo; do
        command -v $tool >/dev/null || skip "$tool is not installed, and Debian's is too old"
    done
    need libraft-dev
    command -v javac >/dev/null || need default-jdk-headless
    command -v mvn >/dev/null || need maven
}

# Vim, and the tokenizer of VS Code.
need_editors() {
    command -v vim >/dev/null || need vim
    command -v npm >/dev/null || need npm
    cached textmate again npm install --silent vscode-textmate@9.4.0 vscode-oniguruma@2.0.1 --prefix
    export NODE_PATH=$CACHE/textmate/node_modules
}

from_pypi() { # PACKAGE FOLDER
    need python3-venv
    python3 -m venv "$2"
    again "$2/bin/pip" install --quiet "$1"
}

# The mirror that this machine uses.
debian_mirror() {
    # shellcheck disable=SC2016 # apt expands this
    local query=(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian')
    [ -n "$("${query[@]}")" ] || quietly as_root apt-get update
    "${query[@]}" | sed -n 1p
}
