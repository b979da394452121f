# shellcheck shell=bash
# cross_build.sh - configures the tree for another C library.  Debian's binaries of the program's
# libraries need glibc, so these are compiled from Debian's source packages.
source "$(dirname "${BASH_SOURCE[0]}")/../../tools/testing/shared_builds.sh"

download_sources() { # FOLDER
    need dpkg-dev
    mkdir -p "$1/apt/partial"
    echo "deb-src [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg]" \
        "$(debian_mirror) bookworm main" >"$1/sources.list"
    local apt=(apt-get -o "Dir::Etc::SourceList=$1/sources.list" -o Dir::Etc::SourceParts=-
        -o "Dir::State::Lists=$1/apt" -o "Dir::Cache=$1/apt")
    cd "$1" || exit
    quietly "${apt[@]}" update
    quietly "${apt[@]}" source cmark jansson libyaml ncurses pcre2 zlib
    # Debian's patches would make libedit depend on libbsd.
    quietly "${apt[@]}" source --download-only libedit
    tar -xf libedit_*.orig.tar.gz
}

build_libraries() { # TRIPLET PREFIX
    local options=(--host="$1" --prefix="$2" --disable-shared) sources=$WORK/sources
    need make cmake autoconf automake libtool
    cached library-sources download_sources
    cp -a "$CACHE/library-sources" "$sources"
    export CC=$WORK/cc AR=$WORK/ar RANLIB="$WORK/ar s" CFLAGS='-O0 -fPIC -w'
    cd "$sources"/jansson-*/ || exit
    quietly autoreconf --install
    quietly ./configure "${options[@]}"
    quietly make install
    cd "$sources"/pcre2-*/ || exit
    quietly ./configure "${options[@]}"
    quietly make install-libLTLIBRARIES install-nodist_includeHEADERS install-pkgconfigDATA
    cd "$sources"/zlib-*/ || exit
    # zlib 1.2 takes TARGET_OS_MAC for Mac OS 9, and hides fdopen unless it is a macro.
    CFLAGS="$CFLAGS -Dfdopen=fdopen" quietly ./configure --prefix="$2" --static
    quietly make install
    cd "$sources"/libyaml-*/ || exit
    quietly autoreconf --install
    quietly ./configure "${options[@]}"
    quietly make -C src install
    quietly make -C include install
    quietly make install-pkgconfigDATA
    cd "$sources"/cmark-*/ || exit
    quietly cmake -S . -B build -DCMAKE_SYSTEM_NAME=Generic -DCMAKE_AR="$AR" \
        -DCMAKE_RANLIB=/bin/true -DCMAKE_INSTALL_PREFIX="$2" -DCMAKE_INSTALL_LIBDIR=lib \
        -DCMARK_SHARED=OFF -DCMARK_TESTS=OFF
    quietly make -C build install
    cd "$sources"/ncurses-*/ || exit # for libedit
    sed -i 's/defined(__APPLE__)/0/' ncurses/tinfo/lib_baudrate.c # zig has no sys/ttydev.h
    quietly ./configure --host="$1" --prefix="$2" --with-build-cc=gcc --enable-overwrite \
        --without-{ada,cxx,debug,manpages,progs,tests} --with-terminfo-dirs=/lib/terminfo
    quietly make -C include install
    quietly make -C ncurses install
    cd "$sources"/libedit-*/ || exit
    # musl's wide characters are Unicode, but only glibc's headers say so to gcc.
    CPPFLAGS="-I$2/include -D__STDC_ISO_10646__=201103L" LDFLAGS="-L$2/lib" \
        quietly ./configure "${options[@]}" --disable-examples
    quietly make install
    sed -i 's/-ledit/& -lncurses/' "$2/lib/pkgconfig/libedit.pc" # it is static
}

# define_tool NAME COMMAND… : writes $WORK/NAME, which runs the command.
define_tool() {
    printf '#!/bin/bash\nexec %s"$@"\n' "$(printf '%q ' "${@:2}")" >"$WORK/$1"
    chmod +x "$WORK/$1"
}

# configure_cross TRIPLET SYSTEM : sets up $WORK/build with the tools cc and ar.
configure_cross() {
    need "${REQUIRED_PACKAGES[@]}"
    cached "libraries-$1" build_libraries "$1"
    cat >"$WORK/cross.ini" <<INI
[binaries]
c = '$WORK/cc'
ar = '$WORK/ar'
pkgconfig = 'pkg-config'
[properties]
pkg_config_libdir = '$CACHE/libraries-$1/lib/pkgconfig'
[host_machine]
system = '$2'
cpu_family = '${1%%-*}'
cpu = '${1%%-*}'
endian = 'little'
INI
    # zig leaves a file in the current folder when Meson probes it.
    (cd "$WORK" && configure build "$ROOT" --cross-file cross.ini --buildtype=plain -Dwerror=true)
}
