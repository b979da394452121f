"""Checks the step in which a report says that two runs part, against both traces.

    line 13: n2 receives n1's heartbeat of term 1.
      the built-in Raft refuses it, because it is in a later term
      etcd 3.7.0 sends nothing

Each run must have that input, with the deeds of its own line, and without those of the other."""

import re
from collections.abc import Callable
from dataclasses import dataclass
from types import SimpleNamespace

from run_record import Run, members, microseconds, point

type Event = dict
INPUTS = ("deliver", "timer", "command", "request", "restart")
PARAGRAPH = re.compile(
    r"The runs part here:\n  line (?P<line>\d+): (?P<input>.*)\.\n"
    r"    the built-in Raft (?:gets it in line (?P<other_line>\d+), and )?(?P<core>.*)\n"
    r"    (?P<library>.*)\n(?:      .*\n)*"
    r"(?:  (?:Line|The timeouts of lines) (?P<timeout>\d+) (?:has|to (?P<last>\d+) have) "
    r"skipped (?P<time>\S+), and (?P<leader>\S+) has had no acknowledgment since\.\n)?\n"
)
NODES = r"(\w+(?:(?:, | and )(?!(?:[a-z]+s|does) )\w+)*)"
MESSAGE = r"(heartbeat|reply|(?:accepting |refusing )?[A-Z]\w+)"
ROLE = r"(?:a|the) ([a-z-]+)"


@dataclass
class Step:
    run: Run
    input: Event
    events: list[Event]

    def find(self, kind: str, **values: object) -> list[Event]:
        return [e for e in self.events if e["kind"] == kind and values.items() <= e.items()]

    def after(self) -> SimpleNamespace:
        return self.run.state(self.events[-1]["node"], self.events[-1]["seq"])


def step_of(run: Run, given: Event, node: str | None) -> Step:
    """A command has the effects on the node that the report names, or else its timers."""

    def belongs(e: Event) -> bool:
        if e["kind"] == "response" and given["kind"] == "request" and e["id"] == given["id"]:
            return run.input_of(e)["seq"] <= given["seq"]  # its cause can be older
        return next((x for x in run.causes(e) if x["kind"] in INPUTS), None) is given

    later = run.events[given["seq"] - 1 :]
    if given["kind"] == "command" and not node:
        return Step(run, given, [e for e in later if e["cause"] == given["seq"]])
    events = [e for e in later if e["node"] == (node or given["node"]) and belongs(e)]
    if given["kind"] == "deliver":  # one write can release the replies to several requests
        calls = run.calls(given["from"], given["to"])
        events += [x.reply for x in calls if x.delivery is given and x.reply]
    return Step(run, given, events)


def verdict(send: Event) -> str | None:
    return send.get("granted") or send.get("ok")


def is_named(send: Event, name: str) -> bool:
    adjective, _, kind = name.rpartition(" ")
    if name == "heartbeat":
        return send.get("entries") == []
    if name == "reply":
        return send["type"].endswith("Reply")
    wanted = {"accepting": "yes", "refusing": "no", "": verdict(send)}[adjective]
    return send["type"] == kind and verdict(send) == wanted


def inputs_of(run: Run, words: str) -> list[tuple[Event, str | None]]:
    """The events that fit the words, each with the node that a command acts on."""
    if m := re.fullmatch(rf"(\S+) receives (\S+)'s {MESSAGE}(?: of term (\d+))?", words):
        found = [
            e
            for e in run.find("deliver", m[1], sender=m[2])
            if is_named(send := run.sends[e["id"]], m[3])
            and (not m[4] or send["term"] == int(m[4]))
        ]
    elif m := re.fullmatch(r"the (\w+) timer of (\S+) fires", words):
        found = run.find("timer", m[2], timer=m[1])
    elif m := re.fullmatch(r"(\S+) gets (?:a request|the request '(.*)')", words):
        found = run.find("request", m[1], name=m[2] or "")
    elif m := re.fullmatch(r"(\S+) restarts", words):
        found = run.find("restart", m[1])
    elif m := re.fullmatch(r"`(.*)` (?:runs|acts on (\S+))", words):
        return [(e, m[2]) for e in run.find("command", text=m[1])]
    else:
        found = []
    return [(e, None) for e in found]


