"""The answer of `import` begins with the gravest thing that the logs show."""


def answer(t, *lines):
    t.write("a.txt", "".join(f"2025-03-01 02:00:0{second}.000000 I | raft: {line}\n"
                             for second, line in enumerate(lines)))
    return " ".join(t.wavetank("import", "a.txt").expect(0).out.partition("\n\n")[0].split())


def test_two_leaders_of_a_term_come_before_any_guess(t):
    said = answer(t, "c3 became leader at term 7", "b2 became leader at term 8",
                  "c3 is starting a new election at term 7", "c3 became candidate at term 8",
                  "c3 became leader at term 8")
    assert said.startswith("Two lines contradict Election Safety: b2 became leader of term 8")
    assert "c3 became leader of term 8" in said and "a.txt:2" in said and "a.txt:5" in said
    assert "stopped" not in said


def test_a_voters_log_shows_an_election_only_with_its_vote(t):
    vote = "a1 [logterm: 3, index: 7, vote: 0] cast MsgVote for c3 [logterm: 3, index: 7] at term 8"
    follows, learns = "a1 became follower at term 8", "raft.node: a1 elected leader c3 at term 8"
    assert "that c3 was elected in term 8" in answer(t, follows, vote, learns)
    assert answer(t, follows, learns).startswith("These logs show no change of leader")
