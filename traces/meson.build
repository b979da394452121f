# What needs no JSON: all that a program without files or a web page links.
trace_data_files = files(
  'export/chrome.c',
  'export/csv.c',
  'export/metadata.c',
  'export/page.c',
  'export/sequence.c',
  'export/shiviz.c',
  'io/out.c',
  'io/recorder.c',
  'io/writer.c',
  'judge/judge.c',
  'judge/testimony.c',
  'model/data.c',
  'model/entry_history.c',
  'model/leaderships.c',
  'model/log.c',
  'model/model.c',
  'model/moments.c',
  'model/named_values.c',
  'model/reason.c',
  'model/rules.c',
  'model/typed_fields.c',
  'picture/bands.c',
  'picture/cuts.c',
  'picture/effect.c',
  'picture/excerpt.c',
  'picture/focus.c',
  'picture/fold.c',
  'picture/heading.c',
  'picture/labels.c',
  'picture/log.c',
  'picture/message.c',
  'picture/operations.c',
  'picture/page.c',
  'picture/partition.c',
  'picture/picture.c',
  'picture/rows.c',
  'picture/sheet.c',
  'picture/strip.c',
  'picture/strokes.c',
  'picture/style.c',
  'picture/svg.c',
  'picture/timeline.c',
  'picture/words.c',
  'text/condensed.c',
  'text/entry_words.c',
  'text/harm.c',
  'text/origin.c',
  'text/refusal.c',
  'text/report.c',
  'text/shorthand.c',
  'text/text.c',
  'text/violation.c',
  'waiting/awaited.c',
  'waiting/evidence.c',
  'waiting/logged.c',
  'waiting/obstacles.c',
  'waiting/replies.c',
  'waiting/scenario_settings.c',
  'waiting/sentences.c',
  'waiting/stalls.c',
)
trace_data_lib = static_library('trace_data', trace_data_files,
  include_directories: root, link_with: sim_lib)
trace_data_dep = declare_dependency(link_with: trace_data_lib, include_directories: root)
trace_lib = static_library('trace',
  files('io/json_line.c', 'io/merge.c', 'io/reader.c', 'io/record.c', 'io/recording.c'),
  include_directories: root, dependencies: jansson, link_whole: trace_data_lib)
trace_dep = declare_dependency(link_with: [trace_lib, trace_data_lib],
  include_directories: root)

# A short trace with every kind of event: for the tests here and those in tests/.
trace_story = static_library('trace_story', files('test/story.c'),
  include_directories: root, build_by_default: false)
trace_print_story = executable('print_story', files('test/print_story.c'),
  link_with: trace_story, dependencies: trace_dep, build_by_default: false)
if check.found()
  test('trace tables', find_program('python3'), suite: 'trace', args: [files('../tests/schema/from_tables.py'),
    executable('print_tables', 'test/print_tables.c', dependencies: [trace_dep, jansson])])
  foreach t : run_command(find_tests, 'test/test_*.c', check: true).stdout().split()
    test(t.replace('test_', 'trace '),
      executable(t.replace('test_', 'test_trace_'), 'test' / t + '.c', link_with: trace_story,
        dependencies: [trace_dep, check, jansson],
        c_args: '-DGOLDEN="' + meson.current_source_dir() / 'test/golden' + '"'),
      protocol: 'tap', env: tap, suite: 'trace')
  endforeach
endif
