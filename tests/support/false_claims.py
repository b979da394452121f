"""Finds the kinds of claims that are false in a given reason."""

import checker
from build_folder import built


def kinds_that_fail(trace, old, new):
    (paragraphs,) = checker.paragraphs_of(built("tests/print_claims"), [trace])
    lines = [line for x in paragraphs for line in x["lines"] if old in line["text"]]
    assert lines
    for line in lines:
        line["text"] = line["text"].replace(old, new)
    return {x.kind for _, _, x in checker.claims_of(trace, paragraphs) if not x.holds}
