"""run --annotate, and the same effects in reports."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT, check, needs_bugs
from screen import Screen

EXAMPLE = """cluster 3
elect n1              # n1 leader T1 last 1@1 commit 1
isolate n3            # cut n3 | n1 n2
propose n1 "add 1"    # n1 last 2@1; 1 lost, 1 in flight
settle                # n1 commit 2; n2 last 2@1
heal                  # healed
settle                # nothing changes
"""


def bare(text):
    return "".join(line.split("    #")[0].rstrip() + "\n" for line in text.splitlines())


def annotate(t, text, *options, code=0):
    """The output as bytes decoded without any conversion of line ends."""
    t.write("x.scenario", text)
    command = [PROGRAM, "run", "--annotate", *options, "x.scenario"]
    done = subprocess.run(
        command, cwd=t.folder, env=t.environment(), capture_output=True, check=False
    )
    check(done.returncode == code, done)
    return done.stdout.decode()


def expect_annotated(t, wanted, *options, code=0):
    """The bare text gives `wanted`, and so does `wanted` itself."""
    for text in (bare(wanted), wanted):
        found = annotate(t, text, *options, code=code)
        check(found == wanted, found)


def events(t):
    *lines, footer = map(json.loads, t.lines("out/json/x.trace.jsonl")[1:])
    del footer["file_checksum"]
    return [*lines, footer]


def test_each_line_gets_its_effect(t):
    expect_annotated(t, EXAMPLE)
    check(bare(EXAMPLE) != EXAMPLE, "nothing was removed")
    r = t.wavetank("run", "--annotate", "--no-trace", "-", stdin=bare(EXAMPLE)).expect(0)
    check((r.out, r.err) == (EXAMPLE, ""), r.story())


@pytest.mark.parametrize(
    ("old", "loss"),
    [
        ("1@1 2@2 3@2", "; n3 loses 2@2 3@2"),
        ("1@1 2@2", "; n3 loses 2@2"),
        ("1@1 2@2 3@2 4@2 5@2", "; n3 loses 2@2 3@2 4@2 5@2"),
        ("1@1 2@2 3@2 4@2 5@2 6@2", "; n3 loses 2@2 to 6@2"),
        ("1@1", ""),
    ],
)
def test_overwritten_entries_are_named(t, old, loss):
    text = f'cluster 3\npreset log n1 n2 "1@1 2@3"\npreset log n3 "{old}"\nelect n1\n'
    once = annotate(t, text)
    assert once.endswith(f"commit 3{loss}\n"), once
    assert annotate(t, once) == once


def test_it_ends_at_the_failure(t):
    failing = EXAMPLE + "expect n3 commit 2    # FAILED: found n3 commit 0\n"
    expect_annotated(t, failing + "crash n1\n", code=1)
    expect_annotated(t, failing + "crash n1              # n1 crashed\n", "-k", code=1)
    t.wavetank("run", "--annotate", "x.scenario").expect(1, err="line 8: expected n3 commit 2")


def test_an_impossible_command_claims_no_effect(t):
    held = "cluster 3\nhold n1 -> n2    # holding n1 -> n2\nhold n1 -> n2    # "
    expect_annotated(t, held + "FAILED: n1 -> n2 is held already\n", code=1)
    expect_annotated(t, held.replace("\n", "\ntolerant\n", 1) + "1 skipped\n")


def test_a_violation_is_named(t):
    needs_bugs(t)
    text = "cluster 3\nbug vote_twice\ntimeout n1\ntimeout n2\nsettle\ncrash n1\n"
    lines = annotate(t, text, code=1).splitlines()
    check("; VIOLATION of " in lines[4] and lines[5] == "crash n1", lines)
    expected = 'expect violation "' + lines[4].split("VIOLATION of ")[1] + '"'
    lines = annotate(t, text + expected).splitlines()
    check("VIOLATION" in lines[4] and lines[5] == "crash n1" and "# holds" in lines[6], lines)


def test_loops_and_calls_show_their_total(t):
    t.write("parts.inc", "define beat\n  heartbeat n1\n  settle\nend\n")
    wanted = """cluster 3
