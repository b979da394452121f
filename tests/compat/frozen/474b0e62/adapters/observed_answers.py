"""The template's adapter on wavetank.observed, which gets tickets and refuses "add 3"."""
import main
from wavetank import observed


class Adapter(main.Adapter):
    def propose_with_ticket(self, ticket, command):
        assert ticket > 0
        return "log_full" if command.endswith(b"3") else "timeout"


observed.run("observed_answers", "1", Adapter, can=["answers"])
