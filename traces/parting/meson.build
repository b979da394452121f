trace_data_files += files('deeds.c', 'facts.c', 'goals.c', 'paragraph.c', 'sides.c', 'walk.c')
