# The parts of `wavetank conformance`.
tools_files += files(
  '../cmd_conformance.c',
  'causes.c',
  'classify.c',
  'dispatcher.c',
  'examiner.c',
  'report_data.c',
  'report_html.c',
  'report_terminal.c',
  'syllabus.c',
)
