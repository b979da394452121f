trace_data_files += files(
  'judge.c',
  'testimony.c',
)
