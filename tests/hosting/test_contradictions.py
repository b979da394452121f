"""An adapter's mistake is called a contradiction, and a library's bug is not."""

import json
import os
import re
import shlex
import subprocess
from pathlib import Path

import pytest
from build_folder import sanitizers
from c_templates import c_engine
from harness import ROOT
from python_templates import edited_example
from template_edits import TEMPLATES

RESTART = "cluster 3\nelect n1\ncrash n2\nrestart n2\n"
ONE_WRITE = 'cluster 3\nelect n1\npropose n1 "add 5"\nsettle\n'
APPLIED_TOO_LOW = (
    "sim_outbox_applied(&s->out, index,",
    "sim_outbox_applied(&s->out, command ? index - 1 : index,",
)
VOTES_TWICE = (" && (!r->vote || r->vote == m->from)", "")


def rows(table, fast=()):
    return [
        pytest.param(*row, id=name, marks=[] if name in fast else [pytest.mark.slow])
        for name, row in table.items()
    ]


def test_each_place_in_the_manual_exists():
    table = Path(ROOT, "sim/engines/outside/contradictions.h").read_text()
    places = re.findall(r'"(docs/[\w/]+\.md)#([\w-]+)"\)', table)
    assert len(places) == table.count("    X(") > 10
    for page, anchor in places:
        headings = re.findall(r"^#+ (.*)", Path(ROOT, page).read_text(), re.MULTILINE)
        assert anchor in [re.sub(r"[^\w -]", "", h.lower()).replace(" ", "-") for h in headings]


