"""One build of the C template that can break each rule of Figure 2."""

import re
import shutil
import subprocess
from pathlib import Path

import pytest
from harness import ROOT

TEMPLATE = Path(ROOT, "sim/engines/new/c")
NOTHING = "(void)0"
CHOICE = """
#include <stdlib.h>
#include <string.h>
#define IS(name) (getenv("MISTAKE") && strstr(getenv("MISTAKE"), #name))
"""
ELECTED = "cluster 3\nelect n1\n"
ELECTS = "cluster 3\nawait n1 follows leader within 1s\n"
WRITES = ELECTED + 'propose n1 "add 1"\nadvance 800ms\n'
DEPOSED = ELECTED + "isolate n1\nelect n2\nheal\n"
DIVERGED = ELECTED + 'isolate n1\npropose n1 "add 1"\npropose n1 "add 2"\nsettle\nelect n2\n'
REPAIRED = DIVERGED + "heal\nadvance 100ms\n"
BEHIND = ELECTED + 'isolate n3\npropose n1 "add 1"\nsettle\n'
RIVALS = "cluster 3\ntimeout n1\ntimeout n2\nsettle\n"
LATE_APPEND = ELECTED + 'hold n1 -> n2\npropose n1 "add 1"\npropose n1 "add 2"\nreorder n1 -> n2\n'

