"""Lines in the log formats of several servers, and those that `import` cannot explain."""

from invented_logs import imported


def stamp(second):
    return f"2025-03-01T{10 + int(second // 3600)}:{int(second // 60 % 60):02}:{second % 60:06.3f}Z"


def vault(*lines):
    return "".join(f"{stamp(s)} [{level}] storage.raft: {text}\n" for s, level, text in lines)


LEADS = (0, "INFO", 'entering leader state: leader="Node at ash:1 [Leader]"')
REFUSED = 'failed to heartbeat to: peer=elm:1 error="dial tcp: connection refused"'


def unexplained(t, text, *options):
    report = imported(t, t.write("x.log", text), *options)
    assert ("unexplained." in report["answer"][0]) == bool(report["unexplained"]), report["answer"]
    return [(x["level"], x["server"], x["count"]) for x in report["unexplained"]]


KEEPER = "2025.03.01 10:00:0{}.100000 [ 7 ] {{}} <{}> RaftInstance: {}\n"
KAFKA = "[2025-03-01 10:00:0{},100] {} [RaftManager id=2] {}\n"
TIKV = '[2025/03/01 10:00:0{}.100 +00:00] [{}] [raft.rs:9] ["{}"] [raft_id=2] [region_id={}]\n'
