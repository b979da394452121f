# bash adapters/check.sh ENGINE
#
# Each adapter in this folder is the same engine, "teller".  A node leads only if it is the sole
# voter, so it needs a forced membership.  Its tool keeps the whole log, stores bytes with the
# snapshot, and refuses several voters.  The last digit of a command chooses the answer:
#
#   1  success, with the index     3  definite failure     5  success, with a false index
#   2  success, without an index   4  unknown, although the command is committed
set -eux -o pipefail
here=$(dirname "$0")

wavetank run --engine "$1" -o teller "$here"/{teller,false_index}.scenario | grep '^2 passed'
code=0
wavetank run --engine "$1" -o teller "$here/refused.scenario" >report 2>&1 || code=$?
test $code = 1
grep 'it takes one voter' report
