"""A picture draws the messages that decide a campaign, a request or a snapshot."""

import re

import pytest
from summary_claims import rows_of, sentences_of

LED = "cluster 3\nelect n1\n"
LOAD = 'load "add 1" every 50ms\nadvance 200ms\n'
# With these lines, every message needs more than a page.
ROUTINE = "".join(f'propose leader "add {n}"\nadvance 60ms\nsnapshot leader\n' for n in range(6))
LOST_CHUNK = f"""cluster 3
option snapshot_chunk 8
elect n1
crash n3
{LOAD}snapshot n1
restart n3
await message n1 -> n3 InstallSnapshot offset 8 within 1s
drop n1 -> n3 InstallSnapshot
advance 300ms
"""
FAR_QUORUM = f"{LED}link n1 <-> n3 latency 35ms..40ms\n{LOAD}crash n2\nadvance 300ms\n"


def render(t, text, name, *options):
    return t.wavetank("render", t.write("a.scenario", text), "-o", name, *options).expect(0)


def story(t, text):
    assert "drew the story" in render(t, text, "a.svg").err
    return "\n".join(sentences_of(t.path("a.svg")))


def arrows(t, text, *options):
    """Mermaid's, as "n1 ->> n2 : label"."""
    render(t, text, "a.mmd", *options)
    lines = re.findall(r"(?m)^ *(\S+ --?(?:>>|x) .*)$", t.read("a.mmd"))
    return "\n".join(lines).replace("<br/>", " / ").replace("#40;", "(")


def has_in_order(told, wanted):
    return re.search(".*".join(map(re.escape, wanted.split(" ~ "))), told, re.S)


