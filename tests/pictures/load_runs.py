"""Scenarios under load that have a limit of pages."""

CUT_OFF = """cluster 3
prepare "A leader is elected"
  await leader within 10s
section "It is cut off"
  load "add 1" every 10ms
  isolate leader
  advance {after}
"""
RETURNS = """cluster 5
elect n1
load "add 1" every {every}
advance {steady}
isolate n1
advance 1s
heal
advance {steady}
"""
CRASH = """cluster 3
elect n1
load "add 1" every 10ms
advance 500ms
crash n1
advance 1s
restart n1
advance 500ms
"""
CLIENTS = """cluster 5
elect n1
load alice "add 1" every 100ms timeout 500ms
load bob "add 1" every 100ms at n1
load carol read "get" every 50ms
advance 500ms
partition n1 n2 | n3 n4 n5
advance 3s
heal
advance 2s
"""
