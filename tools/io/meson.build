# Files, the terminal and other programs.
tools_files += files(
  'file_kind.c',
  'files.c',
  'fit.c',
  'junit.c',
  'pack.c',
  'plantuml.c',
  'png.c',
  'print.c',
  'terminal.c',
  'unfinished.c',
  'worker_pool.c',
  'write.c',
  'write_scenario.c',
)
