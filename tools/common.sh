# common.sh - what the scripts share: where the tree is, saying what is done, and packages.
# Sourced by the scripts of this folder; each can be run from anywhere.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
SCRIPT=$(cd "$(dirname "$0")" && pwd)/${0##*/}
cd "$ROOT"
export DEBIAN_FRONTEND=noninteractive
export PATH=/usr/lib/llvm-22/bin:$PATH # Debian's default clang is too old for C23
export PATH=$ROOT/build-toolchain/bin:$PATH # from tools/toolchain

LIBRARY_PACKAGES=(libcmark-dev libedit-dev libjansson-dev libpcre2-dev libyaml-dev zlib1g-dev)
REQUIRED_PACKAGES=(meson ninja-build binutils libc6-dev pkg-config "${LIBRARY_PACKAGES[@]}")
TEST_PACKAGES=(check g++ gdb git junit4 make perl tmux)
PAGE_PACKAGES=(clang-22 lld-22 wasi-libc libclang-rt-22-dev-wasm32)
DRAW_PACKAGES=(librsvg2-bin plantuml default-jre-headless fontconfig fonts-dejavu-core)
LINT_PACKAGES=(git clang-format-22 clang-tidy-22 shellcheck check libraft-dev "${LIBRARY_PACKAGES[@]}")

# The comment at the head of a script is its help.
case " $* " in *' --help '* | *' -h '*)
    sed -n '2,/^source/s/^# \{0,1\}//p' "$SCRIPT"
    exit 0
    ;;
esac

say() { printf '\n== %s\n' "$*"; }
die() { printf '%s: %s\n' "$(basename "$0")" "$*" >&2; exit 4; }

# unknown WORD : ends a script that was asked for what it does not know; without a WORD nothing is.
unknown() {
    [ $# -gt 0 ] || return 0
    printf "%s: there is no option '%s'\n          = see: %s --help\n" \
        "$(basename "$0")" "$1" "${SCRIPT#"$ROOT"/}" >&2
    exit 2
}

[ -w . ] || die "this user may not write into $ROOT, where it builds"

as_root() {
    if [ "$(id -u)" -eq 0 ]; then
        "$@"
    elif command -v sudo >/dev/null; then
        sudo --preserve-env=DEBIAN_FRONTEND "$@"
    else
        die "to install packages, run this as root, or install sudo"
    fi
}

again() { # up to three times: mirrors fail now and then
    local try
    for try in 1 2 3; do
        if "$@"; then return 0; fi
        [ "$try" -lt 3 ] && sleep $((try * 5))
    done
    return 1
}

# A name without an architecture means this machine's: multiarch may have others of it too.
installed() {
    local arch
    arch=$(dpkg --print-architecture)
    case $1 in *:*) arch=${1##*:} ;; esac
    dpkg-query -W -f '${db:Status-Status} ${Architecture}\n' "$1" 2>/dev/null |
        grep -qxE "installed ($arch|all)"
}

is_debian() { command -v dpkg-query >/dev/null && command -v apt-get >/dev/null; }

# version COMMAND… : the first version number that the command prints, or nothing.
version() { "$@" 2>/dev/null | grep -oE '[0-9]+(\.[0-9]+)+' | head -n 1 || true; }

is_older() { [ "$(printf '%s\n' "$1" "$2" | sort -V | head -n 1)" != "$2" ]; } # VERSION WANTED

# compiler_fault COMMAND : prints why this compiler cannot build Wavetank, or nothing if it can.
# shellcheck disable=SC2086 # COMMAND and CFLAGS may have several words
compiler_fault() {
    local name=GCC wanted=16 found folders
    found=$(version $1 --version)
    case $($1 --version 2>/dev/null) in *clang*) name=clang wanted=22 ;; esac
    if [ -z "$found" ]; then
        echo "there is no $1"
    elif is_older "$found" $wanted; then
        echo "$1 is $name $found"
    elif [ -d /usr/include ] && folders=$($1 ${CFLAGS-} -E -v -x c /dev/null 2>&1) &&
        [[ $folders != *' /usr/include'* ]]; then
        echo "$1 does not see the system's headers in /usr/include"
    fi
}

python_fault() { # PROGRAM, like compiler_fault
    local found
    found=$(version "$1" --version)
    if [ -z "$found" ]; then
        echo "there is no $1"
    elif is_older "$found" 3.15; then
        echo "$1 is $found"
    fi
}

