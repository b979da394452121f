# The examples of the documentation are built and run, so that they stay true.
if check.found()
  partitioned_leader = executable('partitioned_leader', 'examples/partitioned_leader.c',
    dependencies: [trace_dep, sim_dep, check])
  test('example partitioned_leader', partitioned_leader, protocol: 'tap', env: tap,
    suite: 'docs')
  test('from_c', python, args: [files('../tests/from_c/same_events.py'), partitioned_leader,
    wavetank], env: cross_env, suite: 'docs', depends: wavetank)
endif

# What headers and docs/from_c.md show in C.
test('shown in C', python, args: [files('../tests/from_c/compiles.py'),
  meson.get_compiler('c').cmd_array()], env: cross_env, suite: 'docs')

# The core alone, as docs/core.md builds it.
test('example three_servers', executable('three_servers', 'examples/three_servers.c',
  dependencies: raft_dep), suite: 'docs')

# The bank in processes of its own, killed and started again under load; its recording.
if not meson.is_cross_build()
  bank_server = executable('bank-server', 'examples/bank/server.c', 'examples/bank/bank.c',
    'examples/bank/datagram.c', 'examples/bank/journal.c', 'examples/bank/recording.c',
    dependencies: raft_dep)
  bank_client = executable('bank-client', 'examples/bank/client.c')
  test('example bank', python, priority: 10, args: files('../tests/bank/bank.py'), protocol: 'tap',
    env: environment({'ROOT': meson.project_source_root(), 'PYTHONDONTWRITEBYTECODE': '1',
      'PYTHONPATH': meson.project_source_root() / 'tests/cli' + ':' +
        meson.project_source_root() / 'tests/schema', 'WAVETANK': wavetank.full_path(),
      'BANK_SERVER': bank_server.full_path(), 'BANK_CLIENT': bank_client.full_path()}),
    depends: [wavetank, bank_server, bank_client], suite: ['docs', 'once'])
endif

# What these pages say to type, and what they say will come.
foreach page : ['README.md', 'docs/tour.md', 'docs/raft.md', 'docs/bugs.md', 'docs/guide.md',
    'docs/flaky_tests.md', 'docs/every_order.md', 'docs/many_machines.md',
    'docs/debugger.md', 'docs/waiting.md', 'docs/reference/pictures.md',
    'docs/reference/recordings.md', 'docs/reference/traces.md']
  if planted_bugs or page not in ['README.md', 'docs/bugs.md', 'docs/raft.md']
    test(page, python, args: [files('../tests/tour/follow.py'), wavetank, page], env: cross_env,
      depends: wavetank, suite: 'docs')
  endif
endforeach

test('figures of the manual', python, args: files('../tests/hygiene/figures.py'), protocol: 'tap',
  env: {'ROOT': meson.project_source_root(), 'PYTHONDONTWRITEBYTECODE': '1',
    'PYTHONPATH': meson.project_source_root() / 'tests/cli'}, suite: 'docs')

# The manual page and what bash completes, as the program's own tables have them.
if meson.can_run_host_binaries()
  foreach option, place : {'man': [get_option('mandir') / 'man1', 'wavetank.1'],
      'completion': [get_option('datadir') / 'bash-completion/completions', 'wavetank']}
    custom_target(option, command: [wavetank, 'help', '--' + option], capture: true,
      output: place[1], install: true, install_dir: place[0])
  endforeach
endif

# What docs/extending.md adds to the language: the files that it names, with that in them, take
# the place of their own in the library.
if not fuzz
  additions = files('../tests/additions/additions.py')
  added = custom_target('additions', output: ['added_command.c', 'added_condition.c'],
    input: ['extending.md', '../scenarios/lang/commands/links_and_nodes.c',
      '../scenarios/lang/conditions/nodes.c'], depend_files: additions,
    command: [python, additions, 'write', '@INPUT0@', '@INPUT1@', '@OUTPUT0@', '@INPUT2@',
      '@OUTPUT1@'])
  wavetank_added = executable('wavetank-additions', added, include_directories: root,
    objects: wavetank.extract_all_objects(recursive: false), build_by_default: false,
    dependencies: wavetank_deps)
  test('additions to the language', python, args: [additions, 'try', wavetank_added,
    files('extending.md')], protocol: 'tap', env: cross_env, suite: 'docs')
endif
