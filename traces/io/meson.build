trace_data_files += files(
  'library_log.c',
  'out.c',
  'recorder.c',
  'writer.c',
)
