"""Claims about a violation that has not come, and about a line that fails after one."""

from context import Context
from grammar import reason


def is_unbroken(c: Context) -> bool:
    return not c.find("violation")


def waived_breaches(c: Context) -> list[int]:
    return [e["seq"] for e in c.find("note") if e.get("waived")]


@reason(
    "no rule was broken", "no invariant was broken, and no step broke a rule that Wavetank checks"
)
def no_rule_was_broken(c: Context) -> bool:
    """tests/reports/test_broken_rules.py judges the rules of single steps."""
    is_asked = "violation" in c.run.event(c.failure).get("subjects", ())
    return is_asked and is_unbroken(c) and not waived_breaches(c)


@reason(
    "a waived rule was broken",
    r"no invariant was broken, but a step broke a waived rule \(event <k>\)",
)
def waived_rule_was_broken(c: Context, seq: int) -> bool:
    return is_unbroken(c) and seq in waived_breaches(c)


@reason(
    "a rule was broken",
    r"no invariant was broken, but a step of <n> broke a rule of Raft \(event <k>\)",
)
def rule_was_broken(c: Context, node: str, seq: int) -> bool:
    """The built-in Raft breaks no rule without a planted bug."""
    may_have_bug = bool(c.run.header.get("bugs")) or c.run.header["engine"] != "native"
    return is_unbroken(c) and may_have_bug and seq <= c.now and c.run.event(seq)["node"] == node


@reason("no fault is in force", "no fault is in force")
def no_fault_is_in_force(c: Context) -> bool:
    lines = {e["line"] for e in c.find("command")}
    faults = [f for line in lines for f in c.run.faults_of_line(line, c.now)]
    return not is_unbroken(c) and all(f.ended <= c.now for f in faults)


@reason(
    "no reason after a violation",
    "no reason is given, because after a violation the nodes need not behave as Raft does",
)
def is_after_violation(c: Context) -> bool:
    return not is_unbroken(c)
