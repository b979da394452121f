"""What a build cannot understand: the reason says so, and the package goroutines fails the call."""

import shutil

import pytest
from upgrade_builds import template

pytestmark = [
    pytest.mark.slow,
    pytest.mark.long,
    pytest.mark.skipif(not shutil.which("go"), reason="Go is not installed"),
]
NEW_CANDIDATE = "cluster 2\noption n2 build old\ntimeout n1\nsettle\nexpect n1 leader\n"
PRINTS_ERROR = (
    "raft/election.go",
    "if r.config.Call(peer, &args, &reply) != nil {",
    "if err := r.config.Call(peer, &args, &reply); err != nil {\n"
    'println("the call fails with", err.Error())',
)
RENAMED = ("raft/election.go", "RequestVoteArgs", "RequestVoteRequest")
RETYPED = [
    ("raft/election.go", "CandidateID               string", "CandidateID []byte"),
    ("raft/election.go", "args.CandidateID", "string(args.CandidateID)"),
    (
        "raft/election.go",
        "r.stored.Term, r.config.Name, r.last",
        "r.stored.Term, []byte(r.config.Name), r.last",
    ),
]
CHOOSES = [
    ("main.go", "}, start)", '}, start, goroutines.UnknownCall(errors.New("unexpected command")))'),
    ("main.go", '"engine/raft"', '"engine/raft"\n"errors"'),
]


@pytest.mark.parametrize(
    ("new", "old", "reason", "error"),
    [
        ([RENAMED], [], "this build has no handler for it", "EOF"),
        ([RENAMED], CHOOSES, "this build has no handler for it", "unexpected command"),
        (RETYPED, [], "the field CandidateID has another type in this build", "EOF"),
    ],
)
def test_a_call_that_is_not_understood_fails(t, new, old, reason, error):
    t.scenario("u.scenario", NEW_CANDIDATE)
    t.wavetank(
        "run",
        "--engine",
        template(t.path("new"), "goroutines", [PRINTS_ERROR, *new]),
        "--against",
        template(t.path("old"), "goroutines", old),
        "u.scenario",
    ).expect(1, out=f"n2, on the old build, could not understand the RequestVote from n1: {reason}")
    assert f"the call fails with {error}" in t.read("out/json/u.trace.jsonl")


def test_a_reason_names_a_message_that_the_old_build_lacks(t):
    t.scenario("u.scenario", NEW_CANDIDATE)
    t.wavetank(
        "run",
        "--engine",
        template(t.folder, "go_pre_vote"),
        "--against",
        template(t.folder, "go"),
        "u.scenario",
    ).expect(1, out="could not understand the PreVote from n1: this build has no such message")
