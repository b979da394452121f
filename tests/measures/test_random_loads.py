"""Random runs with several loads, hand-fired timers, `load off` and `prepare`, against
load_account.py.  FIRST_SEED in the environment chooses other seeds."""

import csv
import json
import os
import re
from pathlib import Path

import pytest
from harness import ROOT
from load_account import clients_of, ranges_of
from random_loads import random_scenario

LONGEST_HEALTHY_WAIT_US = 400_000


def check_conduct(nodes, events):
    """A named load asks the right servers, one at a time, and repeats only a redirected write."""
    loads, attempts, answers, ended, next_server = {}, {}, {}, {}, {}
    for e in events:
        if "load" in e and "every_us" in e:
            loads.setdefault(e["load"], []).append(e)
        elif e["kind"] == "response":
            answers[e["id"]] = e
        elif e["kind"] == "request" and (name := events[e["cause"] - 1].get("load")):
            if earlier := attempts.setdefault(name, []):
                assert answers[earlier[-1]["id"]]["leader"] == e["node"]
            earlier.append(e)
        elif e["kind"] == "client" and not e["outcome"].endswith(("_cut", "_lost")):
            load = [x for x in loads[e["name"]] if x["at_us"] <= e["began_us"]][-1]
            servers = load["on"].split() if "on" in load else nodes
            asked = attempts.pop(e["name"], [])
            first = asked[0]["node"] if asked else e["to"]
            home = load["site"] if load.get("site") in servers else servers[0]
            assert first == next_server.get(load["seq"], home)
            assert e["began_us"] >= ended.get(e["name"], 0)
            assert (e["outcome"] == "timeout") == (e["at_us"] - e["began_us"] >= load["timeout_us"])
            ended[e["name"]] = e["at_us"]
            next_server[load["seq"]] = next((x for x in servers if x > first), servers[0])
            if e["outcome"] == "served":
                answer = answers[asked[-1]["id"]]
                assert answer["status"] == "ok"
                is_near = load.get("site", answer["node"]) == answer["node"]
                assert is_near == (answer["at_us"] == e["at_us"])
                next_server[load["seq"]] = answer["node"]


def check_run(t, seed, verdict):
    """Returns a time for which some load was certainly not served."""
    header, *events, _ = map(json.loads, t.lines(f"out/json/{seed}.trace.jsonl"))
    check_conduct(header["nodes"], events)
    clients = clients_of(events)
    ranges = ranges_of(clients)
    given = {row["measure"]: row for row in csv.DictReader(t.lines(f"out/measures/{seed}.csv"))}
    ranges = {name: ends for name, ends in ranges.items()  # without a success, it may have no row
              if name in given or ends[0] or not name.startswith("slowest_write")}
    assert given.keys() - {"elections", "catch_up", "messages"} == ranges.keys(), seed
    for name, (least, most) in ranges.items():
        value = round(float(given[name]["value"]) * (1 if name.startswith("unserved") else 1000))
        assert least <= value <= most, (seed, name)
    unended = [b - a for c in clients.values() for a, b, is_served in c.gaps() if not is_served]
    assert ("nothing was measured" in verdict) == (not ranges), seed
    if "has not ended" in verdict:
        assert unended and given["outage"]["complete"] == "no", seed
    else:
        assert max(unended, default=0) < LONGEST_HEALTHY_WAIT_US, seed
    return ranges["outage"][0] if ranges else 0


@pytest.mark.parametrize(("engine", "runs"), [
    ("native", 4),
    pytest.param("native", 60, marks=pytest.mark.slow),
    *(pytest.param(*row, marks=[pytest.mark.slow, pytest.mark.long])
      for row in (("native", 300), ("etcd.so", 30), ("hashicorp", 30))),
])
def test_no_bound_passes_below_what_the_trace_shows(t, engine, runs):
    if engine != "native" and not Path(engine := f"{ROOT}/build/engines/{engine}").exists():
        pytest.skip(f"tools/engines has not built {Path(engine).name}")
    first = int(os.environ.get("FIRST_SEED", "0"))
    seeds = range(first, first + runs)
    for seed in seeds:
        t.write(f"{seed}.scenario", random_scenario(seed))
    ran = t.wavetank("run", "--measure", "--verbose", "--engine", engine, ".")
    verdicts = dict(re.findall(r"(?m)^(?:passed|failed) +(\d+) (.*)", ran.out))
    failures = re.findall(r"(?m)^failed +\d+ (.*)", ran.out)
    assert all("expected outage at most 1h" in failure for failure in failures)
    for seed in seeds:
        if least := check_run(t, seed, verdicts[str(seed)]):
            bound = f"expect not outage at most {least - 1}us\n"
            commands = random_scenario(seed).rpartition("expect")[0]
            t.write(f"bounds/{seed}.scenario", commands + bound)
    t.wavetank("run", "--no-trace", "--engine", engine, "bounds").expect(0)
