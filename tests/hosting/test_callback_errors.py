"""Follows the manual's recipe for errors in a callback, in the C template's appends."""

import shutil
import subprocess

import pytest

EDITS = {
    "    raft *raft;\n": "    raft *raft;\n    uint64_t failed; /* the first index */\n",
    "    sim_outbox_append(": """
    if (!s->failed && sim_outbox_write_fails(&s->out, "append"))
        s->failed = index;
    if (!s->failed)
        sim_outbox_append(""",
    # The library replies only after the callback.
    "    message *out =": "    if (s->failed) return;\n    message *out =",
    "s->raft->commit);\n": """s->raft->commit);
    if (s->failed && s->raft->durable + 1 >= s->failed)
        sim_outbox_halt(&s->out, "the callback has got an error");
""",
    "const sim_engine wavetank_engine = {": """
static void storage_errors(void *s, sim_storage_errors due) { ((server *)s)->out.errors = due; }
const sim_engine wavetank_engine = {.storage_errors = storage_errors,""",
}
SCRIPT = """cluster 2; elect n1; hold disk n2; propose n1 "add 1"; settle
    disk n2 error write; propose n1 "add 2"; propose n1 "add 3" as w; settle; expect not n2 crashed
    release disk n2; expect n2 crashed durable 2 and w pending; restart n2; converge; expect w ok"""


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.skipif(not (shutil.which("make") and shutil.which("cc")), reason="needs make and cc")
def test_the_error_comes_when_the_earlier_writes_have_ended(t):
    t.wavetank("new", "--engine", "c", "e").expect(0)
    source = t.read("e/e.c")
    for old, new in EDITS.items():
        assert source.count(old) == 1, old
        source = source.replace(old, new)
    t.write("e/e.c", source)
    subprocess.run(["make", "-sC", t.path("e")], check=True, env=t.environment())
    scenario = t.scenario("x.scenario", SCRIPT.replace(";", "\n"))
    t.wavetank("run", "--engine", "e/e.so", scenario).expect(0, out="1 passed")
