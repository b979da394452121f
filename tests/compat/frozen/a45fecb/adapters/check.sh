# bash adapters/check.sh ENGINE [plug-in]
#
# Each adapter in this folder is the same engine, "solo": a Raft for a cluster of one node.  It
# reports its apply path, logs, stores bytes with each write, and asserts that they return.  In the
# mode "resigns" it steps down at a wake-up, and in the mode "broken" an assertion fails.  With
# SOLO_DECLARES=1 it makes every declaration.  What one node cannot use, the adapter only compiles.
set -eux -o pipefail
engine=$1
here=$(dirname "$0")

wavetank run --engine "$engine" "$here/solo.scenario" -o solo
trace=$(find solo -name solo.trace.jsonl)
grep -q '"library_output":"[^"]*leads term 2' "$trace"
grep -q '"library_reports":"[^"]*restored' "$trace"
grep -q '"library_reports":"[^"]*applied' "$trace"
grep -q '"library_reports":".*woken' "$trace"
wavetank diff "$here/solo.trace.jsonl" "$trace"

code=0
logged=(--engine-log calls)
[ "${2-}" != plug-in ] || logged=()
SOLO_DECLARES=1 wavetank run --engine "$engine" "${logged[@]}" "$here/broken.scenario" -o solo >report || code=$?
test $code = 1
grep 'takes no command' report
grep 'it got one in term 1' report
head -n 1 "$(find solo -name broken.trace.jsonl)" >header
for trait in commits_with_half leaders_ordered_by_node stores_leader_as_vote leader_resumes; do
    grep -q "\"$trait\":\"yes\"" header
done
[ "${2-}" != plug-in ] || exit 0
grep -m 1 '^<' calls >greeting
for trait in always_guards_leader always_checks_quorum always_pre_vote synchronous_writes ordered_links \
    stops_when_removed stale_lease_reads leases_all_reads reset independent_nodes; do
    grep -q "\"$trait\":true" greeting
done
grep 'Resigns=true if modes=resigns' greeting
