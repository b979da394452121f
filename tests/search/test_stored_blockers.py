"""Pins the cause that a finding stores for each blocker of scenarios/search/blockers.c.

A user's file has a line such as "# Cause for --known: no progress: candidates get no answers".
If that cause were reworded, or given to another blocker, the file would no longer hide its bug.
So this table is no golden file that a flag rewrites. Add a row for a new blocker, and never change
the cause in a row. The blocker's second text, which is for people, may change.
"""

import re
from pathlib import Path

import pytest
from harness import ROOT

SOURCE = Path(ROOT, "scenarios/search/blockers.c").read_text("utf-8")
STORED = {
    "search_leaders_keep_changing": "leaders keep changing",
    "higher_term": "a member stays in a higher term than the leader",
    "no_campaign": "no server asks for votes",
    "sole_candidate": "no server asks for votes",
    "no_votes": "candidates get no answers",
    "elections_fail": "elections fail again and again",
    "snapshots_repeat": "the leader sends snapshots again and again",
    "snapshots_unanswered": "a member does not answer snapshots",
    "entries_repeat": "the leader sends entries again and again",
    "entries_unanswered": "a member does not answer entries",
    "only_heartbeats": "the leader sends only heartbeats to a member that lacks entries",
    "heartbeats_unanswered": "a member does not answer heartbeats",
    "no_entries_sent": "the leader sends nothing to a member that lacks entries",
    "no_own_entry": "the leader has no entry of its own term",
    "holder_silent": "a member has the entries but does not answer",
    "holder_withholds": "a member has the entries but does not acknowledge them",
    "no_commit": "the leader does not commit an entry that a quorum has",
    "commit_unknown": "a member does not learn that its entries are committed",
    "not_applied": "committed entries are not applied",
    "open_transfer": "a leadership transfer never ends",
    "nothing_sent": "the leader sends nothing to a member",
    "no_electable_log": "no voter has a log that a quorum of its membership accepts",
    "unaware_voter": "a new voter has the newest log but does not know that it votes",
    "deaf_leader": "a leader that hears no quorum stays in office",
    "search_state_machine_lags": "the library s state machine never gets a committed command",
    "search_no_voter": "no voter is left",
}
# A variable of the type, or an array of it, however it is initialized.
DEFINITION = re.compile(r"search_blocker_info\s+(?:const\s+)?(\w+)[^;(=]*=\s*\{(.*?)\};", re.DOTALL)
FIRST_STRING = re.compile(r'\s*(?:\.cause\s*=\s*)?((?:"[^"]*"\s*)+),')


def causes_in(source: str) -> dict[str, str | None]:
    """The cause of each blocker; None if it cannot be read, so that no row can match it."""
    causes: dict[str, str | None] = {}
    for name, fields in DEFINITION.findall(source):
        first = FIRST_STRING.match(fields)
        causes[name] = "".join(re.findall('"([^"]*)"', first[1])) if first else None
    return causes


def test_every_blocker_stores_its_pinned_cause() -> None:
    assert causes_in(SOURCE) == STORED


@pytest.mark.parametrize(
    "definition",
    [
        'static const search_blocker_info late = {"a reply is late", "a reply is late"};',
        'static const search_blocker_info late = {.text = "late", .cause = LATE};',
        'static const search_blocker_info late[] = {{"a reply is late", "a reply is late"}};',
    ],
)
def test_a_new_blocker_needs_a_row(definition: str) -> None:
    assert causes_in(SOURCE + definition).keys() - causes_in(SOURCE).keys() == {"late"}


def test_only_the_text_for_people_may_be_reworded() -> None:
    cause = '"candidates get no answers"'
    assert causes_in(SOURCE.replace(f"{cause},", '"nobody answers",')) != causes_in(SOURCE)
    assert causes_in(SOURCE.replace(f"{cause}}}", '"nobody answers"}')) == causes_in(SOURCE)
