"""The core on its own, as others build it: raft/product is set up, installed and linked to, with
nothing of the simulator in sight."""
import os
import re
import shutil
import subprocess
import tempfile

import pytest
from harness import ROOT

PRODUCT = os.path.join(ROOT, "raft/product")
# What the core may need of the C library: memory, and to stop when a rule is broken.
NEEDED = {"abort", "free", "malloc", "calloc", "realloc", "memcpy", "memmove", "memset", "memcmp",
          "__assert_fail", "__stack_chk_fail", "__popcountdi2"}


def run(*command, env=None):
    """Builds as others do: what this tree's own build was told is no concern of theirs."""
    plain = {k: v for k, v in os.environ.items() if k not in ("CFLAGS", "LDFLAGS", "DESTDIR")}
    done = subprocess.run(command, capture_output=True, text=True, check=False,
                          env={**plain, **(env or {})})
    return done.returncode, done.stdout + done.stderr


class Product:
    """raft/product, built and installed in a folder."""

    def __init__(self, folder, *options):
        if not all(shutil.which(tool) for tool in ("cc", "meson", "ninja", "pkg-config", "nm")):
            pytest.skip("a compiler, meson, ninja, pkg-config or nm is missing")
        self.build, self.prefix = os.path.join(folder, "build"), os.path.join(folder, "prefix")
        code, self.story = run("meson", "setup", self.build, PRODUCT, "--prefix", self.prefix,
                               "--libdir", "lib", "-Dbuildtype=plain", *options)
        if code == 0:
            code, out = run("meson", "install", "-C", self.build)
            self.story += out
        self.good = code == 0
        self.files = sorted(os.path.relpath(os.path.join(at, f), self.prefix)
                            for at, _, files in os.walk(self.prefix) for f in files)

    def link(self, out, *sources):
        """With what pkg-config says, and no path into this tree."""
        code, flags = run("pkg-config", "--cflags", "--libs", "wavetank-raft", env={
            "PKG_CONFIG_PATH": os.path.join(self.prefix, "lib/pkgconfig")})
        if code != 0:
            return code, flags
        return run("cc", "-std=c23", "-Wall", "-Wextra", "-Werror",
                   *(os.path.join(ROOT, source) for source in sources), "-o", out, *flags.split())


def version_of(path):
    with open(os.path.join(ROOT, path), encoding="utf-8") as f:
        return re.search(r"version: '([^']+)'", f.read()).group(1)


@pytest.fixture(scope="module")
def product():
    with tempfile.TemporaryDirectory(prefix="product-") as folder:
        yield Product(folder, "-Dplanted_bugs=false")


def symbols(product):
    """The names that the library needs, and those that it defines."""
    _, listed = run("nm", os.path.join(product.prefix, "lib/libraft.a"))
    return (set(re.findall(r"^ +U (\w+)$", listed, re.M)),
            set(re.findall(r"^[0-9a-f]+ [TDRB] (\w+)$", listed, re.M)))


def run_program(t, product, *sources):
    code, out = product.link(t.path("program"), *sources)
    assert code == 0, out
    return run(t.path("program"))


def test_its_version_is_the_trees():
    assert version_of("meson.build") == version_of("raft/product/meson.build")


@pytest.mark.slow
@pytest.mark.long
def test_it_is_built_by_itself_without_planted_bugs(product):
    assert product.good, product.story


@pytest.mark.slow
@pytest.mark.long
def test_the_build_shows_no_warning(product):
    assert "warning" not in product.story.lower(), product.story


@pytest.mark.slow
def test_library_headers_and_pkg_config_file_are_installed(product):
    assert product.files == ["include/raft/raft.h", "include/raft/session.h", "lib/libraft.a",
                             "lib/pkgconfig/wavetank-raft.pc"]


@pytest.mark.slow
def test_it_needs_memory_from_the_c_library_and_nothing_else(product):
    needed, own = symbols(product)
    assert needed - own <= NEEDED


@pytest.mark.slow
def test_every_name_of_its_own_begins_with_raft(product):
    _, own = symbols(product)
    assert own and not [name for name in own if not name.startswith("raft_")]


def test_no_bug_can_be_planted_in_it(t, product):
    assert run_program(t, product, "tests/product/second_vote.c") == (0, "1\n")


def test_the_smallest_example_of_the_manual_builds_with_it_and_runs(t, product):
    _, out = run_program(t, product, "docs/examples/three_servers.c")
    assert "server 3: commit 2, sum 12" in out


@pytest.mark.slow
@pytest.mark.long
def test_the_bank_builds_with_it_and_runs(t, product):
    names = ("server", "bank", "datagram", "journal", "recording")
    _, out = run_program(t, product, *(f"docs/examples/bank/{name}.c" for name in names))
    assert "usage" in out


@pytest.mark.slow
@pytest.mark.long
def test_with_planted_bugs_the_same_program_sees_a_second_vote(t):
    product = Product(t.folder, "-Dplanted_bugs=true")
    assert product.good, product.story
    assert run_program(t, product, "tests/product/second_vote.c") == (0, "2\n")