include "parts.inc"
preset elected n1    # n1 leader T1 last 1@1 commit 1; n2 n3 T1 last 1@1 commit 1
define write
  propose n1 "add 1"
  settle
end
write                # n1 last 2@1 commit 2; n2 n3 last 2@1
write                # n1 last 3@1 commit 3; n2 n3 last 3@1
beat                 # n2 n3 commit 3
beat                 # 4 delivered
repeat 3             # n1 n2 n3 last 6@1 commit 6
  write
  beat
end
for n in n2 n3       # n2 n3 crashed; FAILED at line 18: found n3 crashed
  crash $n
  expect n3 up
end
"""
    expect_annotated(t, wanted, code=1)


def test_followers_that_stay_behind_are_named(t):
    wanted = """cluster 3
isolate n3    # cut n3 | n1 n2
elect n1      # n1 leader T1 last 1@1 commit 1; n3 still T0 last 0@0; 2 lost
isolate n3    # nothing changes
"""
    expect_annotated(t, wanted)


def test_names_links_and_damage_are_shown(t):
    wanted = """cluster 3
tolerant
option n1 heartbeat 20ms
elect n2                       # n2 leader T1 last 1@1 commit 1
let old = leader               # old = n2
let rest = followers           # rest = n1 n3
partition old | others         # cut n2 | n1 n3
heal n1                        # healed n1 <-> n2
heal n1                        # nothing changes
heal old                       # healed
link old -> rest loss 20%      # n2 -> n1 n3 loss 20%
heal                           # healed
heal                           # nothing changes
crash n1 n3                    # n1 n3 crashed
corrupt disk n3 vote           # n3 disk damaged (vote)
restart n3                     # n3 refuses to start (corrupt vote)
restart n1 with pre_vote on    # n1 option pre_vote on; n1 restarted follower T1 last 1@1
"""
    expect_annotated(t, wanted)


def expect_effects(t, *rows):
    """Each row is a line or a block, with "; " between its lines, and then its effect."""
    text = "cluster 5\ntolerant\n" + "".join(
        lines.replace("; ", "\n  ") + "\n" for lines, _ in rows
    )
    found = annotate(t, text)
    tops = [line for line in found.splitlines()[2:] if not line.startswith(" ")]
    for (lines, wanted), line in zip(rows, tops, strict=True):
        check(line.partition("    # ")[2] == wanted, (lines, line))
    check(annotate(t, found) == found, found)


def test_a_block_shows_the_final_settings_that_differ(t):
    expect_effects(
        t,
        ("for n in n2 n3 n4 n5; link n1 -> $n loss 100%; end", "n1 -> n2 n3 n4 n5 loss 100%"),
        ("link n1 -> n2 loss 100%", "nothing changes"),
        ("link n2 -> n1 ok", "nothing changes"),
        ("link n1 -> n2 ok", "n1 -> n2 loss 0%"),
        ("repeat 2; heal; link n1 -> n3 loss 100%; end", "n1 -> n4 n5 loss 0%"),
        ("repeat 1; link n1 -> n2 loss 50%; heal; end", "healed"),
        ("repeat 1; link n1 -> n2 loss 50%; heal; end", "nothing changes"),
        ("repeat 1; link n1 -> n2 loss 5%; heal; link n1 -> n2 loss 5%; end", "n1 -> n2 loss 5%"),
        ("link n1 n3 -> n2 loss 5% latency 5s", "n1 -> n2 latency 5s; n3 -> n2 loss 5% latency 5s"),
        ("link n1 -> n2 latency 5s..5s", "nothing changes"),
        ("link n1 n2 n3 <-> n1 n2 n3 loss 1%", "n1 n2 n3 <-> n1 n2 n3 loss 1%"),
        ("for n in n1 n2 n3 n4; let x = $n; let y = n5; end", "x = n4; y = n5"),
        ("for n in n1 n4; let x = $n; end", "nothing changes"),
        (
            "for n in n2 n3 n4 n5; hold n1 -> $n; skew $n +1ms; end",
            "holding n1 -> n2 n3 n4 n5; n2 n3 n4 n5 clock set",
        ),
        ("repeat 1; release n1 -> n2 n3; hold n1 -> n2; end", "released n1 -> n3"),
        ("repeat 1; fail app n1 n2; mend app n1; end", "n2 app fails"),
    )


def test_a_release_by_number_names_the_message_that_it_frees(t):
    found = annotate(t, "cluster 3\nhold n1 -> n2\ntimeout n1\nrelease #1\n")
    assert found.endswith("# released #1; 2 in flight\n")


def test_a_release_of_a_type_ends_only_the_narrower_holds_of_that_type(t):
    votes, appends = "n1 -> n2 RequestVote", "n1 -> n2 AppendEntries"
    block = f"repeat 1\nhold {votes}\nrelease {votes}\nrelease {appends}\nend\n"
    found = annotate(t, f"cluster 3\ntolerant\nhold {appends} entries 1\n{block}")
    assert found.splitlines()[3].endswith(f"# released {appends}")


def test_cuts_and_heals_do_not_hide_other_faults(t):
    expect_effects(
        t,
        ("link n1 -> n2 loss 50%", "n1 -> n2 loss 50%"),
        ("isolate n3", "cut n3 | n1 n2 n4 n5"),
        ("isolate n2", "cut n2 <-> n1 n4 n5"),
        ("heal n2", "healed n2 <-> n1 n3 n4 n5"),
        ("heal n3", "healed n3 <-> n1 n4 n5"),
        ("heal", "healed"),
    )


def test_a_restart_shows_its_options_and_ends_a_refusal(t):
    up = "restarted follower T0 last 0@0"
    expect_effects(
        t,
        (
            "repeat 1; timeout n3; drop all; crash n3; corrupt disk n3 vote; restart n3; "
            "restart n3 wiped; end",
            f"n3 {up}; 4 lost",
        ),
        (
            "for n in n1 n2; restart $n with pre_vote on heartbeat 20ms; end",
            f"n1 n2 option pre_vote on; n1 n2 option heartbeat 20ms; n1 n2 {up}",
        ),
        ("for v in off on; restart n1 with pre_vote $v; end", f"n1 {up}"),
    )


def test_comments_stay_and_old_annotations_go(t):
    text = """cluster 3    # n1 leader
