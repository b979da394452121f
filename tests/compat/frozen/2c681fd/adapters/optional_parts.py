"""The template's adapter with the optional parts of wavetank.observed."""
import main
import wavetank
from wavetank import observed


class Adapter(main.Adapter):
    names = {"leaderCommit": lambda message: message.commit}
    state_machine = observed.Adapter.state_machine
    first_index = 1
    forwards = ()
    steps = 0

    def step(self):
        self.steps += 1

    def propose(self, command):
        assert self.steps, "step() follows start()"
        return "log_full" if b"add 99" in command else super().propose(command)

    def entry(self, own):
        entry = super().entry(own)
        assert isinstance(entry, wavetank.Entry)
        return entry

    def memory(self):
        library = self.raft
        return observed.Memory(role=library.role.upper(), term=library.term, vote=library.vote,
                               leader=library.leader, commit=library.commit, members=None,
                               match=library.match if library.role == "leader" else None,
                               transferring=None, deadline=None)


observed.run("optional_parts", "0.1", Adapter, can=["match"], reset=True)
