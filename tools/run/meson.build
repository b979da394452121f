# The parts of `wavetank run`.
tools_files += files(
  'golden.c',
  'jobs.c',
  'one.c',
  'outputs.c',
  'repeat.c',
  'results.c',
)
