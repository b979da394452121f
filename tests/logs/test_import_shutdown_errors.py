"""A server's shutdown explains its own routine errors, up to its next start."""

import pytest
from log_lines import LEADS, unexplained, vault

START = "INFO", "initial configuration: index=1 servers=[]"
ERROR = "ERROR", 'failed to accept connection: error="use of closed network connection"'
STOP = "2025-03-01T10:01:00.000Z [INFO] core: vault is sealed\n"


@pytest.mark.parametrize(
    ("stop", "second", "count"),
    [(STOP, 61, 0), (STOP, 122, 1), ("", 118, 1)],
    ids=["after the stop", "after the start", "without a stop"],
)
def test_an_error_is_excused_only_between_a_stop_and_the_start(t, stop, second, count):
    later = sorted([(second, *ERROR), (120, *START)])
    assert len(unexplained(t, vault(LEADS) + stop + vault(*later))) == count
