"""Picks marks and paragraphs out of a report."""

import re

BYSTANDERS = "Broken rules seen on the way, possibly unrelated"


def marks(done):
    return [line.strip()[2:] for line in done.out.splitlines()
            if line.strip().startswith("! ") and "Raft's rule" not in line]


def guilty(report):
    return re.findall(r"^ {8}! (?!Raft's rule)(.*)", report, re.M)


def listed(report):
    return re.findall(r"^  E\d+: (.*)", report.partition(BYSTANDERS)[2], re.M)


def explanation(t, script, *options):
    t.scenario("x.scenario", f"cluster 3; {script}\n".replace("; ", "\n"))
    report = t.wavetank("run", *options, "x.scenario").expect(1).out
    heading, *lines = re.search(r"^Why it \w+\n(?:  .*\n)+", report, re.MULTILINE)[0].splitlines()
    return f"{heading}: {' '.join(line.strip() for line in lines)}"