# ---- deeds, and their omissions

type Check = Callable[..., object]


def names(text: str) -> set[str]:
    return set(re.split(", | and ", text))


def receivers(s: Step, name: str, commit: str | None) -> set[str]:
    return {
        e["to"]
        for e in s.find("send")
        if is_named(e, name)
        and (name == "heartbeat" or e.get("entries") != [])
        and (not commit or e.get("commit") == int(commit))
    }


def replies(s: Step, answer: str | None = None, why: str | None = None) -> bool:
    return any(
        e["type"].endswith("Reply")
        and answer in (None, verdict(e))
        and e.get("why", "").startswith(why or "")
        for e in s.find("send", to=s.input["from"])
    )


def answers(s: Step, name: str | None, status: str | None = None, text: str | None = None) -> bool:
    return any(
        status in (None, e["status"]) and e.get("answer", "").startswith(text or "")
        for e in s.find("response", name=name or "")
    )


def role(words: str) -> str:
    return words.replace("-", "_")


def timed_out(s: Step, timer: str) -> set[str]:
    return {e["node"] for e in s.find("timer", timer=timer)}


def new_leaders(s: Step) -> list[str]:
    return [e["state"]["leader"] for e in s.events if "leader" in e.get("state", {})]


def start(s: Step) -> SimpleNamespace:
    return s.run.state(s.input["node"], s.input["seq"])


SENT = rf"{MESSAGE}(?: with commit index (\d+))? to {NODES}"
REQUEST = r"(?:'([^']*)'|a client)"
DEEDS: dict[str, Check] = {
    rf"sends an? {SENT}": lambda s, name, commit, to: names(to) <= receivers(s, name, commit),
    r"(?:accepts|grants) it": lambda s: replies(s, "yes"),
    r"refuses it(?:, because (.*))?": lambda s, why: replies(s, "no", why),
    r"replies(?:, because (.*))?": lambda s, why: replies(s, None, why),
    r"ignores it \((.*)\)": lambda s, why: s.input.get("ignored", "").startswith(why),
    rf"becomes {ROLE}": lambda s, new: s.find("role", to=role(new)),
    r"enters term (\d+)": lambda s, term: s.find("term", to=int(term)),
    r"votes for (\w+)": lambda s, node: s.find("vote", candidate=node),
    r"appends up to index (\d+)": lambda s, index: any(
        point(e["entries"][-1])[0] == int(index) for e in s.find("append")
    ),
    r"removes its entries from index (\d+)": lambda s, i: s.find("truncate", index=int(i)),
    r"commits up to index (\d+)": lambda s, index: s.find("commit", to=int(index)),
    r"applies up to index (\d+)": lambda s, index: s.find("apply", to=int(index)),
    r"adopts the members ((?:(?! and )[^,])*)": lambda s, text: s.find("config", members=text),
    r"takes a snapshot": lambda s: s.find("snapshot", op="taken"),
    r"installs a snapshot": lambda s: s.find("snapshot", op="installed"),
    rf'answers {REQUEST} with (\w+)(?: "([^"]*)")?': answers,
    r"takes (\w+) as its leader": lambda s, node: node in new_leaders(s),
    r"forgets its leader": lambda s: "" in new_leaders(s),
    rf"needs an? (\w+) timeout at {NODES}": lambda s, timer, at: names(at) <= timed_out(s, timer),
    r"starts with commit index (\d+)": lambda s, index: start(s).commit == int(index),
    r"starts with a log up to index (\d+)": lambda s, index: start(s).last[0] == int(index),
    r"starts in term (\d+)": lambda s, term: start(s).term == int(term),
    r"starts (?:with a vote for (\w+)|without a vote)": lambda s, x: start(s).vote == (x or ""),
    rf"starts as {ROLE}": lambda s, new: start(s).role == role(new),
    r"starts with the members ((?:(?! and )[^,])*)": lambda s, x: start(s).config == members(x),
}
OMISSIONS: dict[str, Check] = {
    r"sends nothing": lambda s: not s.find("send"),
    rf"sends no {SENT}": lambda s, name, commit, to: not names(to) & receivers(s, name, commit),
    r"does not reply": lambda s: not replies(s),
    r"does not ignore it": lambda s: "ignored" not in s.input,
    rf"stays {ROLE}": lambda s, old: s.after().role == role(old),
    rf"does not become {ROLE}": lambda s, new: not s.find("role", to=role(new)),
    r"stays in its term": lambda s: not s.find("term"),
    r"does not vote for (\w+)": lambda s, node: not s.find("vote", candidate=node),
    r"appends nothing": lambda s: not s.find("append"),
    r"removes nothing": lambda s: not s.find("truncate"),
    r"commits nothing": lambda s: not s.find("commit"),
    r"applies nothing": lambda s: not s.find("apply"),
    r"keeps its members": lambda s: not s.find("config"),
    r"takes no snapshot": lambda s: not s.find("snapshot", op="taken"),
    r"installs no snapshot": lambda s: not s.find("snapshot", op="installed"),
    rf"does not answer {REQUEST}": lambda s, name: not answers(s, name),
    r"does not take (\w+) as its leader": lambda s, node: node not in new_leaders(s),
    r"forgets no leader": lambda s: "" not in new_leaders(s),
    rf"needs no (\w+) timeout at {NODES}": lambda s, timer, at: not names(at) & timed_out(s, timer),
}

