"""Right and wrong answers to each exercise, by its number. A semicolon ends a line."""

SPLIT_VOTE = "timeout n1; timeout n2; timeout n3"
WRITE = 'propose n1 "add 5"; settle'
AFTER_CRASH = 'timeout n2; settle; propose n2 "{}"; settle; heartbeat n2; settle'
HALVES = "partition n1 n2 | n3 n4"
SIDES = "step_down n1; heal; partition n2 n3 | n1 n4 n5"

RIGHT = {
    1: [
        "elect n2",
        "elect n1; elect n2",
        "timeout n2; deliver n2 -> n1; deliver n1 -> n2",
        "elect n1; transfer n1 -> n2; settle",
    ],
    2: [
        "timeout n1; timeout n1; settle",
        f"{SPLIT_VOTE}; settle; elect n2",
        "timeout n3; timeout n1; timeout n2; settle",
        "timeout n1; crash n1; restart n1; settle",
    ],
    3: [
        'elect n2; propose n2 "add 5"; converge',
        'propose n1 "add 5"; advance 1s',
        f"{WRITE}; heartbeat n1; deliver n1 -> n2; deliver n1 -> n3",
        'propose n2 "add 5" as w; expect w refused; propose n1 "add 5"; converge',
    ],
    4: [
        f"crash n2 n3; {WRITE}",
        f"isolate n1; {WRITE}; {WRITE}",
        f"hold n1 -> n2 n3; {WRITE}",
        'cut n2 n3 -> n1; propose n1 "add 1"',
        'isolate n1; elect n2; propose n1 "add 1"',
    ],
    5: [
        "isolate n1; elect n5",
        "hold n5 -> n1; elect n5",
        "cut n1 <-> n5; timeout n5; settle",
        "pause n1; elect n5; resume n1",
    ],
    6: [
        "heal; elect n3; converge",
        "heal; converge",
        "heal n1; advance 1s",
        'heal n1 <-> n2; heal n1 <-> n3; heartbeat n2; settle',
        "heal; converge; elect n1",
        "heal; crash n1; restart n1; converge",
    ],
    7: [
        "elect n1; converge",
        "elect n2",
        "timeout n3; settle; elect n2; converge",
        "await leader within 5s; converge",
    ],
    8: [
        'elect n3; propose n3 "add 1"; converge',
        'await leader within 5s; propose leader "add 1"; advance 1s',
        'elect n2; propose n2 "add 1"; settle; elect n3; converge',
    ],
    9: [
        f"{HALVES}; elect n1; elect n3",
        "partition n1 n4 | n2 n3; timeout n4; timeout n2; settle",
        "timeout n1; timeout n2; deliver n1 -> n3; deliver n2 -> n4; settle",
        f'{HALVES}; elect n1; propose n1 "add 1"; settle; elect n3',
    ],
    10: [
        f"{SIDES}; elect n3; timeout n1; settle; elect n1",
        f"{SIDES}; timeout n1; settle; elect n1; elect n3",
        f"{SIDES}; timeout n1; timeout n1; timeout n3; settle",
        f'{SIDES}; elect n3; propose n3 "add 1"; settle; timeout n1; elect n1',
        "step_down n1; heal n1 n5; cut n1 n5 <-> n2 n3; timeout n1; elect n1; elect n3",
        f"{SIDES}; step_down n2; elect n2; timeout n5; timeout n5; settle",
    ],
}

WRONG = {
    1: ["timeout n2", "elect n1", "elect n2; isolate n2; elect n3"],
    2: [
        SPLIT_VOTE,
        "timeout n1; timeout n2; settle",
        "elect n1; elect n2",
        'elect n1; section "anew"; elect n2',
        f"{SPLIT_VOTE}; drop all",
        f"partition n1 | n2 | n3; {SPLIT_VOTE}; settle",
        f"{SPLIT_VOTE}; hold n1 -> n2; settle",
        f'{SPLIT_VOTE}; drop all; section "anew"',
        f"{SPLIT_VOTE}; duplicate n1 -> n2; drop n1 -> n3; settle",
    ],
    3: [
        WRITE,
        'propose n1 "set 5"; converge',
        'propose n1 "add 2"; propose n1 "add 3"; converge',
        f"isolate n3; {WRITE}; heartbeat n1; settle",
    ],
    4: [
        'propose n1 "add 1"',
        'propose n1 "add 1"; drop all',
        f"isolate n3; {WRITE}",
        f"isolate n1; {WRITE}; heal",
        "isolate n1; remove n3",
    ],
    5: ["elect n5", "crash n1; elect n5", "isolate n1; elect n4"],
    6: [
        "heal",
        "crash n1",
        "heal n1 <-> n2; heartbeat n2; settle",
        "heal n1 <-> n3; heartbeat n2; settle",
        "heal; heartbeat n2; settle; isolate n1",
        "heal; elect n3; converge; cut n1 -> n2",
        "heal; converge; hold n1 <-> n3",
    ],
    7: [
        "timeout n3; settle",
        "timeout n2",
        "isolate n1; timeout n2; settle",
        "isolate n1; elect n2; remove n1; converge",
    ],
    8: [
        "elect n2; converge",
        'elect n2; propose n2 "add 1"; settle',
        AFTER_CRASH.format("set 6"),
        f"restart n1; {AFTER_CRASH.format('add 1')}; crash n1",
    ],
    9: [
        "elect n1",
        f"{HALVES}; elect n1",
        "elect n1; isolate n1; elect n2",
        "partition n1 | n2 n3 n4; timeout n1; elect n2",
        f"{HALVES}; elect n1; timeout n3; elect n3",
    ],
    10: [
        "timeout n3; settle",
        "step_down n1; timeout n1; settle",
        "heal; heartbeat n2; settle",
        f"{SIDES}; timeout n1; settle; elect n1",
        f"{SIDES}; elect n3; timeout n1; timeout n1; settle; step_down n3; elect n3",
    ],
}
