# What crosses folders: the layers, the tree, the program on the command line.
cross_env = environment({'ROOT': meson.project_source_root(), 'PYTHONDONTWRITEBYTECODE': '1'})
test('layers', python, args: files('layers/layers.py'), protocol: 'tap', env: cross_env,
  suite: 'tree')
test('text readers', python, args: files('layers/text_readers.py'), protocol: 'tap',
  env: cross_env, suite: 'tree')
test('hygiene', python, args: files('hygiene/hygiene.py'), protocol: 'tap', env: cross_env,
  suite: 'tree')
if planted_bugs # else some are left out on purpose
  test('every test is built' + (check.found() ? '' : ' (Check is not installed)'), python,
    args: [files('found/found.py'), '--in', meson.project_build_root()], protocol: 'tap',
    env: cross_env, suite: 'tree')
endif
nm = find_program('nm', required: false)
if nm.found() and not meson.is_cross_build()
  test('circles', python, args: [files('layers/circles.py'), nm.full_path(), scenario_lib, sim_files_lib,
    trace_data_lib],
    protocol: 'tap', env: cross_env, suite: 'tree')
endif
if not meson.is_cross_build()
  test('product', python, args: [files('product/product.py'), 'cc', 'meson'], protocol: 'tap',
    priority: 10, env: cross_env, suite: 'tree')
  test('installed', python, args: [files('installed/installed.py'), 'meson',
    meson.project_build_root()], protocol: 'tap', env: cross_env, suite: 'tree',
    depends: [wavetank, wavetank_lib])
endif
test('builds are compared', python, args: files('scripts/determinism.py'), protocol: 'tap',
  priority: 10, env: cross_env, suite: 'tree')
test('trace schema', python, args: [files('schema/schema.py'), trace_print_story, wavetank],
  protocol: 'tap', env: cross_env, depends: wavetank, suite: 'tree')
test('engine protocol', python, args: [files('schema/protocol.py'), wavetank], protocol: 'tap',
  env: cross_env, depends: wavetank, suite: 'engines')

text_widths = executable('text_widths', 'cli/text_widths.c', dependencies: trace_dep,
  build_by_default: false)
# One that makes mistakes.
mistaken = shared_module('mistaken', 'engines/mistaken.c', '../sim/engines/new/c/raft.c',
  include_directories: root, name_prefix: '', c_args: '-fPIC', link_args: '-shared',
  build_by_default: false)
cli_env = environment({'ROOT': meson.project_source_root(), 'PYTHONDONTWRITEBYTECODE': '1',
  'WAVETANK': wavetank.full_path(), 'TEXT_WIDTHS': text_widths.full_path(),
  'MISTAKEN': mistaken.full_path(), 'CRAFT': craft.length() > 0 ? craft[0].full_path() : ''})
# They take longest, or wait for programs that hang: they begin first, and the others go on beside them.
long_ones = {'test_starting_points': 20, 'test_lab': 20, 'test_bad_input': 10, 'test_check_engine': 10,
  'test_docs': 10, 'test_etcd': 10, 'test_pictures': 10, 'test_plugin': 10, 'test_trouble': 10,
  'test_fuzz': 10, 'test_page': 10, 'test_microraft': 10, 'test_test_runner': 10}
