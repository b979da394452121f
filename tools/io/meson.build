# Files, the terminal and other programs.
tools_files += files(
  'files.c',
  'fit.c',
  'junit.c',
  'pack.c',
  'plantuml.c',
  'png.c',
  'print.c',
  'terminal.c',
  'worker_pool.c',
)
