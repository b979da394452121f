"""An engine whose election timeouts come from its seed, also after a restart."""
import sys

sys.path.insert(0, "new/my_python")
import main
import wavetank


class Seeded(main.Server):
    def __init__(self, node):
        super().__init__(node)
        self.timeout = 150_000 + node.seed % 150_000

    def answer(self, answer):
        restarts = self.raft.ready.restart_timer and self.raft.role != "leader"
        super().answer(answer)
        if restarts:
            answer.start_timer("election", self.timeout, self.timeout)


wavetank.run(wavetank.About("seeded", "0.1", main.MESSAGES), Seeded)
