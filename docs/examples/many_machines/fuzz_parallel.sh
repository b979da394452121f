#!/bin/sh
# Runs the shards of a search with GNU parallel, one on each core, and collects them in shards/.
#
#   ./fuzz_parallel.sh 64 --seeds 1..80000000
#
# The first argument is the number of shards.  The others go to `wavetank fuzz`.  If the file
# `hosts` exists, it lists the SSH logins to use.  A second call repeats only unfinished shards.
# In `hosts`, the line 8/alpha runs eight shards at a time on alpha.  The exit code is 0 when all
# shards have finished.  The program is $WAVETANK, or `wavetank` on the PATH.
set -eu
shards=$1
shift
# Exit code 1 means that the shard finished with a finding, so it must not be repeated.
set -- --quote sh -c '"$@" || test $? = 1' sh \
    "${WAVETANK:-wavetank}" fuzz --shard "{}/$shards" --jobs 1 --found "shards/{}" "$@"
if [ -f hosts ]; then
    set -- --sshloginfile ./hosts --workdir ... --return "shards/{}" --cleanup "$@"
fi
seq "$shards" | parallel --joblog shards.log --resume-failed "$@"
