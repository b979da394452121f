"""A line that is valid, but may not mean what its author thinks, gets a note."""

import pytest

NOTE = "answers this command with an error"


@pytest.mark.parametrize(("line", "hint"), [
    ("expect exactly one leader", "expect leader (this also holds with a second leader"),
    ("expect exactly 1 leader", "expect leader (this also holds with a second leader"),
    ("await a single leader within 1s", "await leader within 1s (this also holds with a second"),
    ("await n1 leader for 2s", "await n1 leader within 2s (this ends as soon as"),
    ("expect n1 elections 2", "expect n1 role_changes 2 (this counts every change of role"),
    ("expect some leader", "expect leader\n"),
    ("wait for leader within 2s", "await leader within 2s\n"),
])  # fmt: skip
def test_a_hint_keeps_the_meaning_or_says_how_it_differs(t, line, hint):
    t.scenario("x.scenario", f"cluster 3\n{line}\n")
    t.wavetank("run", "x.scenario").expect(2, err=f"write: {hint}")


@pytest.mark.parametrize("line", [
    "expect no n2 n3 leader", "expect no followers leader", "assert ! n2 n3 leader",
    "expect any of n2 n3 leader", "await one of n2 n3 leader within 1s", "expect n2/n3 leader",
    "expect n2 n3 never leader", "settle until any of n2 n3 leader", "expect no east crashed",
])  # fmt: skip
def test_no_line_is_offered_that_means_other_nodes_of_a_list(t, line):
    t.scenario("x.scenario", f"cluster 3\nsite east n2 n3\n{line}\n")
    t.wavetank("check", "x.scenario").expect(2, err="the form is: ", not_err="= write")


@pytest.mark.parametrize(("line", "hint"), [
    ("expect no n2 leader", "write: expect not n2 leader\n"),
    ("assert not n2 n3 leader", "write: expect not n2 n3 leader\n"),
    ("expect n2, n3 are followers", "write: expect n2 n3 follower\n"),
    ("expect no n2 n3 leader", "a list of nodes means all of them"),
    ("option election_timeout 1-1.5s", "write: option election_timeout 1s..1.5s\n"),
    ("option latency 0.5-2.25ms", "write: option latency 0.5ms..2.25ms\n"),
])  # fmt: skip
def test_a_list_and_a_range_keep_their_meaning(t, line, hint):
    t.wavetank("check", t.scenario("x.scenario", f"cluster 3\n{line}\n")).expect(2, err=hint)


@pytest.mark.parametrize(("setup", "line", "app"), [
    ("", 'propose n1 "put x 1"', "kv"),
    ("", 'read n1 "get x"', "kv"),
    ("", 'request ann "withdraw a 5"', "bank"),
    ("", 'propose n1 "acquire door ann"', "lock"),
    ("", 'propose n1 "add 1"', None),
    ("", 'propose n1 "anything"', None),
    ("app counter", 'propose n1 "put x 1"', None),
])  # fmt: skip
def test_a_command_of_another_application_gets_one_note(t, setup, line, app):
    t.scenario("x.scenario", f"cluster 3\n{setup}\nelect n1\n{line}\n{line}\nsettle\n")
    run = t.wavetank("run", "x.scenario")
    run.expect(0 if "add 1" in line else 2, err=app and f"'app {app}'")
    assert run.err.count(NOTE) == bool(app)
