"""Under load, a summary has a row for each period and leader, and one for each outage.

LOAD_SEEDS chooses other random runs, and LOAD_ENGINE a library for them."""

import re
from collections import Counter

import pytest
from harness import check_none
from load_pictures import (
    ENGINE,
    FIRST_SEED,
    LAST_SEED,
    LED,
    MINORITY,
    TRACE,
    events_of,
    outages,
    rows,
)
from random_scenarios import under_load, with_outage

SUCCESSES = r'(?:\b(\d+)(?:×| [a-z ]+s) )?"[^:]*?" of .*?[:;] (ok|(the last )?returns)'
APP = 'load app "add 1" every 20ms\nadvance 200ms\n'


def test_three_clients_in_a_partition(t):
    said = rows(t, MINORITY)
    assert len(said) <= 26, said
    assert said[1] == (
        'n1 writes 20× "add 1" of alice and bob to all: ok, the last returns 20; '
        "20 reads of carol at n1 succeed"
    )
    assert outages(said)[0].startswith(
        "outage of alice for 4.01s, from 1.24s, caused by the cut (line 9): "
        "2 writes to n1 timed out"
    )
    own_rows = [row for row in said if row not in outages(said)]
    check_none(row for row in own_rows if re.search("refused|not committed|no answer|lost", row))
    check_none(row for row in said if re.search(r"\d\.\d{3}m?s|\d\d\.\d\dm?s", row))


@pytest.mark.parametrize(
    ("fault", "cause"),
    [
        ("crash n1", "the crash of n1 (line 5)"),
        ("shutdown n1", "the shutdown of n1 (line 5)"),
        ("pause n1", "the pause of n1 (line 5)"),
        ("isolate n1", "the cut (line 5)"),
        ("step_down n1", "the step-down of n1 (line 5)"),
        ("link n1 -> n3 latency 50ms\npause n1", "the pause of n1 (line 6)"),
        ("hold disk n2 n3", "the held disk of n2 and n3 (line 5)"),
        ("crash n3\ndisk n2 slow 2s", "the slow disk of n2 (line 6) and the crash of n3 (line 5)"),
        ("hold disk n1\nhold disk n2 n3", "the held disk of n2 and n3 (line 6)"),
        ("isolate n2\ntransfer n1 -> n2", "the handover of n1 (line 6)"),
    ],
)
def test_the_row_of_an_outage_names_its_fault(t, fault, cause):
    (row, *_) = outages(rows(t, f"{LED}{APP}{fault}\nadvance 3s\n"))
    assert re.search("caused by (.*?): ", row)[1] == cause, row


@pytest.mark.parametrize(
    ("start", "faults", "cause"),
    [
        (
            "cluster 5\noption network tcp\npreset elected n2\n"
            "link n2 <-> n4 n5 latency 25ms..30ms\n"
            'load ann "add 2" every 80ms at n5 timeout 400ms\nadvance 400ms\n',
            "pause n1\ncrash n2\nadvance 1500ms\n",
            "the crash of n2 (line 8) and the pause of n1 (line 7)",
        ),
        (
            LED + 'load alice "add 1" every 30ms\nadvance 200ms\n',
            "remove n1\nadvance 100ms\npause n3\nadvance 700ms\nresume n3\nadvance 1s\n",
            "the removal of n1 (line 5) and the pause of n3 (line 7)",
        ),
        (
            "cluster 3\noption check_quorum on\npreset elected n1\n"
            'load alice "add 1" every 50ms timeout 100ms\nadvance 300ms\n',
            "isolate n1\npause n3\nadvance 2s\n",
            "the pause of n3 (line 7) and the cut (line 6)",
        ),
        (
            LED + 'load w "add 1" every 50ms\nadvance 500ms\n',
            "pause n2\nadvance 100ms\ntransfer n1 -> n2\nadvance 1s\nresume n2\nadvance 1s\n",
            "the handover of n1 (line 7) and the pause of n2 (line 5)",
        ),
    ],
)
def test_a_longer_fault_does_not_hide_how_the_leader_was_lost(t, start, faults, cause):
    (row, *_) = outages(rows(t, start + faults))
    assert re.search("caused by (.*?): ", row)[1] == cause, row


def test_a_leader_is_called_unreached_only_if_it_has_led_for_most_of_the_outage(t):
    load = 'load app "add 1" every 100ms timeout 1s\nadvance 1s\n'
    faults = "crash n1\npause n2\nadvance 2s\nresume n2\nadvance 2s\n"
    (row,) = outages(rows(t, LED + load + faults, "--timeline"))
    assert not re.search("not reach|still trying", row + t.read("out/timeline/a.svg"))


def test_a_single_message_can_be_the_cause(t):
    start = "cluster 2\noption network tcp\npreset elected n1\n"
    start += APP.replace("20ms", "20ms timeout 50ms")
    delay = "await message n1 -> n2 AppendEntries within 1s\ndelay n1 -> n2 AppendEntries 120ms\n"
    (row, *_) = outages(rows(t, f"{start}{delay}advance 1s\n"))
    assert "caused by a delayed message (line 7)" in row


