# shellcheck shell=bash
# bare_debian.sh - a minimal Debian in $SYSTEM, with GCC 16, Python 3.15 and a user called tester.
source "$(dirname "${BASH_SOURCE[0]}")/../../tools/testing/shared_builds.sh"

SYSTEM=$WORK/system

bootstrap() { # RELEASE FOLDER
    need debootstrap debian-archive-keyring
    quietly unshare --mount debootstrap --variant=minbase "$1" "$2" "$(debian_mirror)"
    rm -f "$2"/var/cache/apt/archives/*.deb
    echo force-unsafe-io >"$2/etc/dpkg/dpkg.cfg.d/no-fsync"
    chroot "$2" useradd --create-home tester
}

# Debian has neither of the two, so they come from conda-forge, whose folders cannot move.
add_gcc_and_python() {
    local prefix=$CACHE/gcc-and-python multiarch name
    command -v micromamba >/dev/null || skip "micromamba is not installed"
    cached "${prefix##*/}" micromamba create --quiet --yes --channel conda-forge \
        gcc=16 gxx=16 python=3.15 --prefix
    mkdir -p "$SYSTEM$CACHE" "$SYSTEM/etc/ssl"
    cp -a "$prefix" "$SYSTEM$CACHE/"
    chmod -R a+rX "$SYSTEM/$(cut -d/ -f2 <<<"$CACHE")"
    ln -s "$prefix/bin/python3" "$SYSTEM/usr/local/bin/"
    # This gcc brings its own C library.  The other libraries were built for the system's.
    multiarch=$(dpkg-architecture -qDEB_HOST_MULTIARCH)
    for name in cc gcc c++ g++; do
        printf '#!/bin/sh\nexec %s --sysroot=/ -B%s -idirafter %s -Wl,-rpath-link,%s "$@"\n' \
            "$prefix/bin/$name" "/usr/lib/$multiarch" "/usr/include/$multiarch" "/usr/lib/$multiarch" |
            install /dev/stdin "$SYSTEM/usr/local/bin/$name"
    done
    # pip must trust what this machine trusts.
    cp /etc/ssl/certs/ca-certificates.crt "$SYSTEM/etc/ssl/host.crt"
    printf '[global]\ncert = /etc/ssl/host.crt\n' >"$SYSTEM/etc/pip.conf"
}

new_system() { # RELEASE
    unshare --mount true 2>/dev/null || skip "a chroot with its own mounts needs root"
    cached "$1" bootstrap "$1"
    cp -a "$CACHE/$1" "$SYSTEM"
    cp /etc/hosts /etc/resolv.conf "$SYSTEM/etc/"
    cp tests/systems/first_steps "$SYSTEM/usr/local/bin/"
    need dpkg-dev
    add_gcc_and_python
}

# inside COMMAND : runs a shell command as root.  Mounts and processes end with it.
inside() {
    say "$1 (at $SECONDS s)"
    tests/systems/enter_system "$SYSTEM" "$CACHE/debs-$(basename "$0")" "$1"
}

# The first command of README.md in a clone, whose program an ordinary user then tries.
run_demo() {
    need git
    git clone --quiet "file://$ROOT" "$SYSTEM/srv/wavetank"
    inside 'cd /srv/wavetank && ./tools/demo' 2>&1 | tee "$WORK/demo.log"
    ! grep -i warning "$WORK/demo.log" || die "the demo shows a warning"
    [ "$(wc -l <"$WORK/demo.log")" -le 60 ] || die "the demo prints more than 60 lines"
    inside 'su tester -c "first_steps /srv/wavetank/build/wavetank"'
}

# The README's second command.
run_tests() {
    local option=
    [ -z "${WAVETANK_LONG_SANITIZERS-}" ] || option=--all
    inside "cd /srv/wavetank && ./tools/test $option"
}
