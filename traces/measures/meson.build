trace_data_files += files('plot.c', 'statistics.c', 'table.c')
