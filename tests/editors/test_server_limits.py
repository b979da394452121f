"""The language server's limits of time and memory. Reaching them takes seconds."""

import pytest
from harness import check
from lsp_session import ask, changed, hints, opened, problems, session

pytestmark = pytest.mark.release


def warning_for(t, text):
    """The server must also answer for the next text."""
    good = changed(t, "cluster 3\nelect n1\n")
    replies = session(t, opened(t, text), ask(t, "inlayHint"), good, ask(t, "inlayHint"))
    check(not hints(replies[1]) and not problems(replies[2]) and hints(replies[3]), replies)
    (diagnostic,) = replies[0]["params"]["diagnostics"]
    check(diagnostic["severity"] == 2, diagnostic)
    return diagnostic["message"]


def test_a_text_that_needs_more_than_5_s_gets_a_warning(t):
    log = " ".join(f"{index}@1" for index in range(1, 6000))
    compare = " and ".join(["logs equal"] * 8)
    text = f'cluster 64\npreset log all "{log}"\nrepeat 90000\nexpect {compare}\nend\n'
    message = warning_for(t, text)
    check(message == "this scenario was not checked: it takes more than 5 s", message)


def test_a_text_that_needs_more_than_1_gib_gets_a_warning(t):
    """The parser keeps a copy of the long line for each pass."""
    inner = f"for c in $a$b{' x' * 4000}\nend"
    text = f"cluster 3\nfor a in 1..900\nfor b in 1..900\n{inner}\nend\nend\n"
    message = warning_for(t, text)
    check("may use 1024 MiB" in message and "memory" in message, message)
