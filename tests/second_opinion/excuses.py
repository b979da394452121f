"""All that the two judges forgive.  Each function quotes the manual or sim/accepted_loss.h, and has
a legal and an illegal case in test_judges.py or test_recoveries.py.  An excuse that neither states
must not be added here."""

from cluster_past import Entry, Leadership, Release
from stored_trace import Event


def is_unheard_leadership(leadership: Leadership) -> bool:
    """sim/accepted_loss.h: "Only a sole voter may lead a term again that its disk has
    lost, and only if nobody has heard of that term: none of its messages has arrived, and no
    client has got `ok` since its first commit." """
    return leadership.stay.is_lost and not leadership.stay.heard_at


def is_unheard_entry(entry: Entry, restart: Event) -> bool:
    """docs/reference/recovery.md: "A term or an entry counts if another node or a client has heard
    of it." This restart has taken the entry from its node's log.  A mere crash excuses nothing,
    because a committed entry must be on the disk."""
    return not entry.is_heard and ("copied" in restart or restart.get("how") == "wiped")


def is_released_leadership(leadership: Leadership, releases: list[Release]) -> bool:
    """docs/reference/recovery.md: "release the terms above that of the restarted node. They release
    only what happened in those terms before their line. A released term must still not have two
    active leaders. The first leader is active if it still leads. It is also active if, after the
    recovery, it has committed an entry or was heard as a leader." """
    latest = max(leadership.began_at, leadership.committed_at, leadership.heard_at)
    return bool(leadership.ended_at) and any(
        latest < release.seq and leadership.term > release.term for release in releases)


def was_gone_before(leadership: Leadership, entry: Entry) -> bool:
    """sim/accepted_loss.h: "A leader that was gone before an entry was written need not have
    that entry"."""
    return 0 < leadership.ended_at < entry.written_at


def is_released_entry(older: Entry, newer: Entry, releases: list[Release]) -> bool:
    """docs/reference/recovery.md: "release the terms above that of the restarted node".  When such
    a term is used again, two logs may have different entries with one index and term.  State
    Machine Safety still lets only one of them be applied."""
    return any(older.written_at < release.seq < newer.written_at for release in releases)


def is_given_up(index: int, loss: Event) -> bool:
    """docs/reference/recovery.md: "Wavetank gives up entry 3, and judges the rest of the run as if
    it had never been committed." """
    return bool(index > loss["kept"])


def is_uncompared(index: int, regained: int, footer: Event) -> bool:
    """sim/accepted_loss.h: "the contents of logs are no longer compared up to there."
    A second recovery has brought back the entries up to `regained`.  Every later leader must still
    have those."""
    return index <= min(regained, int(footer.get("uncompared_index", 0)))


def is_read_of_given_up_history(seen_index: int, answer: Event, loss: Event) -> bool:
    """docs/reference/recovery.md: "as if it had never been committed" also voids a read that has
    seen the entry.  If a loss undoes an earlier one, it is the time between the two that is given
    up."""
    return is_given_up(seen_index, loss) or ("undoes" in loss and loss["undoes"] < answer["seq"])


def is_shut_out(node: str, restart: Event, voters: set[str]) -> bool:
    """docs/reference/recovery.md: "After `forcing config`, a running node counts only if it is one
    of the new voters." """
    return "forced" in restart and node not in voters


def is_left_to_next_leader(lacking: set[str], voters: list[set[str]]) -> bool:
    """docs/reference/recovery.md: "when a majority lacks entries, Wavetank waits for the next
    leader, and gives up what that leader lacks."  These nodes have lacked one ever since."""
    return all(2 * len(lacking & part) > len(part) for part in voters)


def is_write_given_up(request: Event, loss: Event) -> bool:
    """docs/reference/recovery.md: "as if it had never been committed".  recoveries.py has found the
    write among these entries."""
    return (request["name"] or str(request["id"])) in loss.get("requests", ())


def has_other_attempts(attempts: int) -> bool:
    """docs/reference/recovery.md: "as if it had never been committed".  So a request whose entry is
    given up is open again, and an earlier attempt that some log still has may take effect."""
    return attempts > 1


def may_be_revived(refusal: Event) -> bool:
    """docs/reference/recovery.md: "they also commit writes that were never acknowledged".  So a
    release can bring back a write that has failed because its entry was replaced."""
    return bool(refusal["status"] == "failed")


def is_resumed(election: Event, header: Event) -> bool:
    """docs/library/engines.md: "A leader that restarts may lead the same term again without an
    election." The engine must declare that."""
    return "resumed" in election and "leader_resumes" in header


def may_be_stale(read: Event) -> bool:
    """docs/reference/language.md: "`stale` is answered at once from the node's current state." """
    return read.get("linearizable") != "yes"
