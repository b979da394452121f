"""The editor's diagnostic has the report's reason."""

import re

import pytest
from lsp_session import opened, session


@pytest.mark.parametrize(
    "last_line",
    ["await leader other than n1 within 1s", "elect n3", "never n3 candidate within 1s"],
)
def test_the_failed_line_has_the_paragraph_of_the_report(t, last_line):
    text = f"cluster 4\nelect n1\npartition n1 n2 | n3 n4\n{last_line}\n"
    report = t.wavetank("run", "--no-trace", t.write("x.scenario", text)).expect(1).out
    paragraph = re.search(r"^Why it .*(\n  .*)+", report, re.M)[0]
    [reply] = session(t, opened(t, text))
    [diagnostic] = reply["params"]["diagnostics"]
    assert "line 3" in paragraph and paragraph in diagnostic["message"]


@pytest.mark.usefixtures("planted_bugs")
def test_a_line_after_an_expected_violation_can_fail(t):
    text = "cluster 3\nbug vote_twice\ncut n1 <-> n2\ntimeout n1\ntimeout n2\nsettle\n"
    text += 'expect violation "Election Safety"\nexpect n1 n2 leader\nexpect n3 leader\n'
    [reply] = session(t, opened(t, text))
    [diagnostic] = reply["params"]["diagnostics"]
    assert diagnostic["range"]["start"]["line"] == 8 and "n3 follower" in diagnostic["message"]