# By rule: a scenario, what the report says of the server, and the edits that make the mistake.
# An edit replaces the part in « », in the first place that has the text.
MISTAKES = {
    "term_never_falls": (
        DEPOSED + "heartbeat n1\nsettle\n",
        "goes from term 2 back to term 1",
        {"if («m->term > r->term») {": "m->term != r->term"},
    ),
    "higher_term_is_adopted": (
        DEPOSED + "heartbeat n2\nsettle\n",
        "n1 gets AppendEntries of term 2 in term 1, and stays leader",
        {
            "«save(r, m->term, 0)»": "r->role == RAFT_LEADER ? (void)0 : save(r, m->term, 0)",
            "        «r->role = RAFT_FOLLOWER»;\n        r->leader = 0;": (
                "r->role = r->role == RAFT_LEADER ? RAFT_LEADER : RAFT_FOLLOWER"
            ),
        },
    ),
    "term_has_a_source": (
        "cluster 3\ntimeout n1\ndeliver n1 -> n2\n",
        "n2 gets RequestVote of term 1, and enters term 2",
        {"save(r, «m->term», 0)": "m->term + 1"},
    ),
    "role_is_kept": (
        "cluster 2\ntimeout n1\nsettle\n",
        "n1 is candidate in term 1, and becomes a follower",
        {
            "if (m->yes && m->term == r->term)\n            «r->votes[m->from] = true»;": (
                "(r->role = RAFT_FOLLOWER)"
            )
        },
    ),
    "campaign_raises_term": (
        ELECTED,
        "n1 is in term 0, and campaigns in term 0",
        {"save(r, «r->term + 1», r->id)": "r->term"},
    ),
    "term_is_saved": (
        ELECTED,
        "n1 sends RequestVote in term 1, but has saved only term 0",
        {"«r->io->save(r->program, term, vote)»": NOTHING},
    ),
    "vote_is_kept": (
        "cluster 2\ntimeout n1\nsettle\n",
        "n2 forgets its vote for n1 in term 1",
        {"        «r->leader = m->from»;": "(save(r, r->term, 0), r->leader = m->from)"},
    ),
    "new_term_has_no_vote": (
        DEPOSED,
        "n2 has a vote for n1 in term 2|n3 has a vote for n1 in term 2",
        {"save(r, m->term, «0»)": "r->vote"},
    ),
    "stale_candidate_is_refused": (
        "cluster 2\npreset term n2 2\ntimeout n1\nsettle\n",
        "n2 is in term 2, and grants n1 a vote that it asked for in term 1",
        {"yes = «m->term == r->term» && complete": "true"},
    ),
    "second_candidate_is_refused": (
        RIVALS,
        "has voted for n. in term 1, and grants its vote to n., too",
        {"complete && «(!r->vote || r->vote == m->from)»": "true"},
    ),
    "outdated_log_is_refused": (
        BEHIND + "heal\ntimeout n3\nsettle\n",
        "whose log ends at 1@1, although its own ends at 2@1",
        {"&& «complete» && ": "true"},
    ),
    "vote_is_saved": (
        ELECTED,
        "n2 grants its vote to n1 in term 1, and its disk does not have it",
        {"«save(r, r->term, m->from)»": "(void)(r->vote = m->from)"},
    ),
    "vote_is_granted": (
        ELECTS,
        "although it has voted for no other, and the candidate's 0@0 is not behind",
        {"«m->index >= r->last»": "m->index > r->last"},
    ),
    "stale_leader_is_refused": (
        DEPOSED + "heartbeat n1\nsettle\n",
        "is in term 2, and accepts AppendEntries of term 1 from n1",
        {"    bool yes = «m->term == r->term»;": "true"},
    ),
    "candidate_follows_leader": (
        RIVALS,
        "gets AppendEntries from n., the leader of its term 1, and stays candidate",
        {"    if (yes) {\n        «r->role = RAFT_FOLLOWER»;": "r->role"},
    ),
    "mismatch_is_refused": (
        DIVERGED + "elect n3\nheal\nheartbeat n3\nsettle\n",
        "n1 accepts a request that follows 2@2, although its log has 2@1",
        {"yes = «has_entry(r, m->index, m->index_term)»": "m->index <= r->last"},
    ),
    "match_is_accepted": (
        "cluster 2\ntimeout n1\nsettle until n1 leader\nheartbeat n1\ndeliver n1 -> n2\n",
        "n2 refuses the request of n1, although its log matches at 0@0",
        {"(index <= r->last && «term_at(r, index) == term»)": "term_at(r, index) != term"},
    ),
    "only_conflicts_are_deleted": (
        LATE_APPEND + "release n1 -> n2\nsettle\n",
        "n2 deletes entry 3, which conflicts with nothing",
        {"while (yes && «known < m->n» && has": "false"},
    ),
    "conflict_is_deleted": (
        REPAIRED,
        "n1 keeps 2@1, although the leader sends 2@2",
        {
            "«has_entry(r, m->index + 1 + known, m->entries[known].term)»": (
                "m->index + known < r->last"
            )
        },
    ),
    "entries_are_appended": (
        ELECTED,
        "accepts 1@1, but does not write it to its log",
        {"    if («yes && known < m->n»)\n": "false"},
    ),
    "entries_are_saved": (
        'cluster 2\nelect n1\nhold disk n1\npropose n1 "add 1"\nsettle\n',
        "n1 counts itself to commit 2@1",
        {
            "r->match[r->id] = «r->durable»": "r->last",
            "«raft_propose(s->raft, entry, sizeof *entry)»": (
                "(s->out.in_parallel = true, s->out.saved = 0, raft_propose(s->raft, "
                "entry, sizeof *entry))"
            ),
        },
    ),
    "reply_names_the_match": (
        ELECTED,
        "acknowledges index 0, but the request ends at 1",
        {"yes ? «m->index + m->n» : 0": "m->index"},
    ),
    "follower_commit_is_bounded": (
        ELECTED,
        "commits up to 1, but the leader's commit index is 0",
        {"    if («r->commit < m->commit» && r->commit < agreed)": "(r->commit = agreed, false)"},
    ),
    "follower_commits": (
        WRITES,
        "learns that its entry 1 is committed, and does not commit it in 600ms",
        {"&& «r->commit < agreed»)": "false"},
    ),
    "request_is_answered": (
        ELECTS,
        "does not answer the RequestVote of n. in term 1",
        {"«on_vote(r, m)»;": NOTHING},
    ),
    "message_has_current_term": (
        "cluster 2\ntimeout n1\nsettle\n",
        "n2 is in term 1, but its RequestVoteReply says term 0",
        {"m.term = «r->term»": "m.type == RAFT_VOTED ? 0 : r->term"},
    ),
    "leader_restarts_timer": (
        WRITES,
        "lets its timer run on, and campaigns only .* after it has heard its leader",
        {"«r->io->wait(r->program)»;\n        yes =": NOTHING},
    ),
    "vote_restarts_timer": (
        "cluster 2\ncut n2 -> n1\nadvance 2s\n",
        "n2 lets its timer run on, and campaigns only .* after it has voted",
        {"    if (yes)\n        «r->io->wait(r->program)»": NOTHING},
    ),
    "timeout_starts_election": (
        ELECTS,
        "starts no election when its timer expires",
        {"«raft_elect(s->raft)»": NOTHING},
    ),
    "candidate_votes_for_itself": (
        ELECTED,
        "n1 campaigns in term 1 without saving a vote for itself",
        {"r->term + 1, «r->id»)": "0"},
    ),
    "candidate_asks_all": (
        ELECTED,
        "n1 campaigns in term 1, and does not ask n3",
        {"        if («r->servers[i] != r->id»)\n            send": "i == 1"},
    ),
    "candidate_names_its_log": (
        DEPOSED,
        "n2 names 2@1, but its log ends at 1@1",
        {".index = «r->last»,": "r->last + !!r->last"},
    ),
    "leader_needs_quorum": (
        ELECTED,
        "n1 becomes leader of term 1 with the vote of n1, out of 3 voters",
        {"|| «n <= r->servers_n / 2»)": "false"},
    ),
    "quorum_elects": (
        ELECTS,
        "has the votes of n. and n. in term ., and stays candidate",
        {"n += «r->votes[r->servers[i]]»;": "0"},
    ),
    "campaign_is_repeated": (
        "cluster 2\nisolate n1\nadvance 3s\n",
        "campaigns here, and its election timer does not expire",
        {"true;\n    «r->io->wait(r->program)»": NOTHING},
    ),
    "only_leader_replicates": (
        ELECTED + "timeout n2\n",
        "n2 has not won term 2, and sends n1 AppendEntries of that term",
        {
            "    «count_votes(r)»;\n}\n\nstatic void on_vote": (
                "r->id == 2 ? (r->next[1] = 1, replicate(r, 1)) : count_votes(r)"
            )
        },
    ),
    "only_leader_appends": (
        ELECTED,
        "n1 leads term 1, and appends 1@0",
        {"&(raft_entry){.term = «r->term»}": "0"},
    ),
    "command_is_appended": (
        WRITES,
        "n1 leads, and neither appends nor refuses the command in 600ms",
        {
            "«raft_propose(s->raft, entry, sizeof *entry)»": "0",
            "«sim_outbox_refuse(&s->out, ticket, NULL, (sim_id)s->raft->leader)»": NOTHING,
        },
    ),
    "request_shows_the_log": (
        WRITES,
        "n1 sends n2 1@2 as the previous entry, but its log has 1@1",
        {".index_term = «term_at(r, next - 1)»": "2 * term_at(r, next - 1)"},
    ),
    "request_shows_the_commit": (
        WRITES,
        "n1 has committed up to 1, and tells n2 0",
        {".commit = «r->commit»,": "0"},
    ),
    "leader_sends_heartbeats": (
        WRITES,
        "n1 sends n2 nothing when its heartbeat timer expires",
        {"«raft_heartbeat(s->raft)»": NOTHING},
    ),
    "leader_sends_entries": (
        WRITES,
        "n1 appends entry 1, and does not send it to n2",
        {".n = «(uint32_t)(r->last + 1 - next)»": "0"},
    ),
    "success_advances": (
        "cluster 2\noption settle_limit 200\nelect n1\n",
        "n1 learns that n2 has entry 1, and sends it that entry again and again",
        {"«r->next[m->from] = r->match[m->from] + 1»;": "(replicate(r, m->from), 0)"},
    ),
    "refusal_steps_back": (
        "option settle_limit 300\n" + BEHIND + "elect n2\nheal\nheartbeat n2\nsettle\n",
        "n2 learns that the log of n3 differs at index 2",
        {"«r->next[m->from]--»": "0"},
    ),
    "commit_needs_quorum": (
        ELECTED,
        "n1 commits 1@1, which it knows to be only on n1, out of 3 voters",
        {"if («n > r->servers_n / 2»)": "n > 0"},
    ),
    "commit_needs_current_term": (
        ELECTED
        + 'cut n2 -> n1\nisolate n3\npropose n1 "add 1"\nsettle\ncrash n1\nrestart n1\nheal\n'
        "isolate n3\ntimeout n1\nsettle\n",
        "n1 leads term 2, and commits 2@1 by counting its copies",
        {
            "&& «r->log[i].term == r->term»;": "true",
            "«append(r, r->last + 1, &(raft_entry){.term = r->term}, 1)»": (
                "r->term == 1 ? append(r, 1, &(raft_entry){.term = 1}, 1) : (void)0"
            ),
        },
    ),
    "quorum_commits": (
        WRITES,
        "n1 knows that a majority has 1@1, and does not commit it in 600ms",
        {"            «r->commit = i»;": "0"},
    ),
    "commit_never_falls": (
        WRITES + "elect n2\n",
        "lowers its commit index from 2 to 0",
        {
            "«*out = ((const server *)self)->out.view»": (
                "(*out = ((const server *)self)->out.view, "
                "out->commit *= out->role != SIM_CANDIDATE, *out)"
            )
        },
    ),
    "entries_are_applied_in_order": (
        WRITES + 'propose n1 "add 2"\nsettle\n',
        "n1 applies a later entry, and has not applied entry 2",
        {
            "«r->io->apply(r->program, r->applied, &r->log[r->applied])»": (
                "r->applied == 2 ? (void)0 : "
                "r->io->apply(r->program, r->applied, &r->log[r->applied])"
            )
        },
    ),
    "committed_is_applied": (
        WRITES,
        "n1 commits entry 2, and its library does not apply it in 600ms",
        {"while (r->applied < r->commit && «r->applied < r->last»)": "r->role != RAFT_LEADER"},
    ),
}
OTHER_MISTAKES = {
    "previous_term_is_lost": {".index_term = «term_at(r, next - 1)»": "0"},
    "silent_vote": {
        "«send(r, (raft_message){.type = RAFT_VOTED, .to = m->from, .yes = yes})»": NOTHING
    },
    "denied_vote": {".type = RAFT_VOTED, .to = m->from, .yes = «yes»": "false"},
    "heartbeat_truncates": {
        ".n = «(uint32_t)(r->last + 1 - next)»": "r->durable < r->last ? r->last + 1 - next : 0",
        "if («yes && known < m->n»)": (
            "m->n ? known < m->n : (append(r, 1, &(raft_entry){.term = 1}, 1), false)"
        ),
    },
    "snapshot_not_stored": {"«r->io->install(r->program, s)»": NOTHING},
    "leader_overwrites": {
        "«append(r, r->last + 1, &(raft_entry){.term = r->term}, 1)»": (
            "append(r, r->last + !r->last, &(raft_entry){.term = r->term}, 1)"
        )
    },
    "fickle_candidate": {
        "    «count_votes(r)»;\n}\n\nstatic void on_vote": "(void)(r->role = RAFT_FOLLOWER)"
    },
}


