# bash adapters/check.sh ENGINE [SCENARIO]
set -eux -o pipefail
wavetank run --engine "$1" adapters/checks "${@:2}" | grep "^$(($# + 1)) passed"
{ NO_SYNC=1 wavetank run --engine "$1" adapters/checks/restarts.scenario || true; } | grep 'Committed stays'