# What is replaced, by what, what `check` says, and the place in the manual.
IN_C = {
    "compact": (
        "last = {index, s->raft",
        "last = {index - 1, s->raft",
        "n1 was asked for a snapshot at 2@1, but compacts up to 1@1",
        "snapshots",
    ),
    "install at another term": (
        "{snapshot->index, snapshot->term},",
        "{snapshot->index, 7},",
        "n3 installs a snapshot at 2@7, but it was asked for at 2@1",
        "snapshots",
    ),
    "other data": (
        "memcpy(data->bytes, bytes, n);",
        "memset(data->bytes, 0, n);",
        "n3 installs the snapshot at index 2 with other data",
        "snapshots",
    ),
    "lost state": (
        "    store_state(s, s->state);\n",
        "",
        "n1 restores the right snapshot at index 2, but reports another digest",
        "the-apply-path",
    ),
    "accept": (
        "ticket, index, s->raft->term",
        "ticket, index - 1, s->raft->term",
        "accepts a command as 1@1, but appends it as 2@1",
        "write-the-adapter",
    ),
    "timer": (
        "SIM_TIMER_ELECTION, s->config.election_min",
        "SIM_TIMER_HEARTBEAT, s->config.election_min",
        "n1 reports the role follower and starts its heartbeat timer",
        "write-the-adapter",
    ),
    "term": (
        "sim_outbox_term(&s->out, s->raft->term)",
        "sim_outbox_term(&s->out, 0)",
        "n1 saves term 1, but its state in the same call has term 0",
        "write-the-adapter",
    ),
    "claim": (
        ".kind = SIM_CLAIM_NONE",
        ".kind = SIM_CLAIM_HOLDS, .last = 9",  # a clue is told only if the run fails
        "is an acknowledgment, but the message is none",
        "contradictions",
    ),
    "minus one": (
        "role, (sim_id)s->raft->leader,",
        "role, (sim_id)(s->raft->leader - 1),",
        "the engine 'my_raft' reports as its leader node 255",
        "write-the-adapter",
    ),
    "old commit": (
        "up_to.index, up_to.term);\n    end(s);",
        "up_to.index, up_to.term);",
        "the leader n1 applies entry 2, which a majority has, but its state has",
        "the-apply-path",
    ),
    "refused but appended": (
        "    if (index)\n",
        "    if (false)\n",
        "n1 refuses a command with not_leader, but appends it as 2@1",
        "write-the-adapter",
    ),
    "vote claimed for itself": (
        ".who = head->to",
        ".who = head->from",
        "is a vote for another node than its receiver",
        "contradictions",
    ),
    "applied at 0": (
        "applied(&s->out, index,",
        "applied(&s->out, index - 1,",
        "n1 reports an entry as applied at index 0",
        "the-apply-path",
    ),
    "no pre-vote": (
        "SIM_LACKS_PRE_VOTE | ",
        "",
        "the engine declares `pre_vote`",
        "optional-capabilities",
    ),
    "crash in the first boot": (
        "if (details->snapshot_extra.n == sizeof s->stored)",
        "if (true)",
        "n1 is asked to boot from an empty disk, but crashes in the source file of the adapter",
        "write-the-adapter",
    ),
    "extra without a write": (
        "    sim_outbox_compact(&s->out, last, &s->config.first);\n",
        "",
        "died in snapshot(): Aborted",
        "contradictions",
    ),
    "outbox not started": (
        "    sim_outbox_start(&s->out, &s->config, disk);\n",
        "",
        "died in timer(): Aborted",
        "contradictions",
    ),
    "entries copied in part into the message": (
        "m->n), m->n * sizeof(sim_entry));",
        "m->n), m->n * 2 * sizeof(uint64_t));",
        "n1 sends 2@1 as a no-op, but its checksum is not that of a no-op",
        "write-the-adapter",
    ),
    "entry copied in part": (
        "entries[i].data, sizeof *s->to);",
        "entries[i].data, sizeof *s->from);",
        "appends 2@1 as a no-op, but its checksum is that of a command",
        "write-the-adapter",
    ),
    "accepted by a follower": (
        "    if (index)\n",
        "    if (true)\n",
        "n2 accepts a command at index 0, but does not append it",
        "write-the-adapter",
    ),
}
FAST_IN_C = [
    *list(IN_C)[:8],
    "extra without a write",
    "entry copied in part",
    "accepted by a follower",
]
IN_PYTHON = {
    "snapshot one entry late": (
        "raft.Snapshot(last.index, last.term, (data",
        "raft.Snapshot(last.index + 1, last.term, (data",
        "n1 sends a snapshot at index 3, but none was asked for there",
        "snapshots",
    ),
    "append without its entries": (
        "answer.append(ready.save_from,",
        "(lambda index, entries: answer.append(index, []))(ready.save_from,",
        "n1 sends the entry 1@1, but its write of the same call is empty",
        "write-the-adapter",
    ),
    "append too high": (
        "answer.append(ready.save_from,",
        "answer.append(ready.save_from + 1,",
        "the `index` of an `append` is 2 at first, where it must be 1",
        "values",
    ),
    "acknowledges too much": (
        '"match": message.index',
        '"match": message.index + 1',
        "the `match` of a message is 2 at first, where it must be 1",
        "values",
    ),
    "to its sender": (
        "answer.send(message.to,",
        "answer.send(message.sender,",
        "n1 addresses each RequestVote of one election to itself, but their raw bytes differ",
        "answers",
    ),
    "crash in the first boot": (
        "        disk = node.disk\n",
        "        disk = node.disk.snapshot.data\n",
        "n1 is asked to boot from an empty disk, but crashes in the source file of the adapter",
        "write-the-adapter",
    ),
    "no-op of a later term": (
        "wavetank.Entry(entry.term, entry.data,",
        "wavetank.Entry(entry.term + (not entry.data), entry.data,",
        "n1 appends an entry as 1@2, but has taken and committed it as the leader of term 1",
        "write-the-adapter",
    ),
    "vote not in the save": (
        "answer.save(library.term, library.vote)",
        'answer.save(library.term, "")',
        "saves no vote in term 1, but its state in the same call has one",
        "write-the-adapter",
    ),
    "described term": (
        "message.type, message.term,",
        "message.type, message.term + 1,",
        "the RequestVote is described with term 2, but its sender has term 1",
        "answers",
    ),
    "described prev": (
        '"prev": wavetank.EntryID(message.index,',
        '"prev": wavetank.EntryID(message.index + 1,',
        "the entries of the AppendEntries end at index 2, but its sender has the last one at 1",
        "answers",
    ),
    "entries of an earlier term": (
        "wavetank.Entry(entry.term,",
        "wavetank.Entry(entry.term - 1,",
        "but has taken and committed it as the leader of term 1",
        "write-the-adapter",
    ),
    "no restored": (
        "answer.restored(ready.restore.last_index, data, self.machine.digest())",
        "pass",
        "has loaded its snapshot at 2, but it has not reported that",
        "the-apply-path",
    ),
    "timers of a follower": (
        'leads = library.role == "leader"',
        'leads = library.role == "leader" and ready.save_from',
        "n1 reports that it still leads, but stops its heartbeat timer",
        "write-the-adapter",
    ),
    "commit of minus one": (
        "library.leader, library.commit)",
        "library.leader, library.commit - 1)",
        "the `commit` of the state is -1 at first, where it must be 0",
        "values",
    ),
    "install at the start": (
        "if ready.save_snapshot:",
        (
            'answer.fields["do"].append({"do": "install", "members": {}, "data": ""})\n'
            "        if ready.save_snapshot:"
        ),
        "which nobody has taken (call 'start'",
        "snapshots",
    ),
    "real clock": (
        "pickle.dumps(message),",
        "pickle.dumps(message) + b'%d' % __import__('time').time_ns(),",
        "declares that it is deterministic",
        "make-the-library-deterministic",
    ),
    "global that outlives a run": (
        "pickle.dumps(message),",
        "pickle.dumps(message) + b'%d' % next(vars(raft).setdefault('n', iter(range(9**9)))),",
        "the engine declares `reset`",
        "the-greeting",
    ),
}

