"""installed.py - what `meson install` puts into a folder works from there, wherever one is.

    installed.py MESON BUILD"""
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

MESON, BUILD = sys.argv[1:]
ROOT = os.environ["ROOT"]
CONSUMER = os.path.join(ROOT, "tests/installed/consumer.c")
SCENARIO = """scenario "From far away"
cluster 3
section "n1 leads"
  tests leader_election.re_election
  elect n1
  expect n1 leader
"""
WANTED = {"bin/wavetank", "share/man/man1/wavetank.1", "share/pkgconfig/wavetank.pc",
          "share/bash-completion/completions/wavetank"}
WANTED |= {f"share/wavetank/editors/vim/{kind}/wavetank.vim" for kind in ("syntax", "ftdetect", "ftplugin")}
WANTED |= {f"share/wavetank/editors/vscode/{name}.json"
           for name in ("package", "language-configuration", "wavetank.tmLanguage")}
WANTED |= {"share/wavetank/editors/vscode/extension.js"}
HEADERS = {f"include/wavetank/sim/{h}.h"
           for h in ("engine", "outbox", "types", "base/arena", "base/hints", "base/pool")}


def run(*command, **more):
    env = {k: v for k, v in os.environ.items() if k not in ("DESTDIR", "WAVETANK_FEATURES")}
    done = subprocess.run(command, capture_output=True, text=True, check=False, env=env, **more)
    return done.returncode, done.stdout + done.stderr


def test(number, name, good, story):
    print(f"{'ok' if good else 'not ok'} {number} - {name}")
    if not good:
        print("\n".join("# " + line for line in str(story).splitlines()))
    return good


def engines(prefix, program, folder):
    """The interface as somebody else uses it, who has nothing but what is installed."""
    yield test(5, "a starting point is written",
               *told(run(program, "new", "--engine", "c", "mine", cwd=folder)))
    mine = os.path.join(folder, "mine")
    builds, elects = "it builds with the installed header", "and elects a leader"
    if shutil.which("make"):
        yield test(6, builds, *told(run("make", cwd=mine)))
        yield test(7, elects, *told(run(program, "run", "--engine", "./mine.so", "first.scenario",
                                        cwd=mine)))
    else:
        print(f"ok 6 - {builds} # SKIP make is not installed\nok 7 - {elects} # SKIP the same")
    include = os.path.join(prefix, "include/wavetank")
    with open(os.path.join(folder, "x.c"), "w", encoding="utf-8") as f:
        f.write('#include "sim/outbox.h"\n')
    compilers = [["cc", "-std=c11"], ["cc", "-std=gnu17"], ["c++", "-x", "c++", "-std=c++17"]]
    failed = [done for c in compilers if shutil.which(c[0])
              for done in [run(*c, "-Wall", "-Wextra", "-Werror", "-fsyntax-only", "-I", include,
                               "x.c", cwd=folder)] if done[0]]
    yield test(8, "the header stands alone, in C and C++", not failed, failed)


def builds_and_runs(folder, *command):
    done = run(*command, "-Wall", "-Wextra", "-Werror", "-o", "consumer", cwd=folder)
    return told(done if done[0] else run("./consumer", cwd=folder))


def library(prefix, program, folder):
    """Programs in C and C++ that know only what pkg-config says."""
    os.symlink(prefix, os.path.join(folder, "prefix"))  # pkgconf splits its own path at spaces
    flags = shlex.split(run("pkg-config", "--cflags", "--libs",
                            os.path.join(folder, "prefix/share/pkgconfig/wavetank.pc"))[1])
    yield test(9, "a position-independent C program links",
               *builds_and_runs(folder, "cc", "-fPIE", "-pie", CONSUMER, *flags))
    if not shutil.which("c++"):
        print("\n".join(f"ok {n} - C++ # SKIP c++ is not installed" for n in (10, 11, 12)))
        return
    yield test(10, "so does a C++ program",
               *builds_and_runs(folder, "c++", "-x", "c++", CONSUMER, *flags))
    include = os.path.join(prefix, "include/wavetank")
    headers = sorted(os.path.join(at, name) for at, _, names in os.walk(include) for name in names
                     if name not in ("suite.h", "note.h"))
    source = "".join(f'#include "{header}"\n' for header in headers)
    cxx = ["c++", "-I", include, "-x", "c++", "-"]
    declared = set(re.findall(r"(\w+)\(", run(*cxx, "-E", input=source)[1]))
    symbols = run("nm", "-g", os.path.join(BUILD, "tools/install/libwavetank.a"))[1]
    functions = sorted(declared & set(re.findall(r" T _?(\w+)", symbols)))
    source += "void *all[] = {" + ", ".join(f"(void *){f}" for f in functions) + "};\nint main() {}"
    code, out = run(*cxx, *flags, input=source, cwd=folder)
    yield test(11, "every public function links from C++", not code and len(functions) > 100, out)
    run(*cxx, "-shared", "-fPIC", "-o", "empty.so", cwd=folder,
        input='#include "sim/outbox.h"\nconst sim_engine wavetank_engine = {};\n'
              "const uint32_t wavetank_engine_version = SIM_ENGINE_VERSION;\n")
    _, out = run(program, "run", "--engine", "./empty.so", "x.scenario", cwd=folder)
    yield test(12, "a plug-in in C++ exports its engine", "its engine has no 'name'" in out, out)


