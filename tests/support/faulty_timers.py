"""Builds the template on the package goroutines, with faults in its timers."""

from go_projects import BUILD, go, replace
from harness import Case

MAIN, RAFT, REPLICATION = "mine/main.go", "mine/raft/raft.go", "mine/raft/replication.go"
# $FAULT chooses among these edits, and $FIXED sets timeouts, so that one build serves all.
EDITS = [
    (MAIN, '\t"engine/raft"\n', '\t"engine/raft"\n\t"os"\n\t"time"\n'),
    (
        MAIN,
        "\ts := &server{node: n}\n",
        """s := &server{node: n}
        low, high, beat := n.ElectionMin, n.ElectionMax, n.HeartbeatEvery
        if fixed, err := time.ParseDuration(os.Getenv("FIXED")); err == nil {
            low, high, beat = fixed, 2*fixed, fixed/4
        }
        if raft.Fault = os.Getenv("FAULT"); raft.Fault == "slow heartbeat" { beat = 2 * high }
        """,
    ),
    (
        MAIN,
        "n.ElectionMin, ElectionMax: n.ElectionMax, Heartbeat: n.HeartbeatEvery",
        "low, ElectionMax: high, Heartbeat: beat",
    ),
    (RAFT, "// Entry is one", "var Fault string\n\n// Entry is one"),
]
FOLLOWS = """switch Fault {
    case "ignores leader":
    case "trusts forever": r.timer.Reset(time.Hour); r.deadline = time.Now().Add(time.Hour)
    default: r.resetTimer()
    }
"""


def faulty_template(t: Case) -> str:
    t.wavetank("new", "--engine", "goroutines", "mine").expect(0)
    for edit in EDITS:
        replace(t, *edit)
    before, follows = t.read(REPLICATION).split("func (r *Raft) follows")
    follows = follows.replace("r.resetTimer()\n", FOLLOWS, 1)
    t.write(REPLICATION, f"{before}func (r *Raft) follows{follows}")
    replace(t, REPLICATION, 'import "slices"', 'import ("slices"; "time")')
    go(t, "mine", *BUILD)
    return "mine/engine"
