"""Which of the 24 orders of tests/engines/own_files/orders/order_store.c are safe.

The labels are model-labelled, from reading the store and before any run. Each file is replaced
atomically, so a crash leaves a prefix of the order new, and the rest old. An order is unsafe if it
has one of the pairs in HAZARDS.

The other pairs do no harm alone. A commit index beyond the log is cut back at the start, and one
that is ahead of the term names only entries that are committed.

SNLC has no such pair, and each of its prefixes is a legal state:

- After S, the node has only heard of a new term.
- After N, the start keeps the old log's tail if it continues the snapshot. Otherwise it drops that
  tail, as the interrupted step would have done.
- After L, the commit index is too low, which Raft allows.
"""

# The first file is saved before the second.
HAZARDS = {
    "LS": "An append brings a new term and its entries. The log is then ahead of the term.",
    "NS": "A snapshot is the first message of a new term. It is then ahead of the term.",
    "LN": "The log is cut for a snapshot that is not saved, so entries are missing.",
    "CL": "An append replaces an entry and commits its index. The stale entry is then applied.",
}

# Each order with its hazards.
ORDERS = {
    "SNLC": "",
    "SNCL": "CL",
    "SLNC": "LN",
    "SLCN": "LN",
    "SCNL": "CL",
    "SCLN": "LN CL",
    "NSLC": "NS",
    "NSCL": "NS CL",
    "NLSC": "LS NS",
    "NLCS": "LS NS",
    "NCSL": "NS CL",
    "NCLS": "LS NS CL",
    "LSNC": "LS LN",
    "LSCN": "LS LN",
    "LNSC": "LS NS LN",
    "LNCS": "LS NS LN",
    "LCSN": "LS LN",
    "LCNS": "LS NS LN",
    "CSNL": "CL",
    "CSLN": "LN CL",
    "CNSL": "NS CL",
    "CNLS": "LS NS CL",
    "CLSN": "LS LN CL",
    "CLNS": "LS NS LN CL",
}