type Claim = tuple[Check, tuple[str | None, ...], bool]  # the last: it is a deed


def claims_in(text: str) -> list[Claim] | None:
    """None if a clause is unknown."""
    claims = []
    while text:
        for pattern, check in (OMISSIONS | DEEDS).items():
            if m := re.match(rf"{pattern}(?:, | and |$)", text):
                claims.append((check, m.groups(), pattern in DEEDS))
                text = text[m.end() :]
                break
        else:
            return None
    return claims


def fits(step: Step, own: list[Claim], other: list[Claim]) -> bool:
    has_own = all(check(step, *values) for check, values, _ in own)
    return has_own and not any(is_deed and check(step, *values) for check, values, is_deed in other)


def has_skipped(step: Step, m: re.Match[str]) -> bool:
    run, leader = step.run, m["leader"]
    lines, skipped_us = [], 0
    for command in reversed(list(run.find("command", until=step.input["seq"]))):
        heard = run.find("deliver", leader, command["seq"], step.input["seq"])
        if any(verdict(run.sends[e["id"]]) == "yes" and "ignored" not in e for e in heard):
            break
        if command["verb"] != "timeout" or run.time(command["seq"] + 1) == command["at_us"]:
            continue
        lines.append(command["line"])
        skipped_us += run.time(command["seq"] + 1) - command["at_us"]
        if (
            leader == step.input["node"]
            and (min(lines), max(lines)) == (int(m["timeout"]), int(m["last"] or m["timeout"]))
            and skipped_us == round(microseconds(m["time"]))
        ):
            return True
    return False


def problems(passing: Run, failing: Run, report: str) -> list[str]:
    found = []
    if "passes on the built-in Raft" in report and passing.footer["result"] != "passed":
        found.append("it does not pass on the built-in Raft")
    if "The runs part here" not in report:
        return found
    m = PARAGRAPH.search(report)
    name = failing.header["engine"] + " "
    if not m or not m["library"].startswith(name):
        return [*found, f"unknown form: {report}"]
    core, library = claims_in(m["core"]), claims_in(m["library"].removeprefix(name))
    if not core or not library:
        return [*found, f"unknown clause: {m[0]}"]

    for run, line, own, other in (
        (passing, m["other_line"] or m["line"], core, library),
        (failing, m["line"], library, core),
    ):
        steps = [step_of(run, *x) for x in inputs_of(run, m["input"]) if x[0]["line"] == int(line)]
        steps = [step for step in steps if fits(step, own, other)]
        if run is failing and m["timeout"]:
            steps = [step for step in steps if has_skipped(step, m)]
        if not steps:
            found.append(f"false of {run.header['engine']}: {m[0]}")
    return found
