"""Checks a paragraph "Why it waits" against the trace of its run."""

import json
import os
import re
import subprocess
from collections import Counter
from pathlib import Path

from stuck_runs import paragraph

COUNT = r"(no|[\d,]+)"
NAMES = r"((?:n\d(?:, | and )?)+)"
SINCE = r"since event (\d+)"


def names(text):
    return set(re.findall(r"\bn\d\b", text))


def number(text):
    return 0 if text == "no" else int(text.replace(",", ""))


def false_claims(text, events):
    """Recounts each counted statement from the trace.  Returns those that are wrong."""

    def find(since, kind, **fields):
        wanted = {k: v if isinstance(v, set) else {v} for k, v in fields.items()}
        return [e for e in events[int(since):] if e["kind"] == kind
                and all(e.get(k) in v for k, v in wanted.items())]

    def sent(since, sender, kind, **fields):
        return find(since, "send", type=kind, node=sender, **fields)

    def unanswered(node, count, kind, callers, since):
        got = find(since, "deliver", node=node, type=kind, **{"from": names(callers)})
        return len(got) == number(count) and not sent(since, node, kind + "Reply",
                                                      to=names(callers))

    def unused(node, count, kind, since, never):
        got = find(since, "deliver", node=node, type=kind)
        done = (find(since, "commit", node=node) if never == "committed"
                else find(since, "role", node=node, to=never.split()[-1]))
        return 0 < number(count) <= len(got) and not done

    def repeated(node, kind, to, count, since):
        forms = Counter(
            json.dumps([e.get(k) for k in ("prev", "last", "commit", "offset", "entries")])
            for e in sent(since, node, kind, to=to))
        return number(count) in forms.values()

    def fired(node, timer, since):
        return len(find(since, "timer", node=node, timer=timer))

    rules = {
        rf"(n\d) received {COUNT} (\w+) from {NAMES} {SINCE} and answered none": unanswered,
        rf"(n\d) received {COUNT} (\w+) that [\w ]+ {SINCE}, [\w ]+, and never ([\w ]+)": unused,
        rf"(n\d) sent (?:the same )?(\w+)[a-z ]* to (n\d) {COUNT} times {SINCE}": repeated,
        rf"(n\d) sent AppendEntries with prev (\S+) to (n\d) {COUNT} times {SINCE}":
            lambda node, prev, to, count, since: number(count)
            == len(sent(since, node, "AppendEntries", to=to, prev=prev)),
        rf"(n\d) started {COUNT} elections {SINCE} and sent no RequestVote to {NAMES}":
            lambda node, count, since, to: not sent(since, node, "RequestVote", to=names(to))
            and len(find(since, "vote", node=node, candidate=node)) == number(count),
        rf"(n\d) led for \S+ {SINCE}, its heartbeat timer fired {COUNT} [a-zA-Z, ]+ to {NAMES}":
            lambda node, since, count, to: not sent(since, node, "AppendEntries", to=names(to))
            and fired(node, "heartbeat", since) == number(count),
        rf"(n\d) led for \S+ {SINCE}, and its heartbeat timer never fired":
            lambda node, since: not fired(node, "heartbeat", since),
        rf"heartbeat timer of (n\d) fired {COUNT} times {SINCE}, and it sent only {COUNT} ":
            lambda node, count, since, few: fired(node, "heartbeat", since) == number(count)
            and len(sent(since, node, "AppendEntries")) == number(few),
        rf"election timer of (n\d) fired {COUNT} times {SINCE}, and it sent no RequestVote":
            lambda node, count, since: fired(node, "election", since) == number(count)
            and not sent(since, node, "RequestVote"),
        rf"election timer of {NAMES} never fired in the \S+ {SINCE}":
            lambda nodes, since: not fired(names(nodes), "election", since),
        rf"{NAMES} gave {COUNT} votes? to {NAMES}":
            lambda nodes, count, to: 0 < number(count)
            <= len(find(0, "vote", node=names(nodes), candidate=names(to))),
        rf"(n\d) received no AppendEntriesReply from the voters? {NAMES} in the \S+ {SINCE}":
            lambda node, voters, since: not find(since, "role", node=node) and not find(
                since, "deliver", node=node, type="AppendEntriesReply", **{"from": names(voters)}),
        rf"(n\d) lacks [a-z, ]+ {COUNT} AppendEntries that (n\d) has sent it {SINCE} had no":
            lambda to, count, node, since: [[]] * number(count)
            == [e["entries"] for e in sent(since, node, "AppendEntries", to=to)],
        rf"(n\d) has sent nothing to {NAMES} {SINCE}":
            lambda node, to, since: not find(since, "send", node=node, to=names(to)),
    }
    checked = [(m[0], holds(*m.groups())) for rule, holds in rules.items()
               for m in re.finditer(rule, text)]
    wrong = [claim for claim, holds in checked if not holds]
    if len(checked) < len(re.findall(r"(?<!only replies to n\d) since event| gave \d", text)):
        wrong.append("a counted statement that this test cannot read")
    return wrong


def blames(text, servers, word):
    """Whether a clause with the word has only guilty servers as the last subject before it.  So
    a text cannot pass by listing all servers and types."""
    for sentence in re.split(r"(?<=\.) ", text):
        for clause in re.split(r"(?:[:;]|, but|, and|, although) (?=n\d [a-z]+ )", sentence):
            subject = re.match(rf"(?:The [a-z ]+ of )?{NAMES}", clause)
            if subject and names(subject[1]) <= servers and re.search(rf"\b{word}\b", clause):
                return True
    return False


def explain(program, folder, script, *arguments, env=None):
    """The paragraph and the events of a run, or None if it is not stuck."""
    Path(folder, "x.scenario").write_text(script)
    command = [program, "run", "--out", "out", *arguments, "x.scenario"]
    result = subprocess.run(command, cwd=folder, text=True, capture_output=True,
                            env=os.environ | (env or {}), check=False)
    lines = paragraph(result.stdout)
    if not lines or result.returncode != 1:
        return None
    trace = Path(folder, "out/json/x.trace.jsonl").read_text().splitlines()
    return " ".join(lines), [json.loads(line) for line in trace[1:-1]]


def score(runs):
    """Returns the number of stuck runs, those without the guilty party, and false claims."""
    stuck, missed, wrong = 0, [], []
    for name, found, servers, word in runs:
        if found:
            stuck += 1
            missed += [f"{name}\n  {found[0]}"] * (not blames(found[0], servers, word))
            wrong += [f"false: {claim}: {name}" for claim in false_claims(*found)]
    return stuck, missed, wrong
