"""The model of a trace owns its facts: it calls no explainer, and no explainer repeats it."""

import re
from pathlib import Path

import pytest
from circles import static_libraries, symbols_of, uses
from harness import ROOT, check_none

# Each pattern, and the only files of traces/ and tools/ that may have it.
OWNERS = {
    r'\btrace_own\([^;]*?"(?:prev|match|entries|last)"': {"traces/model/message_fields.c"},
    r"= \w+->as->command\.options\b": {"traces/model/option_history.c"},
    # The second file sets the options of a new run, and reads no trace.
    r"\bsim_options_set\(": {"traces/model/option_history.c", "tools/wavetank/check/trial.c"},
    # A function that tells by an event whether it is a fault, or such a list of kinds.
    r"\b\w*(?:is_fault|shows_fault|fault_role_of)\(const trace_event \*\w+\)\n"
    r"|(?:== SIM_EVENT_|KIND\()PAUSE\b[^;]*(?:== SIM_EVENT_|KIND\()PARTITION\b": {
        "traces/model/fault_events.c"
    },
}


def calls_out_of_the_model(graph):
    """Meson names an object file after its path, such as model_faults.c."""
    return [
        f"{file} calls {other}"
        for file, used in graph.items()
        for other in used
        if file.startswith("model_") and not other.startswith(("model_", "sim_", "raft_"))
    ]


@pytest.mark.slow
def test_the_model_calls_no_other_folder_of_traces():
    # libtrace.a has the reader, and all of libtrace_data.a.
    graph = uses(symbols_of(static_libraries()["trace"]))
    assert "model_model.c" in graph["waiting_evidence.c"] and "io_reader.c" in graph
    check_none(calls_out_of_the_model(graph))
    graph["model_model.c"].add("waiting_evidence.c")
    assert calls_out_of_the_model(graph) == ["model_model.c calls waiting_evidence.c"]


@pytest.mark.parametrize("pattern", OWNERS)
def test_one_file_reads_it(pattern):
    paths = [path for layer in ("traces", "tools") for path in Path(ROOT, layer).rglob("*.[ch]")]
    readers = {
        path.relative_to(ROOT).as_posix()
        for path in paths
        if "test" not in path.parent.name and re.search(pattern, path.read_text("utf-8"))
    }
    assert readers == OWNERS[pattern]


def test_only_the_judgment_asks_a_cluster_for_its_caveats():
    calls = r"\bsim_(?:library_only_doubts|library_has_confirmed|writes_given_up)\("
    callers = {
        path.relative_to(ROOT).as_posix()
        for layer in ("traces", "features", "scenarios", "tools")
        for path in Path(ROOT, layer).rglob("*.[ch]")
        if path.parent.name != "test" and re.search(calls, path.read_text("utf-8"))
    }
    assert callers == {"scenarios/run/judgment.c"}


@pytest.mark.parametrize("folder", ["scenarios", "sim/engines", "tools", "traces"])
def test_a_readme_names_every_subfolder(folder):
    text = Path(ROOT, folder, "README.md").read_text("utf-8")
    present = {p.name for p in Path(ROOT, folder).iterdir() if p.is_dir()} - {"__pycache__"}
    assert set(re.findall(r"`(\w+)/`", text)) == present
