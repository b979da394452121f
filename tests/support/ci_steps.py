"""Reads a step out of the CI recipes of the manual."""

import re
import textwrap

from harness import check


def step(workflow, name):
    """The shell text of a step, and the keys of the upload after it."""
    script, upload = re.search(
        rf"- name: {name}\n.*?run: \|?\n?(.*?)\n +- uses: actions/upload(.*?)with:",
        workflow,
        re.DOTALL,
    ).groups()
    check("if: always()" in upload, f"a cancellation skips the upload after {name}")
    values = {"github.run_number": "1", "matrix.shard": "1", "strategy.job-total": "4"}
    return re.sub(r"\$\{\{ (\S+) \}\}", lambda found: values[found[1]], textwrap.dedent(script))