def with_mistakes(texts):
    """Turns each edited expression into a choice. Edits may share a place or be nested."""
    insertions = {file: [] for file in texts}
    for name, edits in [
        *((name, row[2]) for name, row in MISTAKES.items()),
        *OTHER_MISTAKES.items(),
    ]:
        for place, new in edits.items():
            before, old, after = re.split("[«»]", place)
            file = next((f for f, text in texts.items() if before + old + after in text), None)
            assert file, f"the template has no {place!r}"
            start = texts[file].index(before + old + after) + len(before)
            insertions[file] += [
                (start, -len(old), f"(IS({name}) ? ({new}) : ("),
                (start + len(old), 0, "))"),
            ]
    for file, text in texts.items():
        for at, _, words in sorted(insertions[file], reverse=True):
            text = text[:at] + words + text[at:]
        yield file, CHOICE + text


@pytest.fixture(name="engine", scope="module")
def mistaken_engine(tmp_path_factory):
    if not shutil.which("cc"):
        pytest.skip("cc is not installed")
    folder = tmp_path_factory.mktemp("mistakes")
    texts = {file: (TEMPLATE / file).read_text("utf-8") for file in ("raft.c", "my_raft.c")}
    for file, text in with_mistakes(texts):
        (folder / file).write_text(text, "utf-8")
    flags = ["-w", "-shared", "-fPIC", f"-I{ROOT}", f"-I{TEMPLATE}", "-o", "mistaken.so"]
    subprocess.run(["cc", *flags, *texts], cwd=folder, check=True)
    return str(folder / "mistaken.so")
