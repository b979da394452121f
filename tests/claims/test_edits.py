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
EDITS = [
    ("waiting/leg_words.c", '{"reach", "hear"}', '{"hear", "reach"}'),
    (
        "waiting/obstacles.c",
        'wait_names(q, receivers), wait_verb(receivers, "does", "do"), wait_names(q, senders)',
        'wait_names(q, senders), wait_verb(senders, "does", "do"), wait_names(q, receivers)',
    ),
    (
        "waiting/elections.c",
        "campaigns += wait_elector(q, id)->campaigns;",
        "campaigns += wait_elector(q, id)->campaigns + 1;",
    ),
    ("waiting/idle_voters.c", "!sim_has(wait_voters(q, id), id)", "false"),
    (
        "waiting/idle_voters.c",
        "g.count += timers[id].count;",
        "g.count += timers[id].count - (timers[id].count > 1);",
    ),
    ("waiting/request_story.c", 'r.has_ended ? "took" : "has waited"', '"took"'),
    ("waiting/replies.c", "has_taken ? CHUNK_TAKEN : REFUSED", "REFUSED"),
    (
        "waiting/replies.c",
        "wait_name(q, call->voter.vote));",
        "wait_name(q, call->request.send->node_id));",
    ),
    ("waiting/path_story.c", "wait_number(q, sum->failed)", "wait_number(q, sum->failed - 1)"),
    ("waiting/path_story.c", "wait_time(q, s->elections.us)", "wait_time(q, s->elections.us / 2)"),
    (
        "waiting/path_story.c",
        "wait_say_row(q, row->us, text);",
        "wait_say_row(q, row->us / 2, text);",
    ),
    ("waiting/counts.c", "trace_send_of(c->q->t, asked) > c->timeout[m->head.to]", "true"),
    (
        "waiting/quorums.c",
        '"a quorum is %u of %s", lacking.quorum',
        '"a quorum is %u of %s", lacking.quorum + 1',
    ),
    (
        "waiting/election_history.c",
        "c->began->at_us - c->heard->at_us",
        "c->began->at_us - c->heard->at_us + 5000",
    ),
    ("waiting/needed_replies.c", "need.kind == TRACE_NEEDS_REPLY ||", ""),
    ("waiting/outage_words.c", "groups[k].count += g.count;", "groups[k].count += g.count / 2;"),
    ("model/calls.c", "if (why) /*", "if (why && !has_newer_log(t, call)) /*"),
    (
        "model/path_requests.c",
        "call->at_us + delay_us < commit_us) out->legs_n = 0;",
        "delay_us < commit_us) return;",
    ),
    (
        "picture/summary_words.c",
        "x->count - x->term.pre_votes; if (elections)",
        "x->count - x->term.pre_votes - (x->count > 3 + x->term.pre_votes); if (elections)",
    ),
    ("picture/summary_requests.c", 'is_at_once ? "refused" : "fails"', '"refused"'),
    (
        "waiting/outage_story.c",
        "office->term, wait_instant(q, office->began->at_us)",
        "office->term, wait_instant(q, office->began->at_us + 20000)",
    ),
    (
        "waiting/needed_replies.c",
        "wait_names(q, durable), wait_quorum",
        "wait_names(q, durable | writing), wait_quorum",
    ),
    (
        "waiting/needed_replies.c",
        'replied ? "only replies" : "nothing"',
        'replied ? "nothing" : "only replies"',
    ),
    ("waiting/needed_replies.c", 'learns ? "a learner, " : ""', 'learns ? "" : "a learner, "'),
    (
        "waiting/obstacles.c",
        "const bool mutual = !(receivers & ~senders_to(q, links, senders));",
        "const bool mutual = true;",
    ),
    ("waiting/message_words.c", "place, wait_place(q, f.ended));", "place, wait_place(q, f.set));"),
    (
        "waiting/scripted_faults.c",
        "seen.lost += loss.set &&",
        "seen.lost += !seen.lost && loss.set &&",
    ),
    ("waiting/scripted_faults.c", "waits_for_write && !seen.has_write", "waits_for_write"),
    (
        "waiting/election_history.c",
        '"%s had a higher term%s", wait_name(q, messenger),',
        '"%s had a higher term%s", wait_name(q, o->leader),',
    ),
    (
        "waiting/election_history.c",
        "wait_time(q, o->ended->at_us - o->because->at_us)",
        "wait_time(q, (o->ended->at_us - o->because->at_us) / 2)",
    ),
    (
        "waiting/election_history.c",
        "o->term, wait_moment(q, o->began), votes ?",
        "o->term + 1, wait_moment(q, o->began), votes ?",
    ),
    (
        "waiting/elections.c",
        "const sim_set left = lacking & q->running;",
        "const sim_set left = lacking & ~q->running;",
    ),
    (
        "waiting/leg_words.c",
        "return wait_node_fault(q, f, c->faulty | sim_one(f->node));",
        "return wait_node_fault(q, f, c->faulty | sim_one(leg->leader));",
    ),
    ("waiting/leg_words.c", ': e.is_back ? "from" : "to",', ': e.is_back ? "to" : "from",'),
    (
        "waiting/path_story.c",
        "s->timeouts += row->timeouts; if (row->timeouts > 1 ||",
        "s->timeouts += ++((wait_row *)row)->timeouts; if (row->timeouts > 1 ||",
    ),
    (
        "waiting/differences.c",
        "counts[kind]++ < LISTED_MAX",
        "index > first && counts[kind]++ < LISTED_MAX",
    ),
    (
        "waiting/whole_wait.c",
        "wait_names(q, peers_of(q, leader)), wait_time(q, q->counts->lasted_us)",
        "wait_names(q, peers_of(q, leader)), wait_time(q, q->now_us)",
    ),
    (
        "waiting/outage_words.c",
        "add_cause(all, (cause){noun, trace_fault_origin(f), sim_one(f->node)});",
        "add_cause(all, (cause){noun, trace_fault_origin(f), sim_one(f->node % 3 + 1)});",
    ),
    (
        "picture/summary_words.c",
        'JOIN(w, "elected by ", names(w, x->peers))',
        'JOIN(w, "elected by ", names(w, sim_first_nodes(w->s->t->header.nodes_n)))',
    ),
    (
        "picture/summary_requests.c",
        'JOIN(w, "to ", names(w, peers))',
        'JOIN(w, "to ", names(w, others))',
    ),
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
@pytest.mark.parametrize("edit", EDITS, ids=[f"edit{i + 1:02}" for i in range(len(EDITS))])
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
