#!/usr/bin/env python3
"""Scores Wavetank on mutants of etcd raft.

The search was developed on nearly all mutants of these files.  The published sample of release
0.3.0 is `--seed 5 --count 90`.
"""

from detection import exit_with
from mutant_score import Subject, main

ETCD = Subject(
    library="etcd",
    # The protocol.  Left out are the goroutine of Node, storage, bootstrapping, status and logging.
    files=[
        "raft.go", "rawnode.go", "log.go", "log_unstable.go", "read_only.go",
        "tracker/inflights.go", "tracker/progress.go", "tracker/tracker.go",
        "quorum/joint.go", "quorum/majority.go",
        "confchange/confchange.go", "confchange/restore.go",
    ],
    # Neither the library nor the adapter calls these.
    left_out=r"^(LearnerNodes|TickQuiesced|newLog):",
    labels="labels.toml",
    seed=10,
    count=70,
    required_percent=95,
)  # fmt: skip

if __name__ == "__main__":
    exit_with(lambda: main(ETCD, __doc__))
