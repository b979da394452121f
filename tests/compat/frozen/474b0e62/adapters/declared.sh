# bash adapters/declared.sh ENGINE: "teller" with watch_unknown, timers and mirrors_memory.
set -eux -o pipefail
wavetank run --engine "$1" -o declared adapters/watched.scenario | grep '^1 passed'
grep -q '"mirrors_memory":"yes"' "$(find declared -name watched.trace.jsonl)"
wavetank conformance --json --seeds none --scenarios adapters/watched.scenario "$1" >object
grep '"races"\|"reads"' object
if grep '"timers"' object; then exit 1; fi
