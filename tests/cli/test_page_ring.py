"""Ring offers only lines that can run."""

import re

import pytest
from playground_page import (
    RESULT,
    act,
    close_the_browser,  # noqa: F401 (the fixture closes the shared browser)
    playground,
)

pytestmark = pytest.mark.slow
OFFERED = "[...$('menu').querySelectorAll('[data-label]')].map(x => x.dataset.label)"
# The text after each action of each menu.
ALL_TEXTS = """(() => {
    const texts = new Set();
    const now = { ...stage(), go() {} };
    now.write = (added, line) => texts.add(insertLines(now.text, line, added));
    const walk = ({ items }) => items.forEach(x => (x.submenu ? walk(x.submenu()) : x.act()));
    now.servers.forEach((_, i) => walk(menuOf(now, `server ${i}`)));
    return [...texts];
})()"""
STATES = {
    "held links": "elect n1; hold n2 <-> n1; hold n1 -> n3; heartbeat n1",
    "held by a selector": "elect n1; hold leader -> others; heartbeat n1",
    "released": "hold all <-> all; timeout n1; release n2 <-> n1",
    "held type": "hold RequestVote; timeout n1",
    "ignored": "ignore n1 -> n2 RequestVote \"it is deaf\"; elect n1; heartbeat n1",
    "moved partition": "elect n1; partition n1 | n2 n3; cut n2 -> n3",
    "spare": "spare n4; elect n1",
    "removed": "elect n1; remove n3; converge",
    "down": "timeout n1; crash n2; pause n3",
    "transfer": "elect n1; transfer n1 -> n2",
    "ended transfer": "elect n1; transfer n1 -> n2; crash n1; restart n1; drop all; elect n1",
    "tcp": "option network tcp; isolate n3; timeout n1; timeout n1; hold n1 -> n2",
    "pre-vote": "option pre_vote on; option check_quorum on; timeout n1",
}


@pytest.mark.parametrize("state", STATES)
def test_every_offered_line_runs(t, state):
    b = playground(t, "cluster 3\n" + STATES[state].replace("; ", "\n") + "\n")
    assert b.value(RESULT) == "passed"
    texts = b.value(ALL_TEXTS)
    assert len(texts) > 20
    for number, text in enumerate(texts):
        t.write(f"offered/{number}.scenario", text)
    done = t.wavetank("run", "--no-trace", "offered")
    refused = re.findall(r"(?m)^(?:failed|mistakes|violation|error) +\S*?(\d+) +(.*)", done.out)
    # A new hold has to wait for a later line that sends a message.
    wrong = [(texts[int(n)], why) for n, why in refused if "held no message" not in why]
    assert not wrong and done.code == (1 if refused else 0)


def test_a_held_link_is_released_from_either_end(t):
    b = playground(t, "cluster 3\n")
    b.click("#tab_ring")
    act(b, "server 0", "link to", "n2", "hold n1 <-> n2")
    act(b, "server 0", "timeout")
    act(b, "server 1", "link to", "n1")
    assert "hold n2 <-> n1" not in b.value(OFFERED)
    act(b, "#menu [data-label='release n2 <-> n1']")
    t.wavetank("run", t.write("played.scenario", b.value("$('text').value"))).expect(0)
    act(b, "server 1", "link to", "n1")
    assert "hold n2 <-> n1" in b.value(OFFERED)
