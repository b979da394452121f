"""The Rust binding with the crate `log`."""

import subprocess

import pytest
from harness import check
from rust_projects import replace

pytestmark = pytest.mark.release

CONNECTS = "pub fn main() { wavetank::connect_log!(log::LevelFilter::Info);"
# The library fails if a search formats its record.
LOGS = """
    struct Costly;
    impl std::fmt::Display for Costly {
        fn fmt(&self, f: &mut std::fmt::Formatter) -> std::fmt::Result {
            assert!(wavetank::logs());
            f.write_str("is asked for its vote")
        }
    }
    log::info!("{}", Costly);
    log::debug!("below the level");
    let complete = """


def test_records_belong_to_their_event_and_cost_a_search_nothing(t):
    t.wavetank("new", "--engine", "rust", "mine").expect(0)
    replace(t.path("mine/Cargo.toml"), "[dependencies]", '[dependencies]\nlog = "0.4"')
    replace(t.path("mine/src/lib.rs"), "pub fn main() {", CONNECTS)
    replace(t.path("mine/src/raft.rs"), "let complete = ", LOGS)
    subprocess.run(
        ["cargo", "build", "-q", "--target-dir", "target"], cwd=t.path("mine"), check=True
    )
    engine = "mine/target/debug/mine"
    t.wavetank("run", "--engine", engine, "mine/first.scenario").expect(0)
    events = [
        line for line in t.lines("out/json/mine/first.trace.jsonl") if "library_output" in line
    ]
    wanted = ('"RequestVote"', 'INFO engine::raft: is asked for its vote\\n"')
    check(events and all(text in event for event in events for text in wanted), events)
    t.wavetank("fuzz", "--engine", engine, "--seeds", "1..10").expect(0)


def test_a_folder_may_have_the_name_of_a_dependency(t):
    t.wavetank("new", "--engine", "rust", "wavetank").expect(0)
    subprocess.run(
        ["cargo", "build", "-q", "--target-dir", "target"], cwd=t.path("wavetank"), check=True
    )
    engine = "wavetank/target/debug/wavetank"
    t.wavetank("run", "--engine", engine, "wavetank/first.scenario").expect(0, out="1 passed")
