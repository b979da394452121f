trace_data_files += files(
  'library_log.c', 'limited_sink.c',
  'out.c',
  'recorder.c',
  'writer.c',
)
