trace_data_files += files(
  'blamed_faults.c',
  'circle.c',
  'concerns.c',
  'dependencies.c',
  'idle_lines.c',
  'losses.c',
  'marks.c',
  'relevance.c',
)