FAST_IN_PYTHON = [
    "append too high",
    "described prev",
    "to its sender",
    "crash in the first boot",
    "no-op of a later term",
]


def expect_contradiction(t, engine, says, place):
    done = t.wavetank("check", "--quiet", "--engine", engine).expect(1)
    pattern = rf"contradiction: .*{re.escape(says)}.*\n +the wrong report is .*\.md#{place}\n"
    assert re.search(pattern, done.out), done.story()


@pytest.mark.slow
@pytest.mark.parametrize(("old", "new", "says", "place"), rows(IN_C, fast=FAST_IN_C))
@pytest.mark.usefixtures("plugin_crashes")
def test_a_mistake_of_a_plugin(t, request, old, new, says, place):
    if sanitizers() and request.node.callspec.id == "crash in the first boot":
        pytest.skip("a build with ASan leaves a segmentation fault to ASan")
    expect_contradiction(t, c_engine(t, (old, new)), says, place)


@pytest.mark.parametrize(("old", "new", "says", "place"), rows(IN_PYTHON, fast=FAST_IN_PYTHON))
@pytest.mark.slow
def test_a_mistake_of_a_program(t, old, new, says, place):
    expect_contradiction(t, edited_example(t, (old, new)), says, place)


# Each resembles one of the mistakes, but the adapter reports just what the library does.
LIBRARY_BUGS = {
    "wrong prev": (".index = next - 1,", ".index = next,"),
    "hole in the log": (
        "append(r, r->last + 1, &(raft_entry){.term",
        "append(r, r->last + 2, &(raft_entry){.term",
    ),
    "wrong term in messages": ("m.term = r->term;", "m.term = r->term + 1;"),
    "acknowledges too much": (".yes = yes, .index = agreed", ".yes = yes, .index = agreed + 1"),
    "keeps no copy of a command": ("    if (e->data)\n", "    if (false)\n"),
    "never saves": ("    r->io->save(r->program, term, vote);\n", ""),
    "saves another term": ("r->io->save(r->program, term,", "r->io->save(r->program, term + 1,"),
    "applies the entry before": (
        "r->applied, &r->log[r->applied])",
        "r->applied, &r->log[r->applied - (r->applied > 1)])",
    ),
    "crashes in the first boot": ("    r->io = io;\n", ""),
    "calls the adapter with a bad pointer at once": (
        "    r->term = term;\n    r->vote = vote;\n    if",
        "    r->io->wait(NULL);\n    if",
    ),
    "sends an entry that it never had": (
        ".entries = r->log + next,",
        ".entries = r->last == 1 ? &(raft_entry){0} : r->log + next,",
    ),
    "misplaces the disk's entries": ("i + 1, &log[i]);", "i + 1, &log[n - 1]);"),
    "never writes an entry": ("    r->io->append(r->program, index, &r->log[index], n);\n", ""),
    "never writes a received snapshot": ("        r->io->install(r->program, s);\n", ""),
    "writes an entry that it never had": (
        "index, &r->log[index], n)",
        "index, index == 1 && n == 1 ? &(raft_entry){0} : &r->log[index], n)",
    ),
    "applies its newest entry": (
        "r->applied, &r->log[r->applied])",
        "r->applied, &r->log[r->applied == r->commit ? r->last : r->applied])",
    ),
    "starts with commit -1": ("    r->id = id;\n", "    r->id = id;\n    r->commit = -1;\n"),
    "gives its storage a wrong index": (
        "append(r->program, index,",
        "append(r->program, index + 1,",
    ),
    "refuses as leader": ("    if (r->role != RAFT_LEADER)\n        return 0;", "    return 0;"),
    "asks for no timer": ("    r->durable = r->last;\n    r->io->wait(r->program);\n", ""),
}