# tools/test does not repeat these with sanitizers.  They mostly run other programs, or repeat the
# same code of Wavetank hundreds of times.  `.ci/long sanitizers` does.
once = ['test_annotate', 'test_apply_path', 'test_branch_points', 'test_call_order',
  'test_catalogue', 'test_causes', 'test_check_engine', 'test_check_repeatable', 'test_conformance',
  'test_diagram_limits', 'test_diagrams', 'test_docs', 'test_edited_scenarios',
  'test_election_designs', 'test_engine_traits', 'test_engine_variants', 'test_etcd',
  'test_folded_labels', 'test_fuzz', 'test_go_binding', 'test_guilty_steps', 'test_hashicorp',
  'test_import_shapes', 'test_java_binding', 'test_killed_shards', 'test_lab', 'test_lab_habits',
  'test_lab_report', 'test_late_commits', 'test_leader_states', 'test_library_bugs',
  'test_library_contract', 'test_library_reports', 'test_microraft', 'test_names_and_links',
  'test_openraft', 'test_page', 'test_plant', 'test_plugin_layout', 'test_portable_language',
  'test_python_binding', 'test_ready_adapters', 'test_replacing', 'test_rust_binding',
  'test_rust_template', 'test_saved_files', 'test_saved_traces', 'test_starting_points',
  'test_stories', 'test_suggested_commands', 'test_test_runner', 'test_tikv', 'test_typed_fields',
  'test_waiting', 'test_whole_wait', 'test_workers']
foreach t : run_command(find_tests, 'cli/test_*.py', check: true).stdout().split()
  if planted_bugs or t not in ['test_bugs', 'test_catalogue', 'test_craft', 'test_judge', 'test_violation']
    test(t.replace('test_', 'wavetank '), python, args: files('cli' / t + '.py'),
      priority: long_ones.get(t, 0), protocol: 'tap', env: cli_env,
      depends: [wavetank, text_widths, mistaken] + craft, suite: t in once ? ['cli', 'once'] : 'cli')
  endif
endforeach

test('adding as extending.md says', python, args: [files('developers/adds.py'),
  find_program('ninja').full_path(), meson.project_build_root()], env: cross_env,
  depends: wavetank, suite: 'docs')

# The catalogue itself, from the folder where its features are.
if planted_bugs
  test('catalogue', wavetank,
    args: ['run', '--quiet', '--out', meson.current_build_dir() / 'out',
      meson.project_source_root() / 'scenarios'],
    workdir: meson.project_source_root(), suite: 'cli')
  test('thesis', python, args: [files('thesis/thesis.py'), wavetank], protocol: 'tap',
    env: cross_env, depends: wavetank, suite: 'docs')
endif

# Any bytes as a scenario, any bytes as a trace: what a fuzzer once found is tried in every
# run of the tests.  tools/fuzz builds the same targets with libFuzzer instead.
fuzz_targets = {'scenario': [scenario_dep, sim_dep], 'trace': [trace_dep, sim_dep]}
if import_dep.found()
  fuzz_targets += {'log': [import_dep, sim_dep]}
endif
foreach name, deps : fuzz_targets
  target = files('fuzz/fuzz_' + name + '.c')
  if fuzz
    executable('fuzz-' + name, target, dependencies: deps, link_args: '-fsanitize=fuzzer')
  else
    test('fuzz corpus of ' + name + 's',
      executable('fuzz_' + name + '_corpus', target, 'fuzz/corpus_main.c', dependencies: deps),
      args: meson.current_source_dir() / 'fuzz/corpus' / name, suite: 'fuzz')
  endif
endforeach

# Engines that differ from the thesis, and what is said with those of others.
if check.found()
  test('engine json', executable('engine_json', 'engines/json.c',
    dependencies: [outside_dep, sim_dep, jansson, check]), protocol: 'tap', env: tap,
    suite: 'engines')
  test('engine memory', executable('engine_memory', 'engines/forgotten.c',
    dependencies: [outside_dep, sim_dep, check]), protocol: 'tap', env: tap, suite: 'engines')
  test('engine members count', executable('members_count', 'engines/members_count.c',
      '../sim/engines/new/c/raft.c', dependencies: [trace_dep, sim_dep, check],
      # Our own core is in there, too, and has functions of these names.
      c_args: ['-Draft_new=tiny_new', '-Draft_free=tiny_free', '-Draft_propose=tiny_propose',
        '-Draft_heartbeat=tiny_heartbeat']),
    protocol: 'tap', env: tap, suite: 'engines')
endif

subdir('compat')