# is_outdated FOLDER : whether Meson remembers a compiler or a Python for this build folder that is
# too old, gone, or replaced by another version.  Meson 1.0 tells them only in its log.
is_outdated() {
    local log=$1/meson-logs/meson-log.txt compiler found python
    [ -f "$log" ] || return 1
    read -r found compiler < <(
        sed -nE 's/^C compiler for the host machine: (.*) \([a-z]+ ([0-9.]+) ".*/\2 \1/p' "$log")
    python=$(sed -nE 's/^Program python3 found: YES [^(]*\((.*)\)$/\1/p' "$log" | head -n 1)
    # shellcheck disable=SC2086 # it may have several words
    [ "$(version $compiler --version)" != "$found" ] ||
        [ -n "$(compiler_fault "$compiler")$(python_fault "${python:-python3}")" ]
}

# check_toolchain FOLDER : ends the script with one message, unless a compiler and Python are there
# to build in this folder.  A folder that is in order keeps its compiler, whatever `cc` is.
check_toolchain() {
    local compiler='' python usual
    usual=$(command -v cc || command -v gcc || command -v clang || echo cc)
    if [ ! -f "$1/build.ninja" ] || is_outdated "$1"; then
        compiler=$(compiler_fault "${CC:-$usual}")
    fi
    python=$(python_fault python3)
    [ -n "$compiler$python" ] || return 0
    {
        [ -z "$compiler" ] || echo "Wavetank needs GCC 16 or clang 22, but $compiler."
        [ -z "$python" ] || echo "Wavetank needs Python 3.15, but $python."
        if [ -z "$python$(compiler_fault "$usual")" ]; then
            printf '%s\n' "$usual will do, so run this:" "   unset CC"
        else
            echo "On Linux with glibc, get GCC and Python from conda-forge by running this in $ROOT:"
            [ -z "$compiler" ] || [ -z "${CC-}" ] || echo "   unset CC"
            echo "   ./tools/toolchain"
        fi
    } >&2
    die "nothing was installed or built; see docs/tutorial/install.md"
}

# with_apt COMMAND… : runs the command when no other script is using apt.  apt's own lock would end
# a second `apt-get update` instead of making it wait.
with_apt() { (flock 9 && "$@" 9<&-) 9<"$(command -v apt-get)"; }

# Installs those of the packages that are missing; nothing is done when none is.
need() {
    local missing=() package
    if ! is_debian; then
        source "$ROOT/tools/install/other_systems.sh"
        name_missing "$@"
        return
    fi
    for package in "$@"; do
        installed "$package" || missing+=("$package")
    done
    [ ${#missing[@]} -gt 0 ] || return 0
    say "Installing ${missing[*]}"
    # One list that its mirror lacks is no reason to stop: the others may have it all.
    # Asks for a password, or explains, while the output is still visible.
    as_root true || die "could not become root to install ${missing[*]}"
    again with_apt quietly as_root apt-get update -q ||
        say "Not every list could be fetched; trying all the same"
    again with_apt quietly as_root apt-get install -q -y --no-install-recommends \
        -o DPkg::Lock::Timeout=600 "${missing[@]}" || die "could not install ${missing[*]}"
    touch -c "$ROOT/meson.build" # existing build folders look for their dependencies again
}

# need_if_possible PACKAGE… : like need, but it fails only if the program cannot be built.
need_if_possible() {
    local package
    if (need "$@"); then return; fi
    need "${REQUIRED_PACKAGES[@]}"
    # apt installs nothing if one package is unavailable.
    if [ "$(id -u)" -eq 0 ] || sudo -n true 2>/dev/null; then
        for package in "$@"; do (need "$package") || true; done
    fi
    echo "Continuing without: $(missing_packages "$@")"
}

# need_environment FOLDER REQUIREMENTS : installs these packages of Python into a virtual
# environment, unless it has them, and puts that first in PATH.
need_environment() {
    (flock 9 && install_environment "$@" 9<&-) 9<"$ROOT/tools/common.sh" || return
    export PATH=$ROOT/$1/bin:$PATH
}

install_environment() { # FOLDER REQUIREMENTS
    if cmp -s "$2" "$1/requirements.txt" && [ -z "$(python_fault "$1/bin/python3")" ]; then return; fi
    say "Installing $2 into $1"
    python3 -m venv --clear "$1" || return
    again "$1/bin/pip" install -q --disable-pip-version-check -r "$2" || return
    cp "$2" "$1/"
    touch -c "$ROOT/meson.build" # existing build folders look for pytest again
}

need_python_packages() { need_environment build-python tests/requirements.txt; }

# missing_packages PACKAGE… : prints those that are not installed, in one line.
missing_packages() {
    local package missing=''
    source "$ROOT/tools/install/other_systems.sh"
    for package in "$@"; do
        if is_debian; then installed "$package"; else is_present "$(package_field "$package" 0)"; fi ||
            missing+=" $package"
    done
    echo "${missing# }"
}

# quietly COMMAND… : shows the command's output only if it fails.
quietly() {
    local output
    output=$("$@" 2>&1) || { printf '%s\n' "$output" >&2; return 1; }
}

# compile FOLDER TARGET… : runs ninja with one line of progress.  Warnings and errors are shown.
compile() {
    local line percent shown=0 newline=
    NINJA_STATUS='[%p] ' ninja -C "$@" | {
        while IFS= read -r line; do
            case $line in
            '['???'%] '*)
                percent=$((${line:1:3} / 10 * 10))
                [ $percent -eq $shown ] || { printf ' %d%%' $percent; newline=$'\n'; }
                shown=$percent
                ;;
            'ninja: Entering directory'*) ;;
            *) printf '%s%s\n' "$newline" "$line"; newline= ;;
            esac
        done
        printf '%s' "$newline"
    }
}