# In the wanted rows, " ~ " stands for any text.
@pytest.mark.parametrize(
    ("text", "wanted"),
    [
        pytest.param(
            f"{LED}{LOAD}crash n1\nelect n2\n",
            "RequestVote n2 → n3 T2 ~ n2 leads term 2",
            id="a winner under a load",
        ),
        pytest.param(
            f"cluster 3\noption pre_vote on\nelect n1\n{LOAD}cut n1 -> n2\nadvance 500ms\nheal\n",
            "PreVote n2 → n1 ~ n1 refuses: it is the leader ~ n2 follows n1",
            id="a loser under a load, and its end",
        ),
        pytest.param(
            "cluster 3\ntimeout n1\ndrop n1 -> n2\nsettle\n",
            "RequestVote n1 → n3 T1 ~ n1 leads term 1",
            id="a first election with a loss",
        ),
        pytest.param(
            f'{LED}propose n1 "add 50" as w\nsettle\n',
            'AppendEntriesReply n2 → n1 ok match 2 · write "add 50" as w (2@1): ok',
            id="a named write",
        ),
        pytest.param(
            'cluster 5\nelect n1\npartition n1 n2 | others\npropose n1 "add 50" as w\nsettle\n'
            "crash n1\nheal\nelect n3\n",
            "pending ~ AppendEntriesReply n2 → n1 ok match 2\nn1 crashes",
            id="a write without a quorum",
        ),
        pytest.param(
            'cluster 5\nelect n1\nread n1 "get"\nsettle\n',
            "heartbeat T1 round 1\nAppendEntriesReply n2 n3 → n1 ok match 1 round 1\nread",
            id="a read",
        ),
        pytest.param(
            'cluster 5\nelect n1\npartition n1 n2 | others\nread n1 "get" as r\nsettle\nheal\n',
            "n1 → n2 heartbeat T1 round 1 ~ n2 → n1 ok match 1 round 1\nthe network heals",
            id="a read without a quorum",
        ),
        pytest.param(
            f"{LED}transfer n1 -> n3\nsettle\n",
            "RequestVote n3 → n1 ~ n1 steps down: it learns of term 2\n ~ n3 leads term 2",
            id="a step-down before the election",
        ),
        pytest.param(
            f'{LED}load app "add 1" every 50ms timeout 200ms\nadvance 300ms\npause n1\n'
            "advance 900ms\nresume n1\nadvance 100ms\n",
            'n1 resumes\nn1 writes 3× "add 1" of app: pending ~ repairs n1',
            id="an entry whose client has given up",
        ),
        pytest.param(
            f'{LED}{LOAD}read n2 "get" as r\nawait r ok within 1s\n',
            'ReadIndex n2 → n1 ~ round 1 ~ ReadIndexReply n1 → n2 ~ as r at n2: returns',
            id="a follower's read under a load",
        ),
        pytest.param(
            'cluster 3\noption lease_reads on\nelect n1\nadvance 70ms\nread n1 "get" lease\n',
            "n1 → n2 heartbeat T1 ~ AppendEntriesReply n2 → n1 ok match 1\nlease read",
            id="a lease",
        ),
        pytest.param(
            "cluster 3\nspare n4\nelect n1\nadd n4\nsettle\n",
            'n4 → n1 ok match 1\nn1 writes "add n4" ~ n2 n3 → n1 ok match 2\nchange "add n4"',
            id="a new member",
        ),
        pytest.param(
            f'{LED}propose n1 "add 50"\ndrop n1 -> n3\nsettle\ntransfer n1 -> n3\nsettle\n',
            "AppendEntriesReply n3 → n1 ok match 2\nTimeoutNow n1 → n3",
            id="a handover",
        ),
        pytest.param(
            f"{LED}heartbeat n1\nsettle\n", "AppendEntries n1 → n2 n3 heartbeat T1\n", id="a line"
        ),
        pytest.param(
            FAR_QUORUM,
            "n2 crashes ~ AppendEntriesReply n3 → n1 ok match 6 (sent at ~ on a slow link) · write",
            id="a slow acknowledgment under a load",
        ),
        pytest.param(
            f"{LED}crash n3\ndisk n1 slow 80ms\n{LOAD}",
            'AppendEntriesReply n2 → n1 ok match 3\n2 writes "add 1" (2@1…3@1): ok',
            id="a commit that waits for the leader's disk",
        ),
        pytest.param(
            f'{LED}isolate n3\npropose n1 "add 50"\nconverge\nsnapshot n1\nheal\nheartbeat n1\n'
            "settle until InstallSnapshot\nduplicate n1 -> n3\nsettle\n",
            "n3 installs ~ bytes 0–45 of 45 duplicate",
            id="a copy of a snapshot",
        ),
        pytest.param(
            f"{LED}{LOAD}cut n1 <-> n2 n3\nadvance 60ms\nheal\n",
            "\nn1 is cut off\n ~ AppendEntries n1 → n2 n3",
            id="one line cuts several links",
        ),
        pytest.param(
            LOST_CHUNK.replace("drop n1 -> n3 InstallSnapshot", "crash n3\nrestart n3"),
            "n3 crashes ~ has 0 bytes ~ bytes 0–8 of 45 ~ n3 installs",
            id="a snapshot that begins again",
        ),
        pytest.param(
            f'{LED}load api "add 1" every 50ms timeout 90ms\ncut n2 n3 -> n1\nadvance 99ms\n'
            "crash n1\nheal\nelect n2\n",
            "n1 → n2 T1 +2@1 ~ AppendEntriesReply n2 → n1 ok match 2 · lost",
            id="the request of a lost acknowledgment in an outage",
        ),
        pytest.param(
            LOST_CHUNK,
            "refuses: log ends at 1@1 ~ bytes 0–8 ~ has 8 bytes\ndropped: InstallSnapshot ~ "
            "bytes 8–16 of 45 (3 more follow) ~ n3 installs ~ has 45 bytes, done",
            id="a snapshot under a load",
        ),
        pytest.param(
            'cluster 3\npreset log n1 n2 "1@1 2@1 3@3 4@3"\npreset log n3 "1@1 2@2 3@2 4@2"\n'
            "preset term all 3\nelect n1\n",
            "n3 refuses: has 4@2, not 4@3 ~ n3 refuses: has 2@2, not 2@1 ~ n1 repairs n3",
            id="each step back",
        ),
        pytest.param(
            f"{LED}link n1 -> n3 loss 100%\nadvance 120ms\nheal\n",
            "AppendEntries n1 → n3 heartbeat T1 · lost: lossy (1 more follows)",
            id="a lossy link",
        ),
    ],
)
def test_a_story_draws_what_decides(t, text, wanted):
    told = story(t, text + ROUTINE)
    assert has_in_order(told, wanted), told