BAD_ACCESSES = {
    "hole in the log",
    "keeps no copy of a command",
    "crashes in the first boot",
    "calls the adapter with a bad pointer at once",
}


@pytest.mark.parametrize(("old", "new"), rows(LIBRARY_BUGS, fast=["wrong prev"]))
def test_a_bug_of_the_library_is_no_contradiction(t, request, old, new):
    if sanitizers() and request.node.callspec.id in BAD_ACCESSES:
        pytest.skip("a build with ASan leaves a bad access to ASan")
    engine = c_engine(t, (old, new))
    t.wavetank("check", "--engine", engine).expect(1, not_out="contradiction")


def test_an_append_without_entries_changes_nothing(t):
    call = "sim_outbox_append(&s->out, index,"
    engine = c_engine(t, (call, f"sim_outbox_append(&s->out, 1, NULL, 0);\n{call}"))
    text = 'cluster 3\nelect n1\npropose n1 "add 1"\nconverge\n'
    t.wavetank("run", "--engine", engine, t.write("a.scenario", text)).expect(0)


# An adapter often does this, but a library can do it too.
BROKEN_RULES = {
    "hole": (
        "sim_outbox_append(&s->out, index,",
        "sim_outbox_append(&s->out, index + 1,",
        "n1 appends at index 2, but its log goes on at 1",
    ),
    "refusal": (
        "raft_propose(s->raft, entry, sizeof *entry)",
        "0",
        "n1 refuses a command with not_leader, but reports that it is the leader",
    ),
    "vote as leader": (
        "role, (sim_id)s->raft->leader,",
        "role, (sim_id)s->raft->vote,",
        "n1 and its voter n2 report n1 as the leader, but its role is candidate",
    ),
    "commit of minus one": (
        "s->raft->leader, s->raft->commit);",
        "s->raft->leader, s->raft->commit - 1);",
        "n1 starts with an empty log, whose commit index is 0, but reports -1",
    ),
    "synchronous": (
        "    if (index)\n",
        "    raft_written(s->raft, index, s->raft->term);\n    if (index)\n",
        "the sole voter n1 commits entry 2 in the call that appends it",
    ),
}


@pytest.mark.parametrize(
    ("old", "new", "says"), rows(BROKEN_RULES, fast=["vote as leader", "hole"])
)
def test_a_broken_rule_is_named_without_blaming_the_adapter(t, old, new, says):
    t.wavetank("check", "--engine", c_engine(t, (old, new))).expect(
        1, out=[says, "the adapter or the library is wrong about"], not_out="contradiction"
    )


@pytest.mark.slow
def test_saving_in_every_answer_is_a_broken_rule(t):
    t.wavetank("check", "--engine", edited_example(t, ("if ready.save_state:", "if True:"))).expect(
        1, out="n1 is told that its term 0 is durable, and reports no", not_out="contradiction"
    )


# The first report is that of a mistake above, but correcting it does not help.
PROGRAM_BUGS = {
    "starts with commit -1": (
        "        self._restore(snapshot or Snapshot())\n",
        "        self._restore(snapshot or Snapshot())\n        self.commit -= 1\n",
    ),
    "acknowledges too much": ("yes=True, index=match)", "yes=True, index=match + 1)"),
    "sends too low a commit": ("commit=self.commit, entries", "commit=self.commit - 1, entries"),
    "writes from too high an index": (
        "save_from or index, index)",
        "save_from or index, index) + 1",
    ),
    "gives its entries a later term": ("[Entry(self.term, data)]", "[Entry(self.term + 1, data)]"),
    "asks itself": ('self._send(to, "RequestVote"', 'self._send(self.name, "RequestVote"'),
}