# configure_product : calls configure for build/.  tools/demo and a plain tools/test share that
# folder, so the second of them compiles no file of the product again.  A new folder gets the levels
# of optimization that build fastest (tools/install/compiler), and an existing one keeps its own.
configure_product() {
    if [ -f build/build.ninja ]; then
        configure build
    else
        CFLAGS="-g1 -DWAVETANK_OPTIMIZE_HOT_CODE ${CFLAGS-}" configure build -Doptimization=g
    fi
}

# configure_release FOLDER : calls configure for the build that is packaged and measured.
configure_release() {
    configure "$1" --buildtype=release --prefix=/usr --libdir=lib
}

# configure_tests FOLDER OPTION… : calls configure for a build that runs the tests.  Line
# numbers are enough for a backtrace, and compile much faster than full debug information.  Meson
# reads CFLAGS only when it creates the folder.
configure_tests() {
    CFLAGS="-g1 ${CFLAGS-}" configure "$@" -Ddebug=false
}

# with_sanitizers COMMAND… : calls a command that ends with Meson's options, and adds those for ASan
# and UBSan.  What the sanitizers find is a failure in all later commands too.
#
# Undefined behavior ends in a trap, whose stack ASan prints.  UBSan's own messages need 14 MB of
# tables, which more than double the start of each of thousands of processes.  -Og halves the time
# of the build.  With sanitizers, gcc warns of things that are not so.
#
# Neither of the two notices a variable without a value, so those get a pattern instead of the
# zeros that they often happen to have.
with_sanitizers() {
    export ASAN_OPTIONS=detect_leaks=1:abort_on_error=0:exitcode=99:handle_sigill=1:handle_sigtrap=1
    export UBSAN_OPTIONS=halt_on_error=1:print_stacktrace=1:exitcode=99
    CFLAGS="-fsanitize-trap=undefined -ftrivial-auto-var-init=pattern ${CFLAGS-}" "$@" \
        -Dwerror=false -Db_sanitize=address,undefined -Db_lundef=false -Doptimization=g
}

# renew FOLDER : empties a build folder and configures it with today's compiler and Python.  It keeps
# its options, and what tools/engines has built.
renew() {
    local folder=$1 flags code=0
    say "Renewing $folder/, whose compiler or Python is too old, gone or replaced"
    # Of the options, --wipe forgets only those that came from the environment.
    flags=$(python3 -c '
import json, shlex, sys
print(shlex.join(next(x["value"] for x in json.load(sys.stdin) if x["name"] == "c_args")))
' <"$folder/meson-info/intro-buildoptions.json")
    [ ! -d "$folder/engines" ] || mv "$folder/engines" "$folder-engines"
    CFLAGS=$flags quietly meson setup --wipe "$folder" || code=$?
    [ ! -d "$folder-engines" ] || mv "$folder-engines" "$folder/engines"
    return $code
}

# configure FOLDER [--cross-file FILE] OPTION… : makes a build folder, or takes the one that
# is there, whose machine cannot change.
configure() {
    local folder=$1
    shift
    if [ -f "$folder/build.ninja" ]; then
        if [ "${1-}" = --cross-file ]; then
            shift 2
        elif is_outdated "$folder"; then
            renew "$folder" || return
        fi
        quietly meson configure "$folder" "$@"
    else
        meson setup "$folder" "$@" >"$folder.log" 2>&1 || { cat "$folder.log"; return 1; }
        mv "$folder.log" "$folder/setup.log"
    fi
}
