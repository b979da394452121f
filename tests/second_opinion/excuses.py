"""All that the two judges forgive.  Each function quotes the manual, and has a legal and an illegal
case in test_judges.py.  An excuse that the manual does not state must not be added here."""

from cluster_past import Entry, Leadership
from stored_trace import Event


def is_unheard_leadership(leadership: Leadership) -> bool:
    """docs/recovery.md: "If another node or a client has heard of a term or an entry, it still
    counts."  So a sole voter's term does not count if nobody has, and its disk has lost it."""
    return leadership.stay.is_lost and not leadership.stay.is_heard


def is_unheard_entry(entry: Entry, restart: Event) -> bool:
    """The same sentence, for an entry that this restart has taken from its node's log.  A mere
    crash excuses nothing, because a committed entry must be on the disk."""
    return not entry.is_heard and ("copied" in restart or restart.get("how") == "wiped")


def is_released_leadership(leadership: Leadership, released_at: int) -> bool:
    """docs/recovery.md: "Only `accepting loss` or forced members can release it, and only what
    happened before that line."  A leader that still leads, or has committed since, is not past."""
    return leadership.is_over and leadership.acted_at < released_at


def is_released_entry(older: Entry, newer: Entry, releases: list[int]) -> bool:
    """The same sentence, for two entries with one index and term: a released term is used again.
    They may stand in two logs, but State Machine Safety still lets only one of them be applied."""
    return any(older.written_at < seq < newer.written_at for seq in releases)


def is_given_up(index: int, loss: Event) -> bool:
    """docs/recovery.md: "Wavetank gives up entry 3, and judges the rest of the run as if it had
    never been committed." """
    return bool(index > loss["kept"])


def is_read_of_given_up_history(seen_index: int, answer: Event, loss: Event) -> bool:
    """The same sentence, for a read that has seen such an entry.  If the loss undoes an earlier
    one, it is the time between the two that is given up (docs/recovery.md, "Limits")."""
    return is_given_up(seen_index, loss) or ("undoes" in loss and loss["undoes"] < answer["seq"])


def is_reported_as_given_up(request: Event, loss: Event) -> bool:
    """docs/reference/language.md: "A passing run lists the acknowledged writes among them."  A
    write that is not listed must stay."""
    return (request["name"] or str(request["id"])) in loss.get("requests", ())


def may_be_revived(refusal: Event) -> bool:
    """docs/recovery.md: "they also commit writes that were never acknowledged".  So a release can
    bring back a write that has failed because its entry was replaced."""
    return bool(refusal["status"] == "failed")


def is_resumed(election: Event, header: Event) -> bool:
    """docs/engines.md: "A leader that restarts may lead the same term again without an election."
    The engine must declare that."""
    return "resumed" in election and "leader_resumes" in header


def may_be_stale(read: Event) -> bool:
    """docs/reference/language.md: "`stale` is answered at once from the node's current state." """
    return read.get("linearizable") != "yes"