def test_a_fault_beside_the_first_election_is_not_its_cause(t):
    (row,) = outages(rows(t, f"cluster 3\nlink n2 -> n3 latency 9ms\n{APP}advance 1s\n"))
    assert "caused" not in row


def test_a_row_of_writes_names_its_load(t):
    said = rows(t, LED + 'load south "add 1" every 100ms at n3\n' + APP)
    assert 'write "add 1" of south at n3: redirected to n1' in "\n".join(said)
    assert re.search(r'n1 writes 12× "add 1" of south and app to n2 n3: ok', "\n".join(said))


def test_writes_of_the_scenario_are_not_given_to_a_load(t):
    said = "\n".join(rows(t, f'{LED}{APP}propose n1 "add 1"\nadvance 100ms\n'))
    assert 'n1 writes "add 1" to n2 n3' in said
    assert sum(map(int, re.findall(r'(\d+)× "add 1" of app', said))) == 15


def test_the_reads_under_a_deposed_leader_have_their_own_row(t):
    old = 'load old read "get" stale every 50ms at n1\n'
    said = rows(t, f'{LED}{old}{APP}cut n1 <-> n2 n3\nadvance 3s\n')
    (served,) = [row for row in said if re.match(r"(meanwhile, )?n[23] writes", row)]
    assert "old" not in served, said


def test_snapshots_that_replace_each_other_are_one_row(t):
    said = rows(
        t,
        'cluster 1\nlearner n2\noption snapshot_every 20\nelect n1\nload "add 1" every 20ms\n'
        "crash n2\nadvance 1s\ndisk n2 slow 600ms\nrestart n2\nadvance 3s\n",
    )
    (row,) = [row for row in said if "receives" in row]
    assert re.search(r"n2 receives [5-9] snapshots from n1, the newest up to \d+@1", row)


def test_a_section_that_begins_within_an_outage_shows_it(t):
    rows(t, f'{LED}section "A"\n{APP}crash n1 n2\nadvance 1s\nsection "B"\nadvance 1s\n')
    shown = t.wavetank("render", "--summary", "--text", "--section", "2", TRACE).expect(0).out
    assert "outage of app for at least 2s" in shown


def test_random_runs_count_each_success_once(t):
    """And the rows of a load's outages count its failures, unless one outlasts the outage."""
    seen = Counter()
    for seed in range(FIRST_SEED, LAST_SEED + 1):
        run = with_outage(seed, ENGINE, "1h") if seed % 4 > 1 else under_load(seed, ENGINE)
        text = run.text()
        if re.search(r'(?m)^load "', text):
            continue
        said = rows(t, text, "--engine", ENGINE)
        ends = Counter(e["outcome"] for e in events_of(t) if e["kind"] == "client")
        served = 0
        for row in said:
            own = re.search(SUCCESSES, row)
            if own and "(the client still waits)" not in row:
                served += int(own[1] or own[0].count('"') // 2)
            served += sum(map(int, re.findall(r"; (\d+) (?:stale )?reads? of .* succeed", row)))
        failed = sum(
            int(n) * (1 + sum(map(int, re.findall(r"(\d+) similar", row))))
            for row in outages(said)
            for clause in row.split(": ", 1)[-1].split("; ")
            if not re.search("late|skipped", clause)
            for n in re.findall(r"\b(\d+) (?:writes?|reads?|more)", clause)
        )
        given_up = sum(ends[x] for x in ("refused", "unknown", "timeout", "down"))
        loads = len(set(re.findall(r"(?m)^load (\w+)", text)))
        assert served == ends["served"], (seed, said)
        assert given_up <= failed <= given_up + loads, (seed, said)
        seen.update(served=served, failed=failed)
    assert seen["served"] and seen["failed"]


def test_an_outage_has_the_number_of_an_event_of_its_own_load(t):
    text = (
        'cluster 3\npreset elected n1\nload bob "add 1" every 100ms to n1 at n2\n'
        'load alice "add 1" every 100ms\nadvance 250ms\ncut n2 <-> n1\nadvance 100ms\n'
    )
    result = t.wavetank("run", "--summary", "--text", t.write("a.scenario", text)).expect(0)
    (seq,) = re.findall(r"E(\d+) +outage of bob", result.out)
    assert events_of(t)[int(seq) - 1]["name"] == "bob"


def test_a_step_down_before_the_winners_campaign_has_its_own_row(t):
    text = (
        'cluster 3\nelect n1\nisolate n3\npropose n1 "add 1"\nsettle\nheal\n'
        "cut n3 -> n2\ntimeout n3\nsettle\ntimeout n2\nsettle\n"
    )
    step_down, election = rows(t, text)[-3:-1]
    assert step_down == "n1 steps down: it learns of term 2"
    assert election == "n2 leads term 2, elected by n1 n2"


@pytest.mark.parametrize("kind", ["stale", "index"])
def test_a_stale_reader_needs_no_leader(t, kind):
    text = f'cluster 3\nelect n1\nload r read "get" {kind} every 100ms at n3\nadvance 300ms\n'
    (outage,) = outages(rows(t, text + "crash n3\nadvance 500ms\n"))
    assert ("was still trying" in outage) == (kind == "index")
