#!/usr/bin/env python3
"""Scores Wavetank on mutants of hashicorp/raft."""

from detection import exit_with
from mutant_score import Subject, main

HASHICORP = Subject(
    library="hashicorp",
    # The protocol.  Left out are the API, the transports and the stores.
    files=[
        "raft.go", "replication.go", "commitment.go", "configuration.go", "snapshot.go", "fsm.go",
    ],
    # These bootstrap, restore a backup, serve old versions of the protocol, observe or measure.
    left_out=(
        r"^(liveBootstrap|restoreUserSnapshot|encodePeers|decodePeers|checkRPCHeader):"
        r"|[pP]rotocolVersion|\.observe\(|[mM]etrics\.|[sS]aturation|[sS]tats\(|didWarn"
    ),
    labels="hashicorp_labels.toml",
    seed=11,
    count=58,
    required_percent=70,
)  # fmt: skip

if __name__ == "__main__":
    exit_with(lambda: main(HASHICORP, __doc__))