elect n2    # n1 leader T1 last 1@1 commit 1  # the author's
heartbeat n2 # healed
deliver #9#a comment
expect n1 leader    # holds
settle    # nothing changes  # kept
heal    # healed
""".replace("#9#", "#9 #")
    wanted = """cluster 3    # n1 leader
elect n2            # n2 leader T1 last 1@1 commit 1  # the author's
heartbeat n2        # 2 in flight  # healed
deliver #9          # n1 commit 1; 2 in flight  #a comment
expect n1 leader    # FAILED: found n1 follower follows n2
settle    # kept
heal
"""
    for source in (text, wanted):
        found = annotate(t, source, code=1)
        check(found == wanted, found)


def test_a_terminal_gets_whole_lines_without_a_byte_order_mark(t):
    t.write("x.scenario", "\ufeffcluster 3\r\nelect n1")
    code, shown = Screen(t, 24, 80, "run", "--annotate", "x.scenario").end()
    lines = "cluster 3\r\nelect n1    # n1 leader T1 last 1@1 commit 1\r\n"  # the terminal adds \r
    check(code == 0 and shown.endswith(lines) and "\ufeff" not in shown, shown)


def test_files_keep_their_bytes_and_their_events(t):
    lines = [
        "\ufeffcluster 3",
        "app kv",
        "elect n1",
        '\tpropose n1 "put k \\"größe\t\u202e😀\\n  # x\\"" as put',
        'propose n1 """',
        "  get k # not a comment",
        '  """ as get',
        "settle",
        'expect n1 state "\\n" and put ok "error" and get ok "error"',
    ]
    for end in ("\n", "\r\n"):
        text = end.join(lines)
        found = annotate(t, text, code=1)
        before = events(t)
        new_lines = found.split(end)
        check(len(new_lines) == len(lines) and "\n" not in "".join(new_lines), found)
        added = [new.removeprefix(old) for old, new in zip(lines, new_lines, strict=True)]
        check([x.lstrip()[:2] for x in added] == ["", "", "# ", "# ", "", "", *["# "] * 3], added)
        check(all(x.isprintable() for x in added) and "größe" in added[-1], added[-1])
        check(annotate(t, found, code=1) == found and events(t) == before, found)