def test_a_line_in_a_loop_and_a_slow_link_get_one_acknowledgment(t):
    loop = 'repeat 5\npropose n1 "add 1" as w\nsettle\nend\n'
    assert story(t, LED + loop + ROUTINE).count("AppendEntriesReply") == 1
    assert story(t, FAR_QUORUM + ROUTINE).count("AppendEntriesReply") == 1


def test_a_story_that_would_outgrow_its_page_has_fewer_messages(t):
    def writes(n):
        return LED + "".join(f'propose n1 "add 1" as w{i}\nsettle\n' for i in range(n))

    assert story(t, writes(24)).count("AppendEntriesReply") == 24
    assert "AppendEntriesReply" not in story(t, writes(25))


def test_a_message_does_not_split_a_prompt_write_of_a_load(t):
    told = story(t, f"{LED}crash n3\n{LOAD}restart n3\nadvance 200ms\n{ROUTINE}")
    assert "n3 refuses" in told and "pending" not in told, told


def test_no_later_write_of_a_load_succeeds_above_a_slow_acknowledgment(t):
    told = story(t, f"{LED}disk n2 slow 80ms\ncrash n3\n{LOAD}advance 200ms\n{ROUTINE}")
    assert ": ok" not in told[: told.index("AppendEntriesReply")], told


@pytest.mark.parametrize(
    ("text", "wanted"),
    [
        (LOST_CHUNK, "refused ~ bytes 0–8 ~ lost: dropped ~ bytes 8–16 ~ has 45 bytes, done"),
        (FAR_QUORUM.replace("35ms..40ms", "15ms..16ms"), "n3 -->> n1 : ok match 6"),
        (f"{LED}{LOAD}cut n1 -> n3\nadvance 100ms\n", "n1 -x n3"),
        (
            f"{LED}{LOAD}pause n3\nadvance 100ms\nresume n3\nadvance 9ms\n",
            "n3 : AppendEntries T1 +6@1",
        ),
    ],
)
def test_the_bands_of_a_load_leave_out_what_decides(t, text, wanted):
    drawn = arrows(t, text, "--messages")
    assert has_in_order(drawn, wanted), drawn


def test_an_arrow_of_folded_writes_names_no_batch(t):
    drawn = arrows(t, f"{LED}{LOAD}crash n1\nelect n2\n{ROUTINE}")
    assert has_in_order(drawn, "n1 ->> n2 : AppendEntries\nn1 ->> n3 : n1 writes 4×"), drawn


def test_a_copy_that_leaves_after_the_commit_stands_below_it(t):
    text = (
        "cluster 3\npreset elected n1\ncut n1 <-> n3\nawait n3 leader within 1s\n"
        'await n1 follower within 200ms\nheal\npropose n3 "add 1" as w\n'
        "await w ok within 200ms\nadvance 100ms\n"
    )
    told = story(t, text)
    assert has_in_order(told, 'n3 writes "add 1" as w to n2: pending ~ ok, returns 1 ~ n1'), told


def test_an_answer_does_not_join_the_arrow_to_another_node(t):
    text = (
        "cluster 3\noption check_quorum on\noption pre_vote on\npreset elected n1\n"
        'cut n2 n3 -> n1\npropose n1 "add 1" as w\nawait n1 follower within 1s\n'
        "await leader other than n1 within 2s\nheal\nadvance 200ms\n"
    )
    told = story(t, text)
    assert re.search(r"committed by n3\n.* as w .*ok, returns 1", told), told