@pytest.mark.slow
@pytest.mark.parametrize(("old", "new"), rows(PROGRAM_BUGS, fast=["starts with commit -1"]))
def test_a_bug_of_a_programs_library_is_no_contradiction(t, old, new):
    engine = edited_example(t, (old, new))
    t.wavetank("check", "--engine", engine).expect(1, not_out="contradiction")


def replay_of(t, done):
    """Runs the first command that `check` has printed for a replay."""
    words = shlex.split(re.search(r"replay: wavetank (.*)", done.out)[1])
    return t.wavetank(*words)


@pytest.mark.slow
def test_a_follower_that_appends_a_command_is_not_said_to_append_nothing(t):
    guard = "size_t bytes)\n{\n    if (r->role != RAFT_LEADER)"
    engine = c_engine(t, (guard, guard.replace("!= RAFT_LEADER", "== RAFT_CANDIDATE")))
    t.wavetank("check", "--quiet", "--engine", engine).expect(1, out="committed through n1")


@pytest.mark.slow
def test_a_wrong_trial_can_be_replayed(t):
    done = t.wavetank("check", "--engine", c_engine(t, VOTES_TWICE)).expect(1)
    violation = re.search(r"wrong +second vote .*: (n2 voted for n1 in term 1)", done.out)[1]
    replay_of(t, done).expect(1, out=["Election Safety", violation])


@pytest.mark.slow
def test_a_trial_that_only_misses_its_goal_is_replayed_with_annotations(t):
    done = t.wavetank("check", "--engine", c_engine(t, ("raft_elect(s->raft);", ";"))).expect(1)
    replay_of(t, done).expect(1, out=["timer of n1 fires", "n1 starts no election"])


@pytest.mark.slow
@pytest.mark.long
def test_an_exception_precedes_the_protocol(t):
    timeout = '        """No leader was heard for an election timeout."""\n'
    engine = edited_example(t, (timeout, "        1 / 0\n"))
    done = t.wavetank("check", "--engine", engine).expect(1, not_out="contradiction")
    assert done.out.index("ZeroDivisionError") < done.out.index('> {"call"')
    replay_of(t, done).expect(1, out="ZeroDivisionError")


@pytest.mark.slow
def test_a_command_that_is_lost_in_a_programs_bytes_is_no_contradiction(t):
    """The library of a program may encode its messages itself."""
    receive = "self.raft.receive(pickle.loads(message.raw))"
    lossy = (
        "got = pickle.loads(message.raw)\n"
        "        got.__dict__['entries'] = [raft.Entry(e.term, b'') for e in got.entries]\n"
        "        self.raft.receive(got)"
    )
    engine = edited_example(t, (receive, lossy))
    t.wavetank("check", "--engine", engine).expect(1, out="Log Matching", not_out="contradiction")


@pytest.mark.slow
def test_a_contradiction_is_told_before_the_findings(t):
    engine = c_engine(t, APPLIED_TOO_LOW)
    told = "contradiction: n1 reports a command as applied at index 1, but has appended it at 2\n"
    manual = Path(ROOT, "docs/library/engines.md").read_text()
    for line in t.wavetank("check", "--quiet", "--engine", engine).expect(1).out.splitlines():
        assert line.split(" (Raft")[0] in manual, line
    t.scenario("a.scenario", ONE_WRITE)
    search = ["fuzz", "--engine", engine, "--seeds", "1..2", "-j1"]
    conformance = ["conformance", engine, "--scenarios", "a.scenario", "--seeds", "none", "-j1"]
    for words, finding in (
        (search, "\nfound "),
        (conformance, "\nsafety "),
        (["run", "--engine", engine, "a.scenario"], "error: State Machine Safety"),
    ):
        out = t.wavetank(*words).expect(1, out=told).out
        assert out.index(told) < out.index("the library is at fault") < out.index(finding)
    assert told in t.read("out/conformance.html")
    assert (
        told[:-1]
        in json.loads(t.wavetank(*conformance, "--json").out)["engines"][0]["contradiction"]
    )
    t.wavetank(*search, "--json").expect(1, err=told, not_out="contradiction")


