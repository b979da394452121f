# Files, the terminal and other programs.
tools_files += files(
  'files.c',
  'pack.c',
  'plantuml.c',
  'png.c',
  'print.c',
  'terminal.c',
)
