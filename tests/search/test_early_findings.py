"""A finding is named on standard error when it is found, and not only in the report."""

import re

from harness import needs_bugs

SEARCH = "fuzz", "--bug=vote_twice", "--seeds=1..30"
EARLY = r"(?m)^wavetank: seed \d+: (.*?): .* voted for .*; it is still being shortened; see (\S+)$"


def test_each_finding_is_named_once_with_the_file_of_the_report(t):
    needs_bugs(t)
    result = t.wavetank(*SEARCH).expect(1)
    reported = re.findall(r"(?m)^found  (.*?): .*\n +(\S+),", result.out)
    assert reported and sorted(re.findall(EARLY, result.err)) == sorted(reported)
    for _, path in reported:
        t.wavetank("run", SEARCH[1], path).expect(1, out="Election Safety")


def test_json_a_comparison_and_known_files_get_no_early_line(t):
    needs_bugs(t)
    for option, code in (("--json", 1), ("--known=found", 0), ("--against=native", 1)):
        t.wavetank(*SEARCH, option).expect(code, not_err="seed ")