@pytest.mark.slow
@pytest.mark.long
def test_a_search_that_has_found_a_hang_makes_no_further_trials(t):
    """They would wait for the timeout again. Here they would also show the contradiction."""
    boot = re.search(r"\braft_new\(.*\n\{", (TEMPLATES / "c/raft.c").read_text())[0]
    hangs = (boot, f"{boot}extern int pause(void); while (id == 7) pause();")
    search = ["fuzz", "--engine", c_engine(t, APPLIED_TOO_LOW, hangs), "--engine-timeout=1", "-j1"]
    told = {}
    for seed in range(1, 200):
        done = t.wavetank(*search, f"--seeds={seed}..{seed}")
        if done.code == 1:
            told["engine hang" in done.out] = "contradiction:" in done.out
        if len(told) == 2:
            break
    assert told == {True: False, False: True}


@pytest.mark.slow
@pytest.mark.long
def test_a_clue_is_told_only_if_its_run_fails(t):
    engine = edited_example(t, ('"match": message.index', '"match": message.term'))
    # The wrong description makes the commit look unsupported, which would fail both runs.
    words = ["run", "--engine", engine, "--waive", "commit_without_quorum", "a.scenario"]
    t.scenario("a.scenario", ONE_WRITE)
    t.wavetank(*words).expect(0, not_out="contradiction")
    t.scenario("a.scenario", ONE_WRITE + "expect n1 follower\n")
    t.wavetank(*words).expect(1, out="with `match` 1, but its sender has appended up to 2")


@pytest.mark.slow
@pytest.mark.long
def test_a_message_is_described_with_an_entry_that_its_sender_lacks(t):
    blank = 'wavetank.Entry(0, b"", "noop") for e in message.entries'
    engine = edited_example(t, ("entry_of(e) for e in message.entries", blank))
    t.scenario("a.scenario", ONE_WRITE + "expect n1 follower\n")
    t.wavetank("run", "--engine", engine, "a.scenario").expect(
        1, out="with another entry than its sender has at 1@1, but n2 appends that of the sender"
    )


@pytest.mark.slow
def test_nothing_else_of_the_check_is_mentioned(t):
    engine = c_engine(t, VOTES_TWICE)
    t.wavetank("check", "--engine", engine).expect(1, out="wrong   second vote")
    done = t.wavetank("fuzz", "--engine", engine, "--seeds", "1..30", "-j1").expect(1)
    assert done.out.startswith("found ")
    assert all(line.startswith("wavetank: seed ") for line in done.err.splitlines()), done.err


@pytest.mark.slow
def test_a_crash_in_start_is_an_engine_failure(t):
    start = "    sim_outbox_start(&s->out, &s->config, disk);\n"
    engine = c_engine(t, (start, f"    if (disk->n)\n        abort();\n{start}"))
    t.wavetank("run", "--engine", engine, t.scenario("a.scenario", RESTART)).expect(
        1, out=["died in start(): Aborted", "my_raft.c:"], not_out=" violated"
    )


@pytest.mark.slow
@pytest.mark.usefixtures("plugin_crashes")
def test_a_crash_in_a_random_run_fails_the_check(t):
    propose = "    const uint64_t index = raft_propose("
    engine = c_engine(t, (propose, f"    if (entry->bytes > 100)\n        abort();\n{propose}"))
    t.wavetank("check", "--engine", engine).expect(
        1, out=["wrong   random runs", "died in propose(): Aborted"], not_out="contradiction"
    )


@pytest.mark.slow
@pytest.mark.long
def test_undefined_behavior_is_named_by_the_sanitizers_line(t):
    asked = subprocess.run(
        ["cc", "-print-file-name=libasan.so"], capture_output=True, text=True, check=True
    )
    runtime = asked.stdout.strip()
    if not os.path.isabs(runtime):
        pytest.skip("the compiler has no libasan.so")
    start = "    sim_outbox_start(&s->out, &s->config, disk);\n"
    overflow = f"{start}    volatile int big = 2147483647;\n    big += (int)disk->n;\n"
    flags = ["-fsanitize=address,undefined", "-fno-sanitize-recover=all"]
    engine = c_engine(t, (start, overflow), flags=flags)
    t.scenario("a.scenario", RESTART)
    done = t.wavetank(
        "shrink", "--engine", engine, "--json", "a.scenario", env={"LD_PRELOAD": runtime}
    )
    assert "runtime error signed integer overflow" in json.loads(done.out)["cause"], done.story()


