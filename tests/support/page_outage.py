"""A run with an outage, and where the timeline of the web page shows it."""


CUT = """scenario "Cut"
cluster 3
elect n1
load shop "add 1" every 50ms timeout 300ms
load audit read "get" every 100ms
advance 300ms
isolate n1
advance 900ms
heal
advance 600ms
expect outage of shop at most 100ms
"""
SHOP = '[aria-label^="outage of shop"]'
