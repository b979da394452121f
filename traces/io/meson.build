trace_data_files += files('library_log.c', 'limited_sink.c')
trace_hot_files += files('out.c', 'recorder.c', 'writer.c')