@pytest.mark.slow
def test_the_first_message_with_other_bytes_is_named(t):
    random_raw = (
        "pickle.dumps(message) + __import__('os').urandom(4 * (message.type == 'AppendEntries')),"
    )
    engine = edited_example(t, ("pickle.dumps(message),", random_raw))
    done = t.wavetank("run", "--engine", engine, t.scenario("a.scenario", "cluster 2\nelect n1\n"))
    done.expect(1, not_out="footer")
    assert re.search(r"but other raw bytes\n.*n1.*AppendEntries", done.out), done.story()


@pytest.mark.slow
@pytest.mark.long
def test_followers_that_never_apply_in_one_mode_fail_the_check(t):
    engine = edited_example(
        t,
        ("self.members = node.members", "self.members, self.modes = node.members, node.modes"),
        ("if entry.data:", 'if entry.data and (self.raft.role == "leader" or not self.modes):'),
        ('can=("applied",)', 'can=("applied",), modes=("lazy",), deterministic=False'),
    )
    t.wavetank("check", "--engine", engine).expect(1, out=["wrong   modes", "(in the mode lazy)"])


SHARED = ("class Server(wavetank.Server):", "STARTED = []\n\n\nclass Server(wavetank.Server):")
COUNT = (
    "        disk = node.disk\n",
    "        disk = node.disk\n        STARTED.append(node.name)\n",
)


@pytest.mark.slow
@pytest.mark.long
def test_nodes_that_share_a_variable_are_not_independent(t):
    engine = edited_example(
        t,
        SHARED,
        COUNT,
        ("pickle.dumps(message),", "pickle.dumps(message) + b'%d' % len(STARTED),"),
        ("reset=True", "reset=False"),
    )
    expect_contradiction(t, engine, "the engine declares `independent_nodes`", "states-and-limits")


@pytest.mark.slow
def test_a_search_of_every_order_names_what_it_assumes(t):
    t.scenario("a.scenario", "cluster 2\ntimeout n1\nsettle\n")
    t.wavetank("run", "--every-order", "--engine", edited_example(t), "a.scenario").expect(
        0, out="assuming that the nodes share no state (independent_nodes)"
    )


@pytest.mark.slow
def test_start_names_a_learner_but_not_what_a_spare_will_be(t):
    engine = edited_example(t, ('can=("applied",)', 'can=("applied", "change", "learners")'))
    t.scenario("a.scenario", "cluster 3\nlearner n2\nspare n3\nexpect n1 follower\n")
    t.wavetank("run", "--engine", engine, "--engine-log", "log", "a.scenario").expect(0)
    assert '"members":{"voters":["n1"],"learners":["n2"]}' in t.read("log")
    assert "### Learners" in Path(ROOT, "docs/library/engines.md").read_text()


@pytest.mark.slow
def test_a_pre_vote_must_not_claim_the_next_term(t):
    """The election timer only sends a PreVote, and the adapter's claims are the template's."""
    snapshot = '"InstallSnapshot", sent_snapshot, sizeof(message)},'
    pre_vote = "sim_outbox_send(&s->out, RAFT_SNAPSHOT + 1, 2, 1, sizeof(message));"
    engine = c_engine(
        t,
        (snapshot, snapshot + '{"PreVote", vote, sizeof(message)},'),
        ("raft_elect(s->raft);", pre_vote),
    )
    scenario = t.scenario("x.scenario", "cluster 3\ntimeout n1\ncrash n1\nrestart n1\n")
    result = t.wavetank("run", "--engine", engine, scenario).expect(1, out="told others of term 1")
    assert "but its claim is not SIM_CLAIM_FUTURE" in result.out + result.err


@pytest.mark.slow
def test_an_adapter_that_reports_no_applied_command_fails_the_check(t):
    engine = c_engine(t, ("    sim_outbox_applied(&s->out, index, command);\n", ""))
    t.wavetank("check", "--engine", engine).expect(1, "reports neither `applied` nor `restored`")