def test_a_lost_refusal_keeps_its_reason(t):
    held = 'hold n1 -> n3\npropose n1 "add 1"\nsettle\ncrash n1\nelect n2\nrelease n1 -> n3\n'
    drawn = arrows(t, f"{LED}{held}settle\n", "--messages")
    assert "n3 --x n1 : refused (stale term), lost: node is down" in drawn


def test_a_vote_that_is_cleared_is_no_vote_for_anybody(t):
    behind = 'isolate n3\npropose n1 "add 1"\nsettle\nsnapshot n1\nheal\nheartbeat n1\nsettle\n'
    told = story(t, f"cluster 3\nbug snapshot_clears_vote\nelect n1\n{behind}{ROUTINE}")
    assert "n3 forgets its vote" in told, told


def test_a_retry_says_so(t):
    first = 'request alice "add 5" to n1 as w\ndrop n1 -> alice\nsettle\n'
    drawn = arrows(t, f"{LED}{first}retry w to n1\nsettle\n", "--messages")
    assert "->> n1 : add 5, retry" in drawn


def test_a_result_labels_the_last_arrow_and_each_arrow_names_its_message(t):
    drawn = arrows(t, "cluster 5\nelect n1\ncrash n1\nelect n2\n" + ROUTINE)
    assert has_in_order(
        drawn,
        "n2 ->> n5 : RequestVote T2 last 1@1\nn3 -->> n2 : RequestVoteReply granted\n"
        "n4 -->> n2 : RequestVoteReply granted / n2 leads term 2 ~ "
        'n2 ->> n4 : AppendEntries +3@2\nn2 ->> n5 : n2 writes "add 0" to n3 n4 n5: ok',
    ), drawn


def test_a_label_is_broken_before_a_remark_and_before_what_follows(t):
    drawn = arrows(t, LOST_CHUNK + ROUTINE)
    assert "bytes 8–16 of 45 / (3 more follow)" in drawn
    assert "bytes 40–45 of 45 / n3 installs" in drawn


def test_rounds_that_lose_different_messages_are_no_loop(t):
    start = "cluster 2\noption election_timeout 5s..6s\nelect n1\nconverge\n"
    drawn = arrows(t, start + "link n1 <-> n2 loss 60%\nadvance 900ms\n", "--messages")
    assert "heartbeat lost" in drawn and "ok lost" in drawn
    assert "heartbeats" in t.read("a.mmd") and "loop" not in t.read("a.mmd")
    render(t, start + "cut n1 -> n2\nadvance 900ms\n", "a.mmd", "--messages")
    assert "loop 50 ms later:<br/>n1: 18 heartbeats,<br/>" in t.read("a.mmd")


def test_a_loop_names_its_node_first(t):
    text = f'{LED}crash n3\nignore n1 -> n2 AppendEntries "busy"\n'
    render(t, text + "heartbeat n1\nsettle\nadvance 140ms\n", "a.puml", "--messages")
    assert "n1: once, then 2 heartbeats" in t.read("a.puml")


def test_the_first_grant_of_a_double_vote_is_connected_with_the_failure(t):
    text = "cluster 3\nbug vote_twice\ncut n1 <-> n2\ntimeout n1\ndeliver n1 -> n3\n"
    text += 'deliver n3 -> n1\ndrop n1 -> n3\ntimeout n2\nsettle\n'
    text += 'expect violation "Election Safety"\n'
    assert "n3 -->> n1 : ● granted T1" in arrows(t, text)


def test_a_denial_after_the_end_of_a_campaign_says_so(t):
    text = "cluster 4\nelect n1\nisolate n4\nremove n4\nconverge\nheal\ntimeout n4\nsettle\n"
    drawn = arrows(t, text, "--messages")
    assert "denied T1 / ignored: a vote for an election that is over" in drawn


