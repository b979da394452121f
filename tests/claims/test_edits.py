"""Each edit makes one sentence false, and the checker must notice that in the usual sample."""

import json
import shlex
import subprocess
from pathlib import Path

import checker
import pytest
import random_failures
from build_folder import BUILD, PROGRAM, ROOT, built
from stored_stories import stored_stories

# The file below traces/, the code, and what replaces it.  Whitespace does not matter.
# One edit each is in a reason, in the story of an outage, and in a summary.
EDITS = [
    (
        "waiting/elections.c",
        "campaigns += wait_elector(q, id)->campaigns;",
        "campaigns += wait_elector(q, id)->campaigns + 1;",
    ),
    ("waiting/path_story.c", "wait_number(q, sum->failed)", "wait_number(q, sum->failed - 1)"),
    ("picture/summary_requests.c", 'is_at_once ? "refused" : "fails"', '"refused"'),
]


@pytest.fixture(scope="module")
def traces(tmp_path_factory):
    folder = tmp_path_factory.mktemp("claims")
    paths = random_failures.failures_of(PROGRAM, stored_stories(), "native", folder)
    paths += random_failures.failures(PROGRAM, range(1, 901), "native", folder)
    paths.sort(key=lambda x: x.stat().st_size)  # most edits show in the first batch
    batches = [paths[i : i + 100] for i in range(0, len(paths), 100)]
    return [(x, checker.paragraphs_of(built("tests/print_claims"), x)) for x in batches]


def edited_printer(folder, name, old, new):
    """The edited file is linked before the library, so the tree and the build stay as they are."""
    path = Path(ROOT, "traces", name)
    source = " ".join(
        x if not x.startswith("#") else f"\n{x}\n"
        for x in path.read_text("utf-8").replace("\\\n", "").split("\n")
    )
    source = "\n".join(" ".join(x.split()) for x in source.split("\n"))
    assert source.count(old) == 1, f"{old} is not once in {name}"
    (folder / "edited.c").write_text(source.replace(old, new), "utf-8")
    commands = json.loads((BUILD / "compile_commands.json").read_text("utf-8"))
    compile_ = shlex.split(
        next(x["command"] for x in commands if x["file"].endswith(f"traces/{name}"))
    )
    flags = [x for x in compile_ if x.startswith(("-I", "-D", "-std", "-fsan"))]
    built("tests/print_claims")
    link = shlex.split(
        subprocess.run(
            ["ninja", "-t", "commands", "-s", "tests/print_claims"],
            cwd=BUILD,
            capture_output=True,
            text=True,
            check=True,
        ).stdout
    )
    output = link.index("-o") + 1
    link[output : output + 1] = [str(folder / "printer"), "-w", *flags, str(folder / "edited.c")]
    subprocess.run(link, cwd=BUILD, check=True)
    return folder / "printer"


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("edit", EDITS, ids=[Path(edit[0]).stem for edit in EDITS])
def test_the_checker_notices_an_edit(tmp_path, traces, edit):
    """Words that it does not know would be too easy, so only a false claim counts."""
    printer = edited_printer(tmp_path, *edit)
    for paths, usual in traces:
        changed = [
            (path, new)
            for path, old, new in zip(
                paths, usual, checker.paragraphs_of(printer, paths), strict=True
            )
            if old != new
        ]
        if any(
            not x.holds and x.kind != "unknown"
            for pair in changed
            for _, _, x in checker.claims_of(*pair)
        ):
            return
    pytest.fail("no false claim was found")