def hints(prefix, program, folder):
    """What the program tells its user can be followed."""
    with open(program, "rb") as f:
        pages = {page.decode() for page in re.findall(rb"docs/[a-z_/]+\.md", f.read())}
    missing = [p for p in pages if not os.path.exists(f"{prefix}/share/doc/wavetank/{p}")]
    _, out = run(program, "new", "--engine", "cobol", "other", cwd=folder)
    yield test(13, "the pages that hints name are installed, and a hint says where",
               pages and not missing and f"{prefix}/share/doc/wavetank/docs/" in out, (missing, out))
    printed = run(program, "new", "my case", cwd=folder)[1].split("run it: ")[1]
    if shutil.which("make"):
        printed += run(program, "new", "--engine", "c", "my raft/x", cwd=folder)[1].split("next:")[1]
    yield test(14, "printed commands can be pasted when paths have spaces",
               *told(run("sh", "-ec", printed, cwd=folder)))
    code, out = run(shutil.copy(program, folder), "new", "--engine", "c", "other", cwd=folder)
    yield test(15, "a copy of the program alone says which folder it lacks",
               code == 4 and "share/wavetank is missing" in out, out)


def contents(folder):
    return {path.relative_to(folder): path.read_bytes()
            for path in Path(folder).rglob("*") if path.is_file()}


def bindings(prefix, program, folder):
    """An installation writes the same engines as the checkout, whatever was built in either."""
    languages = ("go", "java", "python", "rust")
    installed = Path(prefix, "share/wavetank/engines")
    built = [path for path in contents(installed) if {"target", "classes", "__pycache__"} & {*path.parts}]
    missing = [path for path in Path(ROOT, "sim/engines/sdk").glob("*/README.md")
               if not (installed / "sdk" / path.parent.name / path.name).exists()]
    yield test(16, "the bindings are installed without build output", not built + missing, built + missing)
    for language in languages:
        for leftover in ("target/report.txt", "__pycache__/a.txt", "a.egg-info/PKG-INFO"):
            for part in ("new", "sdk"):
                if (installed / part / language).exists():
                    (installed / part / language / leftover).parent.mkdir()
                    (installed / part / language / leftover).write_text("built\n")
        run(program, "new", "--engine", language, f"installed/{language}", cwd=folder)
        run(os.path.join(BUILD, "wavetank"), "new", "--engine", language, f"checkout/{language}", cwd=folder)
    here, there = (contents(Path(folder, name)) for name in ("installed", "checkout"))
    differing = [path for path in {*here, *there} if here.get(path) != there.get(path)]
    yield test(17, "each language's engine is the same as from the checkout",
               {path.parts[0] for path in here} == {*languages} and not differing, differing)


def told(done):
    return done[0] == 0, done[1]


def main():
    with tempfile.TemporaryDirectory(prefix="installed with a space-") as folder:
        code, out = run(MESON, "install", "-C", BUILD, "--no-rebuild", "--destdir", folder)
        files = {os.path.join(at, name) for at, _, names in os.walk(folder) for name in names}
        program = next((f for f in files if f.endswith("/bin/wavetank")), None)
        print("1..17")
        results = [test(1, "meson install installs the program", code == 0 and program, out)]
        if not program:
            sys.exit(1)
        prefix = os.path.dirname(os.path.dirname(program))
        files = {os.path.relpath(f, prefix) for f in files}
        others = {f for f in files - WANTED - HEADERS
                  if not f.endswith(("/pkgconfig/wavetank.pc", "/libwavetank.a"))
                  and not (f.startswith("include/wavetank/") and f.endswith(".h"))
                  and not f.startswith(("share/wavetank/engines/new/", "share/wavetank/engines/lab/",
                                        "share/wavetank/engines/sdk/", "share/doc/wavetank/"))
                  and not (f.startswith("share/wavetank/") and f.endswith((".md", ".scenario", ".wasm")))}
        results.append(test(2, "with manual page, completion, features, scenarios, the part of pages "
                            "and the library, no more",
                            files > WANTED | HEADERS and not others, f"{sorted(others)}\n{out}"))
        with tempfile.TemporaryDirectory(prefix="elsewhere-") as elsewhere:
            with open(os.path.join(elsewhere, "x.scenario"), "w", encoding="utf-8") as f:
                f.write(SCENARIO)
            code, out = run(program, "run", "x.scenario", cwd=elsewhere)
            results.append(test(3, "it runs a scenario elsewhere and knows its features",
                                code == 0 and "1 passed" in out, out))
            code, out = run(program, "features", "leader_election.re_election", cwd=elsewhere)
            results.append(test(4, "and which scenarios show a feature",
                                code == 0 and "elections/leadership_wanders" in out, out))
            results += engines(prefix, program, elsewhere)
            results += library(prefix, program, elsewhere)
            results += hints(prefix, program, elsewhere)
            results += bindings(prefix, program, elsewhere)
    sys.exit(0 if all(results) else 1)


main()