def test_the_bar_of_a_pre_candidate_ends_with_its_role(t):
    """The story is too long to draw the heartbeat that ends the pre-vote."""
    text = "cluster 3\noption pre_vote on\nelect n1\ncut n1 -> n3\nadvance 400ms\nheal\n"
    story(t, text + 'advance 300ms\nnote "Later"\n' + ROUTINE * 5)
    rows = [row for _, words, row in rows_of(t.path("a.svg")) if words == "Later"]
    later = float(rows[0].find("{*}text").get("y"))
    ends = re.findall(r'class="can pre[^>]*V([\d.]+)', t.read("a.svg"))
    assert max(map(float, ends)) < later - 15


@pytest.mark.parametrize(("line", "rise"), [("drop n1 -> n3", 13), ("crash n3", 0)])
def test_a_line_stands_beside_its_cross_and_the_wait_above_it(t, line, rise):
    text = "cluster 3\npreset elected n1\nawait message n1 -> n3 AppendEntries within 1s\n"
    render(t, f"{text}{line}\n", "a.svg")
    page = t.read("a.svg")

    def y_of(words):
        return float(re.findall(rf' y="([\d.]+)"[^>]*>(?:<tspan[^>]*>)?{words} ?<', page)[-1])

    label = y_of("heartbeat" if rise else "crash")
    assert y_of(line.replace(">", "&gt;")) == label - rise


SPLIT = """cluster 5
preset elected n1
crash n1
timeout n2
timeout n3
deliver n2 -> n4
deliver n3 -> n5
settle
section "Second round"
elect n3
"""


def test_the_bar_of_a_candidate_reaches_the_request_that_ends_it(t):
    story(t, SPLIT + ROUTINE)
    rows = [row for _, words, row in rows_of(t.path("a.svg")) if words == "Second round"]
    heading = float(rows[0].find("{*}text").get("y"))
    ends = re.findall(r'class="can[^>]*V([\d.]+)', t.read("a.svg"))
    assert min(map(float, ends)) > heading + 10


def test_each_denial_has_its_own_reason(t):
    drawn = arrows(t, SPLIT + ROUTINE).replace("#58;", ":")
    assert "n3 -->> n2 : RequestVoteReply denied T2: / it has voted for itself\n" in drawn
    assert "n5 -->> n2 : RequestVoteReply denied T2: / it has voted for another" in drawn


def test_an_election_draws_no_vote_without_its_request(t):
    assert "RequestVote" not in arrows(t, LED + ROUTINE)
    assert "n1 leads term 1" in t.read("a.mmd")


def test_rounds_with_a_held_message_are_no_loop(t):
    text = f"{LED}hold n1 -> n2 TimeoutNow\ntransfer n1 -> n2\nadvance 400ms\n"
    render(t, text, "a.mmd", "--messages")
    assert "+ TimeoutNow" in t.read("a.mmd").replace("<br/>", " ")
    assert not re.search("loop .*TimeoutNow", t.read("a.mmd"))


def test_a_line_that_is_over_before_a_gap_stands_above_it(t):
    text = "cluster 3\npreset elected n1\nhold disk n1\ncrash n1\nrelease disk n1\nelect n2\n"
    render(t, text, "a.svg")
    page = t.read("a.svg")
    release, gap, elect = (
        float(re.search(rf' y="([\d.]+)"[^>]*>(?:<tspan[^>]*>)?{words}', page)[1])
        for words in ("release disk n1", r"\+2\d\d ms", "elect n2")
    )
    assert release < gap < elect


def test_a_forgotten_vote_and_its_victory_are_connected_with_the_failure(t):
    text = "cluster 3\nbug vote_not_durable\ncut n1 <-> n2\ntimeout n1\nsettle until n1 leader\n"
    text += "drop all n1 -> n3\ncrash n3\nrestart n3\ntimeout n2\nsettle\n"
    assert "n3 -->> n1 : ● granted T1" in arrows(t, text + 'expect violation "Election Safety"\n')
    assert "● leader T1" in t.read("a.mmd")
