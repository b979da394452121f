"""What check, render, replay and page make of a recording that comes from logs."""
import os
import re
import xml.etree.ElementTree as ET

from harness import check
from recorded import jsonl, lines_of, message, picture_words, record

EVENING_US = 1766613600 * 10**6  # 2025-12-24 22:00:00 UTC


def logged(t, events, logs="abc", seconds=1, **header):
    lines = lines_of(events)
    lines[0].update(logs=list(logs), **header)
    for line in lines[1:]:
        at_us = line["seq"] * seconds * 10**6
        line.update(at_us=at_us, wall_us=EVENING_US + at_us,
                    source=f"{line.get('witness', line['node'])}.log:{line['seq']}")
    return t.write("x.trace.jsonl", jsonl(lines))


def becomes(node, role, term, **more):
    return [(node, "term", {"to": term, **more}), (node, "role", {"to": role, **more})]


def observes(node, what, text="a remark", **fields):
    return [(node, "note", {"text": text, "observed": what, **fields})]


def votes(node, candidate, term):
    return [(node, "vote", {"candidate": candidate, "term": term})]


def starts(node, term, **more):
    return [(node, "restart", {"state": {"term": term}, **more})]


TWO_REPORTS = observes("c", "leader", peer="a", term=5) + observes("c", "leader", peer="b", term=5)
TWO_LEADERS = becomes("a", "leader", 5) + becomes("b", "leader", 5)
CAMPAIGNS = [event for term in (6, 7, 8) for event in becomes("c", "candidate", term)]


def test_a_third_servers_report_is_an_indirect_violation_in_every_output(t):
    path = logged(t, TWO_REPORTS, logs="c")
    fact = "b became leader of term 5 (indirect: reported by c)"
    t.wavetank("check", path).expect(1, err=[
        "Election Safety is violated", fact, "c.log:1, 2025-12-24 22:00:01 UTC", "c.log:2"])
    t.wavetank("replay", path, "--at", "3").expect(0, out=[fact, "c.log:1"])
    check(fact in picture_words(t, path), "the picture does not say indirect")
    check("Election Safety (indirect)" in timeline(t, path), "nor does the timeline")


def test_the_servers_own_lines_make_it_direct(t):
    t.wavetank("check", logged(t, TWO_REPORTS + TWO_LEADERS)).expect(
        1, err=["a.log:4", "b.log:6"], not_err="indirect")


def test_two_leaders_are_found_a_thousand_terms_apart(t):
    between = [event for term in range(6, 1006) for event in becomes("c", "leader", term)]
    t.wavetank("check", logged(t, TWO_LEADERS[:2] + between + TWO_LEADERS[2:])).expect(
        1, err="b became leader of term 5")


def test_gaps_in_logs_are_no_violation(t):
    first = becomes("a", "leader", 5)
    for events in (
            first + first + observes("b", "leader", peer="a", term=5),
            first + becomes("b", "follower", 5) + [
                ("b", "role", {"to": "leader", "term_known": "no"})],
            first + observes("c", "leader", peer="b"),
            first + [("", "section", {"title": "Next"})] + becomes("a", "follower", 1)
            + becomes("b", "leader", 5),
            becomes("a", "candidate", 6) + message(1, "a", "b", "RequestVote") + starts("a", 5)
            + votes("a", "b", 6),
            becomes("a", "follower", 9, witness="b") + first):
        t.wavetank("check", logged(t, events)).expect(
            0, out="not judged: Leader Append-Only, Log Matching")


WIPED_WINS = becomes("a", "leader", 5) + starts("b", 0, how="wiped") + becomes("b", "leader", 5)
ACTS = observes("a", "unreachable", peer="c")


def test_a_wiped_server_may_lead_the_term_of_a_leader_that_is_gone(t):
    for events in (WIPED_WINS,
                   WIPED_WINS[:3] + ACTS + WIPED_WINS[3:],
                   WIPED_WINS + [("a", "crash", {})],
                   WIPED_WINS + starts("a", 0, how="wiped") + ACTS,
                   WIPED_WINS + becomes("a", "candidate", 9) + ACTS,
                   WIPED_WINS + observes("a", "unreachable", peer="c", witness="c"),
                   WIPED_WINS[:2] + [("a", "role", {"to": "follower"})] + WIPED_WINS[2:] + ACTS):
        t.wavetank("check", logged(t, events)).expect(0)


def test_but_not_that_of_a_leader_that_is_still_in_office(t):
    kept_its_data = WIPED_WINS[:2] + starts("b", 4) + WIPED_WINS[3:]
    for events in (WIPED_WINS + ACTS, kept_its_data):
        t.wavetank("check", logged(t, events)).expect(1, err=[
            "Election Safety", "a became leader of term 5", "b became leader of term 5"])


def test_a_wiped_server_is_free_only_of_its_earlier_votes(t):
    first, second, wiped = votes("c", "a", 5), votes("c", "b", 5), starts("c", 0, how="wiped")
    arrived = message(1, "c", "a", "RequestVoteReply", term=5, granted="yes")
    t.wavetank("check", logged(t, first + arrived + wiped + second)).expect(0)
    t.wavetank("check", logged(t, wiped + first + arrived + second)).expect(1, err="c voted for b")


def test_a_recording_is_excused_only_from_what_its_missing_events_would_show(t):
    commits = becomes("a", "leader", 1) + [("a", "commit", {"to": 2})]
    t.wavetank("check", record(t, commits)).expect(0, out="because `append` is missing")
    appends = [(node, "append", {"entries": ["1@1 noop"]}) for node in "abc"]
    t.wavetank("check", record(t, commits[:2] + appends + commits[2:])).expect(
        1, err='Invariant "monotonic commit" violated')
    t.wavetank("check", record(t, commits + becomes("b", "leader", 1))).expect(
        1, err="Election Safety is violated")


