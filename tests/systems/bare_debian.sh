# shellcheck shell=bash
# bare_debian.sh - a minimal Debian in $SYSTEM, with a user called tester.
source "$(dirname "${BASH_SOURCE[0]}")/../../tools/testing/shared_builds.sh"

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
    # What is downloaded inside must trust what this machine trusts.
    install -D -m 644 /etc/ssl/certs/ca-certificates.crt "$SYSTEM/etc/ssl/host.crt"
}

# inside COMMAND : runs a shell command as root.  Mounts and processes end with it.
inside() {
    say "$1 (at $SECONDS s)"
    tests/systems/enter_system "$SYSTEM" "$CACHE/debs-$(basename "$0")" "$1"
}

# with_manual_path COMMAND : like inside, in the clone, after the manual's line that sets PATH.
with_manual_path() {
    inside "cd /srv/wavetank && $(grep '^export PATH=' docs/tutorial/install.md) && $1"
}

# The demo's first answer must name both tools, and commands that the manual has too.
follow_the_message() {
    local message=$WORK/message.log command
    ! inside 'cd /srv/wavetank && ./tools/demo' 2>&1 | tee "$message" || die "the demo needed nothing"
    grep -q 'needs GCC 16' "$message" || die "the demo does not name GCC"
    grep -q 'needs Python 3.15' "$message" || die "the demo does not name Python"
    ! grep Installing "$message" || die "the demo installs before it checks"
    while read -r -u 3 command; do
        grep -qxF "$command" docs/tutorial/install.md || die "the manual lacks $command"
        inside "cd /srv/wavetank && $command"
    done 3< <(grep '^   ' "$message")
}

# The first command of README.md in a clone, whose program an ordinary user then tries.
run_demo() {
    need git
    git clone --quiet "file://$ROOT" "$SYSTEM/srv/wavetank"
    follow_the_message
    inside 'cd /srv/wavetank && ./tools/demo' 2>&1 | tee "$WORK/demo.log"
    ! grep -i warning "$WORK/demo.log" || die "the demo shows a warning"
    [ "$(wc -l <"$WORK/demo.log")" -le 60 ] || die "the demo prints more than 60 lines"
    with_manual_path 'runuser -u tester first_steps /srv/wavetank/build/wavetank'
}
