# bash adapters/race.sh ENGINE
#
# The engine is the goroutines template with race.patch.  The stored finding shows its race.
set -eux -o pipefail
for file in adapters/late.scenario findings/race/*; do
    if wavetank run --engine "$1" "$file" >report; then exit 1; fi
    grep 'Log Matching is violated' report
done
wavetank fuzz --engine "$1" --seeds 1..1 --known findings/race 2>warnings
test ! -s warnings
if wavetank conformance --json --seeds none --scenarios adapters/late.scenario "$1" >object; then exit 1; fi
"$PYTHON" "$JSON_CONTAINS" json/conformance_race.json name class scenarios <object
