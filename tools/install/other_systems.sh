# shellcheck shell=bash
# other_systems.sh - on systems without apt, finds what is missing and prints how to install it.

# Debian's name, how to test for it, and its names for dnf, apk, pacman and brew.  "-" means that
# there is none.  A package without a row is a command that has the same name everywhere.
PACKAGE_TABLE='
ninja-build            command:ninja             ninja-build         samurai           ninja                ninja
binutils               command:ar                binutils            binutils          binutils             -
libc6-dev              header:stdio.h            glibc-devel         musl-dev          glibc                -
pkg-config             command:pkg-config        pkgconf-pkg-config  pkgconf           pkgconf              pkgconf
libjansson-dev         library:jansson           jansson-devel       jansson-dev       jansson              jansson
libcmark-dev           library:libcmark          cmark-devel         cmark-dev         cmark                cmark
libedit-dev            library:libedit           libedit-devel       libedit-dev       libedit              libedit
libpcre2-dev           library:libpcre2-8        pcre2-devel         pcre2-dev         pcre2                pcre2
libyaml-dev            library:yaml-0.1          libyaml-devel       yaml-dev          libyaml              libyaml
zlib1g-dev             library:zlib              zlib-devel          zlib-dev          zlib                 zlib
check                  library:check             check-devel         check-dev         check                check
libraft-dev            library:raft              raft-devel          raft-dev          raft                 -
g++                    command:c++               gcc-c++             g++               gcc                  gcc
perl                   command:prove             perl-Test-Harness   perl-utils        perl                 perl
junit4                 file:/usr/share/java/junit4.jar -             -                 -                    -
clang-22               command:clang             clang               clang             clang                llvm
lld-22                 command:ld.lld            lld                 lld               lld                  lld
clang-format-22        command:clang-format      clang-tools-extra   clang-extra-tools clang                clang-format
clang-tidy-22          command:clang-tidy        clang-tools-extra   clang-extra-tools clang                llvm
libclang-rt-22-dev     command:clang             compiler-rt         compiler-rt       compiler-rt          -
wasi-libc              file:/usr/lib/wasm32-wasi -                   -                 -                    -
libclang-rt-22-dev-wasm32 file:/usr/lib/wasm32-wasi -                -                 -                    -
librsvg2-bin           command:rsvg-convert      librsvg2-tools      rsvg-convert      librsvg              librsvg
default-jre-headless   command:java              java-headless       java-jre-headless jre-openjdk-headless openjdk
fontconfig             command:fc-list           fontconfig          fontconfig        fontconfig           fontconfig
fonts-dejavu-core      font:DejaVu               dejavu-fonts-all    font-dejavu       ttf-dejavu           font-dejavu
nodejs                 command:node              nodejs              nodejs            nodejs               node
tmux                   command:tmux              tmux                tmux              tmux                 tmux
'
INSTALL_COMMANDS=('dnf install' 'apk add' 'pacman -S --needed' 'brew install')

# package_field PACKAGE COLUMN : column 0 is the test, and 1 to 4 follow INSTALL_COMMANDS.
package_field() {
    local name rest fields=("command:$1" "$1" "$1" "$1" "$1")
    while read -r name rest; do
        [ "$name" != "$1" ] || read -ra fields <<<"$rest"
    done <<<"$PACKAGE_TABLE"
    echo "${fields[$2]}"
}

is_present() { # KIND:NAME
    local name=${1#*:} compiler=${CC:-$(command -v cc || command -v gcc || echo clang)}
    case ${1%%:*} in
    command) command -v "$name" ;;
    header) [ -f "/usr/include/$name" ] || $compiler -E -x c - <<<"#include <$name>" ;;
    library) pkg-config --exists "$name" ;;
    font) fc-list | grep "$name" ;;
    file) [ -e "$name" ] ;;
    esac >/dev/null 2>&1
}

print_install_line() { # COLUMN PACKAGE…
    local column=$1 package name names='' unpackaged=''
    shift
    for package in "$@"; do
        name=$(package_field "$package" "$column")
        if [ "$name" = - ]; then unpackaged+=" $package"; else names+=" $name"; fi
    done
    [ -z "$names" ] || echo "   ${INSTALL_COMMANDS[column - 1]}$names"
    [ -z "$unpackaged" ] || echo "   # and by other means, what Debian calls:$unpackaged"
}

# name_missing PACKAGE… : prints the line for this system's package manager, or all four lines if
# it has none of them.  Ends the script if the program cannot be built.
name_missing() {
    local package column columns='' missing=()
    for package in "$@"; do
        is_present "$(package_field "$package" 0)" || missing+=("$package")
    done
    [ ${#missing[@]} -gt 0 ] || return 0
    for column in 4 3 2 1; do
        if command -v "${INSTALL_COMMANDS[column - 1]%% *}" >/dev/null; then columns=$column; fi
    done
    say "Some packages are missing. Install them with:"
    for column in ${columns:-1 2 3 4}; do print_install_line "$column" "${missing[@]}"; done
    for package in "${missing[@]}"; do
        case " ${REQUIRED_PACKAGES[*]} " in *" $package "*) die "cannot build without them" ;; esac
    done
    echo "Continuing without them."
}