def test_a_vote_binds_after_a_restart_only_if_it_arrived(t):
    first, second = votes("c", "a", 5), votes("c", "b", 5)
    arrived = message(1, "c", "a", "RequestVoteReply", term=5, granted="yes")
    t.wavetank("check", logged(t, first + second)).expect(1, err="c voted for b in term 5")
    t.wavetank("check", logged(t, first + starts("c", 4) + second)).expect(
        0, out="1 vote that changed after a restart")
    t.wavetank("check", logged(t, first + arrived + starts("c", 5) + second)).expect(
        1, err="c voted for a in term 5 (indirect: reported by a)")
    t.wavetank("check", logged(t, first + arrived + starts("c", 4))).expect(
        1, err=["monotonic term", "c restarted in term 4"])


def test_the_term_of_a_running_server_must_not_fall(t):
    events = becomes("a", "follower", 5) + becomes("a", "follower", 4)
    t.wavetank("check", logged(t, events)).expect(1, err="a is in term 4")


def test_a_leader_whose_log_just_ends_is_lost(t):
    events = (becomes("a", "leader", 5) + [("b", "crash", {})] + CAMPAIGNS
              + observes("c", "unreachable", "cannot reach a: timeout", peer="a")
              + observes("c", "unreachable", "cannot reach a", peer="a"))
    t.wavetank("check", logged(t, events, members="a b c", zone="+01:00")).expect(0, out=[
        "no leader after a (c.log:4, 2025-12-24 23:00:04 +01:00)", "c started 3 elections",
        "a quorum is 2 of 3", "a logged none", "b is down (b.log:3",
        "c: cannot reach a: timeout (c.log:10"])


def test_a_message_of_unknown_term_leaves_its_senders_term_known(t):
    events = (becomes("a", "candidate", 5) + message(1, "a", "b", "PreVote", term_known="no")
              + [("a", "role", {"to": "leader"})] + becomes("b", "follower", 6)
              + becomes("c", "candidate", 6))
    t.wavetank("check", logged(t, events)).expect(0, out="no leader after a")


def test_a_reported_leader_that_campaigns_leads_no_more(t):
    events = observes("b", "leader", peer="c") + CAMPAIGNS
    t.wavetank("check", logged(t, events)).expect(0, out="no leader after c")


def test_one_isolated_follower_does_not_end_a_leadership(t):
    events = becomes("a", "leader", 5) + CAMPAIGNS + observes("a", "unreachable", peer="c")
    t.wavetank("check", logged(t, events)).expect(0, not_out="Why it waits")


def test_one_log_does_not_give_a_quorum_or_a_cause(t):
    events = (observes("c", "unreachable", "solved", peer="a")
              + observes("c", "reachable", peer="a") + CAMPAIGNS)
    t.wavetank("check", logged(t, events, logs="c", date="no_year", zone="unknown")).expect(
        0, out=["c.log:8, Dec 24 22:00:08)", "log of a, and of any other voter",
                "The cause is unknown"],
        not_out=["quorum", "solved", "logged none"])


def test_what_may_have_changed_silently_is_unknown(t):
    events = ([("c", "restart", {"state": {"term": 5, "last": "9@5", "commit": 9}})]
              + becomes("a", "leader", 5, witness="c") + becomes("c", "candidate", 6)
              + message(1, "c", "a", "RequestVote")[:1])
    path = logged(t, events, logs="c")
    out = t.wavetank("replay", path, "--at", "6").expect(
        0, out=["(reported by c)", "show nothing in flight"]).out
    check(re.search(r"a +unknown( +\?){7}\n", out), out)
    check(re.search(r"c +candidate +6( +\?){6}\n", out), out)
    words = picture_words(t, path)
    check(all(part in words for part in ("fate unknown", "says c", "22:00:05 c.log:5")), words)


def timeline(t, path):
    t.wavetank("render", "--timeline", path, "--out", "line").expect(0)
    files = [os.path.join(folder, name) for folder, _, names in os.walk(t.path("line/timeline"))
             for name in names]
    check(len(files) == 1, files)
    return "|".join(ET.parse(files[0]).getroot().itertext())


def test_a_night_is_one_timeline_with_a_wall_clock(t):
    events = [event for term in range(1, 401) for role in ("candidate", "leader", "follower")
              for event in becomes("abc"[term % 3], role, term)]
    words = timeline(t, logged(t, events, seconds=12))
    for part in ("|23:00|Dec 25|01:00|", "leader unknown since b.log:"):
        check(part in words, f"{part} is missing")


def test_the_text_of_a_log_stays_text(t):
    odd = "</script><b>&\x1b[2J\u202e"
    path = logged(t, CAMPAIGNS + observes("c", "problem", odd, quote=odd))
    for command in (["check", path], ["replay", path, "--at", "7"]):
        t.wavetank(*command).expect(0, out="</script><b>&", not_out=["\x1b", "\u202e"])
    check("</script><b>&" in picture_words(t, path), "the picture lacks the text")
    ET.parse(t.path("out/svg/x_1.svg"))
    t.wavetank("page", path, "--out", "x.html").expect(0)
    page = t.read("x.html")
    check("</script><b>" not in page, "the page has the text as markup")


def test_another_recordings_message_may_have_fields_of_the_same_names(t):
    t.write("x.trace.jsonl", jsonl(lines_of(message(1, "a", "b", "Ping", witness=7, quote="q"))))
    t.wavetank("replay", "x.trace.jsonl", "--at", "1").expect(0, out=["witness 7", "quote"])
