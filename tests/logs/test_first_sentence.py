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


def test_a_wiped_server_that_wins_the_term_of_a_live_leader_is_a_split(t):
    lines = ["a1 became leader at term 2", "b2 became follower at term 2",
             "newRaft b2 [peers: [], term: 0, commit: 0, applied: 0, lastindex: 0, lastterm: 0]",
             "b2 became candidate at term 2", "b2 became leader at term 2"]
    said = answer(t, *lines, "a1 [logterm: 2, index: 9, vote: a1] ignored MsgVote from c3 "
                  "[logterm: 2, index: 8] at term 2: lease is not expired (remaining ticks: 5)")
    assert said.startswith("Two lines contradict Election Safety: a1 became leader of term 2")
    assert "both a1 and b2 lead term 2" in said and "no later change" not in said
    rebuilt = [line.replace("b2", "a1") for line in lines[2:4]]
    assert "contradict" not in answer(t, *lines[:3], *rebuilt, *lines[3:])


def test_the_first_proven_incident_stands_for_its_repeated_cause(t):
    def restarts(term):
        return [
            f"newRaft a1 [peers: [], term: {term}, commit: 5, applied: 0, lastindex: 5, "
            f"lastterm: {term}]",
            f"a1 became candidate at term {term + 1}",
            f"a1 became leader at term {term + 1}",
        ]

    said = answer(t, "a1 became leader at term 2", *restarts(2), "raft.161: stop", *restarts(3))
    assert "The logs prove that the leader a1 was stopped." in said
    assert "twice, of which the logs prove 1" in said and "a1 stopped (a.txt:5" in said
