#!/bin/sh
# One shard of a search as a task of a Slurm job array.  Submit it from a shared folder:
#
#   sbatch --array=1-8 fuzz_array.sh 8 --seeds 1..80000000
#
# The first argument is the number of shards.  The others go to `wavetank fuzz`.
# To repeat shard 7, submit the same line with --array=7.  The program is $WAVETANK, or `wavetank`
# on the PATH.
#SBATCH --job-name=wavetank
#SBATCH --requeue
#SBATCH --open-mode=append
set -eu
shards=$1
shift
# With exec, Slurm's SIGTERM reaches Wavetank, which then saves its findings.
exec "${WAVETANK:-wavetank}" fuzz --shard "$SLURM_ARRAY_TASK_ID/$shards" \
    --jobs "${SLURM_CPUS_PER_TASK:-1}" --found "shards/$SLURM_ARRAY_TASK_ID" "$@"