def test_a_line_at_the_limit_of_length_stays_valid(t):
    text = 'cluster 1\napp kv\nelect n1\npropose n1 "put k ' + "x" * (65536 - 20) + '"\n'
    check(annotate(t, annotate(t, text)).endswith('x"\n'), "the longest line has grown")


def test_combinations_give_one_text_of_the_first_failure(t):
    text = "with cluster 3 5\nelect n1\ncrash n2 n3\nheartbeat n1\nexpect queue 2\n"
    t.write("x.scenario", text)
    r = t.wavetank("run", "--annotate", "x.scenario").expect(1, err="effects of x@cluster=5")
    check(bare(r.out) == text and "found queue 4" in r.out, r.story())


def test_mistakes_print_no_scenario(t):
    t.write("x.scenario", "cluster 3\nsetle\n")
    check(not t.wavetank("run", "--annotate", "x.scenario").expect(2, err="'settle'").out, "text")
    for other in (["--tap"], ["--seeds", "1..2"], ["--every-order"], ["--golden", "g"]):
        t.wavetank("run", "--annotate", *other, "x.scenario").expect(2, err="cannot be combined")


@pytest.mark.slow
def test_any_engine_is_annotated(t):
    engine = f"{sys.executable} {os.path.join(ROOT, 'sim/engines/new/python/main.py')}"
    lines = annotate(t, bare(EXAMPLE), "--engine", engine).splitlines()
    lines.remove("engine my_raft")
    state = {}
    for event in events(t):
        if event.get("line") == 2 and event["node"] == "n1":
            state.update(event.get("state", {}))
    check(f"# n1 leader T{state['term']}" in lines[1], lines)
    check(lines[2].endswith("# cut n3 | n1 n2") and lines[5].endswith("# healed"), lines)


def split_files(output):
    parts = ("\n" + output).split("\n# ==> ")[1:]
    return dict(part.split(" <==\n", 1) for part in parts)


@pytest.mark.slow
@pytest.mark.long
def test_the_annotated_catalogue_has_the_same_events(t):
    needs_bugs(t)
    shutil.copytree(Path(ROOT, "scenarios"), t.path("scenarios"))
    first = t.wavetank("run", "--annotate", "--out", "before", "scenarios").expect(0).out
    files = split_files(first)
    check(len(files) > 200, len(files))
    for name, text in files.items():
        source = name.split("@")[0].removesuffix(".scenario") + ".scenario"
        check(text != t.read(source), f"{name} has no annotation")
        t.write(source, text)
    second = t.wavetank("run", "--annotate", "--out", "after", "scenarios").expect(0).out
    check(first == second, [n for n, text in split_files(second).items() if files[n] != text])
    for trace in Path(t.path("before/json")).rglob("*.jsonl"):
        other = Path(str(trace).replace("/before/", "/after/"))
        # The header has the text, and the checksum covers the header.
        bodies = [x.read_bytes().split(b"\n", 1)[1] for x in (trace, other)]
        check(len({x.split(b'"file_checksum"')[0] for x in bodies}) == 1, trace)


def test_a_report_shows_the_lines_before_the_failure(t):
    t.write("x.scenario", bare(EXAMPLE) + "expect n1 leader\nexpect n3 commit 2\ncrash n1\n")
    wanted = [f"{i:5}  {line}\n" for i, line in enumerate(EXAMPLE.splitlines(), 1)][1:]
    for options in ([], ["--keep-going"]):
        r = t.wavetank("run", "--verbose", *options, "x.scenario")
        r.expect(1, out="What the last lines did\n" + "".join(wanted) + "\n")
