# The parts of `wavetank run`.
tools_files += files(
  'annotations.c',
  'each_order.c',
  'each_seed.c',
  'finding_harm.c',
  'finding_report.c',
  'golden.c',
  'isolated_reruns.c',
  'jobs.c',
  'machine_paths.c',
  'measure.c',
  'one.c',
  'order_files.c',
  'outputs.c',
  'repeat.c',
  'results.c',
  'watch.c',
)
