# shellcheck shell=bash
# bare_debian.sh - a minimal Debian in $SYSTEM, with an ordinary user called tester.
source "$(dirname "${BASH_SOURCE[0]}")/long_check.sh"

SYSTEM=$WORK/system

bootstrap() { # RELEASE FOLDER
    need debootstrap debian-archive-keyring
    quietly unshare --mount debootstrap --variant=minbase "$1" "$2" "$(debian_mirror)"
    rm -f "$2"/var/cache/apt/archives/*.deb
    echo force-unsafe-io >"$2/etc/dpkg/dpkg.cfg.d/no-fsync"
    chroot "$2" useradd --create-home tester
}

new_system() { # RELEASE
    unshare --mount true 2>/dev/null || skip "a chroot with its own mounts needs root"
    cached "$1" bootstrap "$1"
    cp -a "$CACHE/$1" "$SYSTEM"
    cp /etc/hosts /etc/resolv.conf "$SYSTEM/etc/"
    cp tests/systems/first_steps "$SYSTEM/usr/local/bin/"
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
